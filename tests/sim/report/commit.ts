// The commit that a result belongs to.
import { execFileSync } from 'node:child_process';

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
}

/** The last commit that changed the packages. Throws if they have uncommitted changes. */
export function sourceCommit(): string {
  if (git('status', '--porcelain', '--', ':/packages') !== '')
    throw new Error('A recorded result names its commit. Commit your changes in packages/ first.');
  return git('log', '-1', '--format=%h', '--abbrev=8', '--', ':/packages');
}
