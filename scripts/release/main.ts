// `npm run release -- [major|minor|patch|1.2.3] [options of npm run package]`: sets the version (by default the next minor one),
// dates the changelog, records the hash of the sources and the public surface, makes the packages with their checksums, and commits and tags the result.
// It publishes and pushes nothing. If a step fails, it restores the tracked files.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { recordReleasedSources } from '../build/buildVersion.mjs';
import { dist, root } from '../setup/paths.mjs';
import { Failure, log, runAttached, runQuietly } from '../setup/progress.mjs';
import { nextVersion, releasedFiles } from './versions.ts';

const usage = 'usage: npm run release -- [major|minor|patch|1.2.3] [options of npm run package]';

try {
  const args = process.argv.slice(2);
  const bump = args[0]?.startsWith('-') ? undefined : args.shift();
  if (args.includes('--help')) process.stdout.write(`${usage}\n`);
  else await release(bump ?? 'minor', args);
} catch (error) {
  if (!(error instanceof Failure)) throw error;
  process.stderr.write(`\n${error.message}\nNothing was released.\n`);
  process.exitCode = 1;
}

async function release(bump: string, packageArgs: readonly string[]): Promise<void> {
  const current = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
  const version = nextVersion(current, bump);
  const tag = `v${version}`;
  await checkRepository(tag);
  // The packages carry the commit's time, so that building the tag again gives the same bytes.
  const seconds = Number(process.env['SOURCE_DATE_EPOCH']) || Math.floor(Date.now() / 1000);
  const date = new Date(seconds * 1000).toISOString();
  const files = releasedFiles(version, date.slice(0, 10));
  const env = { ...process.env, SOURCE_DATE_EPOCH: `${seconds}`, GIT_COMMITTER_DATE: date };
  try {
    // It looks for the announced breaks under "Unreleased", which the next step empties.
    await runTask(['surface'], env);
    for (const [path, text] of files) writeFileSync(join(root, path), text);
    recordReleasedSources();
    removeBuilds();
    await runTask(['package', ...packageArgs], env);
    await git(['add', '--all']);
    await git(['commit', '--message', `Release ${version}`], env);
  } catch (error) {
    // The tree was clean, so this discards only what the release wrote.
    await git(['add', '--all']);
    await git(['reset', '--hard']);
    rmSync(join(dist, 'packages'), { recursive: true, force: true });
    throw error;
  }
  await git(['tag', '--annotate', '--message', `Hedgerow ${version}`, tag], env);
  log(`committed and tagged ${tag}; the packages and SHA256SUMS are in dist/packages`);
  log('to publish the commit and the tag: git push --follow-tags');
}

async function checkRepository(tag: string): Promise<void> {
  const changes = await git(['status', '--porcelain', '--untracked-files=all']);
  if (changes !== '')
    throw new Failure(`The checkout has uncommitted changes. Commit or remove them:\n${changes}`);
  if ((await git(['tag', '--list', tag])) !== '')
    throw new Failure(`The tag ${tag} exists already. Choose another version.`);
  // Fails with git's own advice if no committer is configured, before minutes of building.
  await git(['var', 'GIT_COMMITTER_IDENT']);
}

/** The compiler never deletes the output of a removed source file, and SHA256SUMS lists every package in its folder. */
function removeBuilds(): void {
  const packages = readdirSync(join(root, 'packages')).map((name) => `packages/${name}/dist`);
  for (const folder of ['dist', ...packages])
    rmSync(join(root, folder), { recursive: true, force: true });
}

async function runTask(args: readonly string[], env: NodeJS.ProcessEnv): Promise<void> {
  const code = await runAttached(process.execPath, ['scripts/run.mjs', ...args], {
    cwd: root,
    env,
  });
  if (code !== 0) throw new Failure(`\`npm run ${args[0]}\` failed; the reason is above.`);
}

function git(args: readonly string[], env = process.env): Promise<string> {
  return runQuietly('git', args, { cwd: root, env });
}
