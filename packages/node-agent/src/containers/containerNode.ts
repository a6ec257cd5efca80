/**
 * Prepares the start of a node that is itself a container. Its restart keeps the kernel's boot id but empties the run directory,
 * which looks like a wipe under running containers. kind also gives it a new machine id, which looks like a copy.
 */
import { ok, type Result } from '@hedgerow/core';
import type { AgentOptions } from '../contract/agent.ts';
import type { Log } from '../contract/log.ts';
import { dropMachineId } from '../member/setup/start.ts';
import { openState } from '../member/store/index.ts';
import { openLossHandler } from './openLoss.ts';

type NodePaths = Pick<AgentOptions, 'stateDir' | 'runDir' | 'bootId'>;

/**
 * Lets the next start take any machine id, and accepts the loss of the run directory. The loss stands, with its alarm, while a
 * container has one of its addresses or cannot be inspected. Codes: those of `openLossHandler`.
 */
export async function acceptContainerRestart(paths: NodePaths, log: Log): Promise<Result<void>> {
  const state = openState(paths.stateDir);
  if (!state.ok) return state;
  const dropped = dropMachineId(state.value.store);
  state.value.store.close();
  if (!dropped.ok) return dropped;
  const opened = openLossHandler(paths);
  if (!opened.ok) return opened;
  const accepted = await opened.value.loss.accept().finally(opened.value.close);
  if (!accepted.ok) log.warn({ code: accepted.error.code }, accepted.error.message);
  else if (accepted.value.lost.length > 0)
    log.info({}, "this host's container has restarted, so its blocks are used again");
  return ok(undefined);
}
