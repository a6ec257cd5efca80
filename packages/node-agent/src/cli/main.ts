#!/usr/bin/env -S node --disable-warning=ExperimentalWarning
/** The executable. */
import { unsupportedNode } from '../support/nodeVersion.ts';
import { processIo } from './io.ts';
import { runCli } from './runCli.ts';

let isUnwritten = false;
// A reader that went away (`hedgerow map | head`) is no failure, a full disk is one.
process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
  if (code === 'EPIPE' || isUnwritten) return;
  isUnwritten = true;
  process.exitCode = 1;
  process.stderr.write(
    `hedgerow: Cannot write the result to standard output: ${message}. The command itself still ran.\n`,
  );
});

// What a package manager installed may meet any Node.
const problem = unsupportedNode(process.versions.node);
if (problem === undefined) {
  const status = await runCli(process.argv.slice(2), processIo());
  process.exitCode = isUnwritten ? 1 : status;
} else {
  process.stderr.write(`hedgerow: ${problem}\n`);
  process.exitCode = 1;
}
