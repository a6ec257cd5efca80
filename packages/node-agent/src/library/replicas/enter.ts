/** Makes a replica a member: it founds the cluster, or joins through any listed replica. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type InitOptions, initCluster } from '../../member/setup/initCluster.ts';
import { authorityKeyPath, prepareKey } from '../../member/store/index.ts';
import { listenForPolls } from '../../member/transport/replicaPoll.ts';
import { removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { joinInvited } from '../firstStart.ts';
import { parseInvitation } from '../invitation.ts';
import { pollService } from './answer.ts';
import { chooseFoundOrJoin, clusterAnswers, type PeerFacts } from './decide.ts';
import { addressOf, isOnLoopback } from './list.ts';
import type { PollResults } from './messages.ts';
import { pollReplicas } from './poll.ts';
import { startOnOwnPort } from './ports.ts';
import { checkEphemeralIsUnlisted, type LocalReplica } from './self.ts';
import { retryUntilDone } from './waiting.ts';

type ReleasePort = () => Promise<void>;

/** A peer of `openRanges` listens for this many milliseconds before it founds, so that unlisted peers can object. */
const foundingDelayMs = 15_000;
/** The same for a list on loopback, where a connection ends with its process, and no packet is lost. */
const loopbackFoundingDelayMs = 5_000;
/** An entry that does not resolve may be this peer's own. It waits this many milliseconds before it joins as unlisted. */
const ownEntryTimeoutMs = 10_000;
/** Only an operator can resolve these refusals of an ephemeral peer. */
const finalEphemeralCauses = ['too-old', 'version-unknown', 'bad-option'];

/** Waits until the state directory has a member. Returns the function that frees the port for the agent. */
export async function enterCluster(
  self: LocalReplica,
  initOptions: InitOptions,
  signal: AbortSignal,
): Promise<Result<ReleasePort>> {
  const key = prepareKey(initOptions.stateDir);
  if (!key.ok) return key;
  const reset = discardInterruptedAttempt(self);
  if (!reset.ok) return reset;
  self.member = key.value.member;
  const startedAtMs = performance.now();
  const listenResult = await retryUntilDone<ReleasePort | undefined>(self, signal, async () => {
    const bound = await startOnOwnPort(self, (listen) => listenForPolls(listen, pollService(self)));
    if (bound.ok || bound.error.code !== 'not-listed') return bound;
    if (self.role.kind !== 'peer') return bound.error.message;
    // An unlisted peer needs no port to join.
    const joined = await tryFoundOrJoin(self, initOptions, signal, startedAtMs);
    return typeof joined === 'string' || !joined.ok ? joined : ok(undefined);
  });
  if (!listenResult.ok) return listenResult;
  const releasePort = listenResult.value;
  if (releasePort === undefined) return ok(async () => {});
  const listeningSinceMs = performance.now();
  const foundOrJoinResult = await retryUntilDone(self, signal, () =>
    tryFoundOrJoin(self, initOptions, signal, listeningSinceMs),
  );
  if (foundOrJoinResult.ok) return ok(releasePort);
  await releasePort();
  return foundOrJoinResult;
}

/** Drops what an interrupted attempt has left. Its authority key may not be that of the cluster that now exists. */
function discardInterruptedAttempt({ notes, options }: LocalReplica): Result<void> {
  const path = authorityKeyPath(options.stateDir);
  try {
    if (notes.value.isFounding) removeDurably(path);
  } catch (error) {
    return refuse('storage', `Cannot delete ${path}: ${fileErrorText(error)}.`);
  }
  return notes.update({ entry: undefined });
}

/** The list of `openIpam` names every replica, so only a peer of `openRanges` has such facts. */
function peerFacts(
  { role, offer, entries }: LocalReplica,
  poll: PollResults,
  sinceMs: number,
): PeerFacts {
  if (role.kind !== 'peer') return {};
  const waitedMs = performance.now() - sinceMs;
  const doAllResolve = [...poll.values()].every(
    (answer) => answer.ok || answer.error.code !== 'unreachable',
  );
  return {
    mayBeUnlisted: doAllResolve || waitedMs >= ownEntryTimeoutMs,
    awaitsOffers:
      waitedMs < (entries.every(isOnLoopback) ? loopbackFoundingDelayMs : foundingDelayMs),
    offer,
  };
}

async function tryFoundOrJoin(
  self: LocalReplica,
  initOptions: InitOptions,
  signal: AbortSignal,
  sinceMs: number,
): Promise<Result<unknown> | string> {
  const { notes, entries, start, log } = self;
  const announcedEntry = notes.value.entry;
  const poll = await pollReplicas(self, signal, { wantsInvitation: true });
  const listedCheck = checkEphemeralIsUnlisted(self);
  if (!listedCheck.ok) return listedCheck;
  const step = chooseFoundOrJoin(poll, start, peerFacts(self, poll, sinceMs));
  if (step.type === 'wait') return step.why;
  // The members must learn this replica's entry before it joins, or they could not remove it after another lost volume.
  if (announcedEntry !== notes.value.entry) return 'This replica has just found its entry.';
  const saved = notes.update({
    isFounding: step.type === 'found' || step.isFounding,
    // The replicas that saw a former holder may lose their volumes before it is removed.
    holders: [...new Set(clusterAnswers(poll).flatMap(({ holders }) => holders))],
  });
  if (!saved.ok) return saved;
  if (step.type === 'found') {
    if (initOptions.pools.length === 0)
      return refuse('bad-option', 'A new cluster needs `pools`, such as ["vpn=10.8.0.0/20"].');
    log.warn({ replicas: entries }, 'all listed replicas are empty: founding a new cluster');
    return initCluster(initOptions);
  }
  const invitation = parseInvitation(step.invitation);
  if (!invitation.ok) return invitation;
  const peers = entries.filter((entry) => entry !== announcedEntry).map(addressOf);
  const joined = await joinInvited(
    { stateDir: initOptions.stateDir, peers, signal, ephemeral: self.options.ephemeral },
    invitation.value,
    self.role.kind,
  );
  if (joined.ok) return ok(undefined);
  const { code, cause = code, message } = joined.error;
  const isFinal =
    code === 'storage' || (self.options.ephemeral && finalEphemeralCauses.includes(cause));
  return isFinal ? joined : message;
}
