/** Finds the installed pages of the manual, so that the paths in messages open on this machine. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Status } from '../contract/status.ts';

/**
 * The directories that may contain `docs/`, relative to the program's bundle. The first applies to the Debian package,
 * the archive and the image, and the second to the npm package.
 */
const docRoots = ['../../share/doc/hedgerow', '..'];

/**
 * Returns the installed path of a runbook such as `docs/runbooks/clone.md#steps`, so that `hedgerow status` prints a
 * path that opens on this machine. The path is unchanged if the page is not installed.
 */
export function runbookPath(runbook: string, bundleDir: string = import.meta.dirname): string {
  // The image has no program that shows a file, so a pod names the page as in the repository.
  if (process.env['KUBERNETES_SERVICE_HOST']) return runbook;
  const paths = docRoots.map((root) => join(bundleDir, root, runbook));
  return paths.find((path) => existsSync(path.replace(/#[\w-]*$/, ''))) ?? runbook;
}

/** The status with full paths of runbooks, for display. JSON output keeps the relative ones. */
export function withRunbookPaths<T extends Pick<Status, 'alarms' | 'waiting' | 'notices'>>(
  status: T,
): T {
  const withRunbookPath = <Entry extends { readonly runbook?: string }>(entry: Entry): Entry =>
    entry.runbook === undefined ? entry : { ...entry, runbook: runbookPath(entry.runbook) };
  return {
    ...status,
    alarms: status.alarms.map(withRunbookPath),
    waiting: status.waiting.map(withRunbookPath),
    ...(status.notices && { notices: status.notices.map(withRunbookPath) }),
  };
}

/** Replaces each guide or runbook that a message cites with its installed path. */
export function withManualPaths(message: string): string {
  return message.replace(/(?<=[ (])docs\/(how-to|runbooks)\/[\w-]+\.md/g, (page) =>
    runbookPath(page),
  );
}
