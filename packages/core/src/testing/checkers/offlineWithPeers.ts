/** L7: a peer that runs keeps no node from its offline blocks, unless it reports another start, a rollback or a removal. */
import type { Input } from '../../cluster/contract/index.ts';
import { awaitsConfirmation } from '../../cluster/register/index.ts';
import { isSetOutdated } from '../../cluster/state/index.ts';
import { isServingOffline } from '../../cluster/supply/index.ts';
import type { Checker, Machine } from '../contract/index.ts';
import { mayOpenOfflineBlocks } from './offline.ts';

/** A start must boot or open its offline blocks within this many ticks, or this many milliseconds if that is longer. */
const [maxTicks, maxWaitMs] = [30, 60_000];

function reportsOtherStart(input: Input): boolean {
  if (input.type !== 'message') return false;
  const { message } = input;
  if (message.type !== 'registerAnswer') return message.type === 'heartbeatReply';
  return message.answer.type === 'refused' && message.answer.because === 'nonce';
}

/** True for a `hello` that the node accepts as a member's. */
function isAcceptedHello({ state }: Machine, input: Input): boolean {
  if (input.type !== 'message' || input.message.type !== 'hello') return false;
  return state?.peers.get(input.from)?.connected === true;
}

/** True if the node would allocate from its offline blocks if all its peers were off, but does not. */
function isBlockedByPeers(node: Machine): boolean {
  const { state, disk } = node;
  if (state === undefined || isServingOffline(state)) return false;
  const isBehind =
    state.register.doubtedBy.size > 0 || awaitsConfirmation(state) || isSetOutdated(state);
  if (isBehind || !mayOpenOfflineBlocks(node, state)) return false;
  if (disk.isFull) node.cluster.excuse('L7', 'a full disk');
  return !disk.isFull;
}

/** Checks each start on an empty run directory, from the first `hello` that it receives. */
export function offlineServedWithPeers(): Checker {
  const starts = new Map<Machine, { hasReceivedHello: boolean; ticks: number; sinceMs: number }>();
  return {
    invariant: 'L7',
    says: 'a peer that runs never makes a node less able to start containers than one that is off',
    stepped(node, input) {
      const { nowMs } = node.cluster;
      if (input.type === 'start' && input.found?.length === 0)
        starts.set(node, { hasReceivedHello: false, ticks: 0, sinceMs: nowMs });
      else if (input.type === 'start' || node.state?.booted || reportsOtherStart(input))
        starts.delete(node);
      const start = starts.get(node);
      if (start === undefined) return undefined;
      if (!start.hasReceivedHello || !isBlockedByPeers(node))
        Object.assign(start, { ticks: 0, sinceMs: nowMs });
      start.hasReceivedHello ||= isAcceptedHello(node, input);
      if (input.type === 'tick') start.ticks += 1;
      if (start.ticks < maxTicks || nowMs - start.sinceMs < maxWaitMs) return undefined;
      return `${node.name} gets no confirmation from its peers, and does not open its offline blocks`;
    },
  };
}
