/**
 * Lets a reopened peer of `openRanges` update its list before the program reads it. The peers that it remembers may all
 * have been replaced. Its own ranges never depend on this wait.
 */

import type { IpamOptions } from '../contract/ipam.ts';
import type { Log } from '../contract/log.ts';
import type { RunningMember } from '../library/runningMember.ts';
import { formatList, nameOrId } from '../support/text.ts';
import { warnProgram } from '../support/warnProgram.ts';
import { peerOf, stepsUntil } from './peer.ts';

/** The longest wait for the first message of another peer, in milliseconds. */
const contactTimeoutMs = 5_000;
/** The longest wait for the entries that this peer has missed, in milliseconds. */
const syncTimeoutMs = 15_000;
const maxPeersInWarning = 8;

/** Returns once the peer has synchronized with another one. Warns if it reaches none. */
export async function catchUp(
  running: RunningMember,
  { join, signal, log }: IpamOptions,
): Promise<void> {
  const peer = peerOf(running);
  const { agent, ranges } = peer;
  if (ranges.isNew) return;
  const { shell, env } = ranges.node;
  const others = agent
    .members()
    .filter(({ member, name, isGone }) => member !== agent.member && name !== '' && !isGone);
  if ((others.length === 0 && !join) || agent.leaving().state !== 'no') return;

  const isWaitPointless = (): boolean => shell.state.quarantined || signal?.aborted === true;
  const waitUntil = (isDone: () => boolean, timeoutMs: number): Promise<boolean> =>
    stepsUntil(peer, () => isDone() || isWaitPointless(), timeoutMs);
  const hasContact = (): boolean =>
    [...shell.state.peers.values()].some(({ lastHeardMs }) => lastHeardMs !== undefined);
  function isSynchronized(): boolean {
    const { diffFrom, checkpoints } = shell.state;
    if (checkpoints?.download !== undefined || checkpoints?.jobs.length) return false;
    return diffFrom === undefined || diffFrom.isWhole || env.nowMs >= diffFrom.untilMs;
  }

  if (await waitUntil(hasContact, contactTimeoutMs)) await waitUntil(isSynchronized, syncTimeoutMs);
  else if (others.length > 0) warnOfOutdatedList(log, others.map(nameOrId));
}

function warnOfOutdatedList(log: Log | undefined, names: readonly string[]): void {
  const peers = names.length > maxPeersInWarning ? `${names.length} peers` : formatList(names);
  warnProgram(
    log,
    'HEDGEROW_ALONE',
    `openRanges: this peer cannot reach ${peers}, so list() may be outdated. It keeps trying. If they were replaced, open it again with \`join\` set to a new result of invite(), or with the current \`replicas\` and \`secret\`.`,
  );
}
