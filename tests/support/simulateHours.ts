// Simulates the passing of hours. Readers of a run directory compare its times with the present, so it is enough to
// backdate all of them.

import { lstatSync, lutimesSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { nodeFiles } from '@hedgerow/cni';
import { readAgentFile, writeAgentFile } from '@hedgerow/core/internal/claims';

/** The node is on a private host, and its agent is dead: it would write the time as it is. */
export function simulateHours(hours: number, runDir: string): void {
  const seconds = hours * 3600;
  const agentFile = readAgentFile(nodeFiles, runDir);
  if (typeof agentFile === 'string' || !agentFile.ok)
    throw new Error(`no agent was up in ${runDir}`);
  const uptimeSeconds = agentFile.value.uptimeSeconds - seconds;
  const confirmedSeconds = agentFile.value.confirmedSeconds - seconds;
  if (confirmedSeconds < 0) throw new Error(`the host has not been up for ${hours} h`);
  writeAgentFile(nodeFiles, runDir, { ...agentFile.value, uptimeSeconds, confirmedSeconds });
  // When addresses were taken and freed.
  for (const name of readdirSync(runDir, { recursive: true, encoding: 'utf8' })) {
    const path = join(runDir, name);
    const pastSeconds = lstatSync(path).mtimeMs / 1000 - seconds;
    lutimesSync(path, pastSeconds, pastSeconds);
  }
}
