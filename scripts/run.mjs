#!/usr/bin/env node

// The one entry behind `npm run ...`. It needs Node 26 and npm, and fetches the rest.

import { Failure } from './setup/progress.mjs';

const [task = '', ...args] = process.argv.slice(2);
try {
  if (Number.parseInt(process.versions.node, 10) < 26)
    throw new Failure(
      `Hedgerow needs Node 26 or later, and this is ${process.versions.node}. Install Node 26.`,
    );
  // An older Node might fail to load these modules.
  const { runTask } = await import('./tasks.mjs');
  process.exitCode = await runTask(task, args);
} catch (error) {
  process.stderr.write(error instanceof Failure ? `\n${error.message}\n` : `${error.stack}\n`);
  process.exitCode = 1;
}
