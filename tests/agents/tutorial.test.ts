// Runs docs/how-to/lab.md in one shell, as a reader does.

import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { openPage } from '../callers/docPage.ts';
import { createCleanup } from '../support/cleanup.ts';
import { freePort } from '../support/freePort.ts';
import { mustRun } from '../support/run.ts';
import { createHome } from '../support/testNode.ts';

const checkout = fileURLToPath(new URL('../..', import.meta.url));
const limitSeconds = 240;

/** The page's commands, on free ports. A failure shows its command and stops the agents. */
async function scriptOf(blocks: readonly string[]): Promise<string> {
  let script = blocks.join('echo; echo "=== next block"\n');
  for (const port of [4801, 4802, 4803])
    script = script.replace(`:${port}`, `:${await freePort()}`);
  return `trap 'echo "failed: $BASH_COMMAND" >&2; kill $(jobs -p); wait' ERR; cd "$0"\n${script}`;
}

it("the tutorial's commands start three nodes, and give two containers distinct addresses that `addr ls` lists", {
  timeout: (limitSeconds + 20) * 1_000,
}, async () => {
  const cleanup = createCleanup();
  try {
    const blocks = openPage('how-to/lab.md').untyped();
    // `timeout` signals the whole process group, so no agent is left behind.
    const shell = ['bash', '-euo', 'pipefail', '-c', await scriptOf(blocks), checkout];
    const { stdout } = await mustRun('timeout', [`${limitSeconds}`, ...shell], {
      env: { TMPDIR: createHome(cleanup) },
      timeoutMs: (limitSeconds + 10) * 1_000,
    });
    const outputs = stdout.split('=== next block\n');
    const outputOf = (command: string): string =>
      outputs[blocks.findIndex((block) => block.includes(command))] ?? '';
    for (const name of ['alder', 'birch', 'cedar'])
      expect(outputOf('hedgerow map')).toContain(name);
    const [web, db] = ['cni ADD web', 'cni ADD db'].map(
      (command) => /"address":"(10\.244\.[\d.]+)\/16"/.exec(outputOf(command))?.[1],
    );
    expect(web).not.toBe(db);
    expect(outputOf('hedgerow addr ls')).toMatch(new RegExp(`${web} .*\\bweb\\b`));
    expect(outputOf('hedgerow addr ls')).toMatch(new RegExp(`${db} .*\\bdb\\b`));
  } finally {
    await cleanup.run();
  }
});
