/** `hedgerow podman-restart`, which systemd runs at each boot, and with `--record` at each shutdown. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, refuse } from '@hedgerow/core';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { blockAvailability } from '../../containers/blockAvailability.ts';
import { runProgram } from '../../support/programs.ts';
import {
  containerRunsToResume,
  type Exec,
  findWaitingContainers,
  startWaitingContainers,
} from '../restart/podman.ts';
import { Retry, retryTickMs } from '../restart/retry.ts';
import { readInterruptedRuns, writeInterruptedRuns } from '../restart/shutdownRecord.ts';
import { StartLog } from '../restart/startLog.ts';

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
  help: 'after a boot, start the Podman containers that have a restart policy, once this host can allocate',
  setUp: (command) => {
    command.option(
      '--record',
      'start nothing; if the host is shutting down, record which containers run',
    );
  },
  async run({ config, command }) {
    const restartRecord = readInterruptedRuns(config.state);
    if (!restartRecord.ok) return restartRecord;
    if (command.opts<{ record?: boolean }>().record) {
      const runs = await containerRunsToResume(exec, restartRecord.value);
      return runs.ok ? writeInterruptedRuns(config.state, runs.value) : runs;
    }
    const found = await findWaitingContainers(exec, restartRecord.value);
    if (!found.ok) return found;
    const { createLog } = await import('../../cli/createLog.ts');
    const log = createLog(config.logLevel);
    let waiting = found.value;
    log.info({ containers: waiting.map(({ Name }) => Name) }, 'containers to start');
    const startLog = new StartLog(log);
    const tryStartingContainers = async (): Promise<boolean> => {
      waiting = await startWaitingContainers(exec, waiting, startLog);
      return waiting.length === 0;
    };
    const retry = new Retry(() => blockAvailability(config.run), tryStartingContainers);
    while (waiting.length > 0) {
      await retry.tick();
      await sleep(retryTickMs);
    }
    return ok(undefined);
  },
};
