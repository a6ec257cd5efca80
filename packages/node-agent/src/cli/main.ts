#!/usr/bin/env node
/** The entry point of the `hedgerow` executable. */
import { nodeVersionProblem } from '../support/nodeVersion.ts';
import { processIo } from './io.ts';
import { runCli } from './runCli.ts';

let hasStdoutFailed = false;
// A closed pipe, as in `hedgerow map | head`, is not a failure. Other write errors, such as a full disk, are.
process.stdout.on('error', ({ code, message }: NodeJS.ErrnoException) => {
  if (code === 'EPIPE' || hasStdoutFailed) return;
  hasStdoutFailed = true;
  process.exitCode = 1;
  process.stderr.write(
    `hedgerow: Cannot write the result to standard output: ${message}. The command itself still ran.\n`,
  );
});

// Check Node's version first, because an installed package may be run with any version.
const problem = nodeVersionProblem(process.versions.node);
if (problem === undefined) {
  const status = await runCli(process.argv.slice(2), processIo());
  process.exitCode = hasStdoutFailed ? 1 : status;
} else {
  process.stderr.write(`hedgerow: ${problem}\n`);
  process.exitCode = 1;
}
