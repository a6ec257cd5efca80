// Keeps what is needed to understand a failed run.

import { copyFileSync, globSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Cluster } from './cluster.ts';

/** Saves all logs and each node's status. Returns the folder's name and the statuses as text, for a CI log. */
export async function saveDiagnostics({ home, machines }: Cluster): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'hedgerow-chaos-'));
  for (const log of globSync('*.log', { cwd: home }))
    copyFileSync(join(home, log), join(folder, log));
  const texts: string[] = [];
  for (const { name, node, agent } of machines) {
    const answers = await Promise.allSettled([agent?.status(), agent?.map()]);
    writeFileSync(join(folder, `${name}.json`), JSON.stringify(answers));
    texts.push(
      await node.cli('status', '--verbose').then(({ stdout, stderr }) => stdout + stderr, String),
    );
  }
  return `${texts.join('\n')}\nThe agents' logs are in ${folder}.\n`;
}
