/** `hedgerow podman-restart`, which hedgerow-podman.service runs at each boot. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, refuse } from '@hedgerow/core';
import { type Exec, findWaiting, startWaiting } from '../../integrations/restart/podman.ts';
import { Retry, supplyOf, tickMs } from '../../integrations/restart/retry.ts';
import { runProgram } from '../../support/programs.ts';
import type { CommandSpec } from './types.ts';

const exec: Exec = async (program, ...args) => {
  const { error, stdout, stderr } = await runProgram(program, args, { timeout: 300_000 });
  if (error === null) return ok(stdout);
  const why = error.code === 'ENOENT' ? 'it is not installed' : stderr.trim() || error.message;
  return refuse('install', `"${program} ${args[0]}" failed: ${why}`);
};

/**
 * `hedgerow podman-restart` starts Podman's containers after a boot, and ends when none waits for an address. It logs
 * to stderr, one JSON object per line.
 */
export const podmanRestart: CommandSpec = {
  usage: 'podman-restart',
  help: 'after a boot, start the Podman containers that have a restart policy, once this node can allocate',
  async run({ config }) {
    const found = await findWaiting(exec);
    if (!found.ok) return found;
    const { createLog } = await import('../createLog.ts');
    const log = createLog(config.logLevel);
    let waiting = found.value;
    log.info({ containers: waiting.map(({ Name }) => Name) }, 'containers to start');
    const attempt = async (): Promise<boolean> => {
      waiting = await startWaiting(exec, waiting, log);
      return waiting.length === 0;
    };
    const retry = new Retry(() => supplyOf(config.run), attempt);
    while (waiting.length > 0) {
      await retry.tick();
      await sleep(tickMs);
    }
    return ok(undefined);
  },
};
