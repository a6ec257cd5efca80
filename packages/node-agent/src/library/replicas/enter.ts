/** Makes a listed replica a member: it founds the cluster, or joins through any other replica. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type InitOptions, initCluster } from '../../agent/setup/initCluster.ts';
import { authorityKeyPath, prepareKey } from '../../store/index.ts';
import { removeDurably } from '../../support/disk.ts';
import { fileErrorText } from '../../support/fileErrorText.ts';
import { listenForPolls } from '../../transport/replicaPoll.ts';
import { joinInvited } from '../firstStart.ts';
import { parseInvitation } from '../invitation.ts';
import { pollService } from './answer.ts';
import { chooseFoundOrJoin, clusterAnswers } from './decide.ts';
import { addressOf } from './list.ts';
import { pollReplicas } from './poll.ts';
import { startOnOwnPort } from './ports.ts';
import type { LocalReplica } from './self.ts';
import { retryUntilDone } from './waiting.ts';

/** Waits until the state directory has a member. Returns the function that frees the port for the agent. */
export async function enterCluster(
  self: LocalReplica,
  initOptions: InitOptions,
  signal: AbortSignal,
): Promise<Result<() => Promise<void>>> {
  const key = prepareKey(initOptions.stateDir);
  if (!key.ok) return key;
  const reset = discardInterruptedAttempt(self);
  if (!reset.ok) return reset;
  self.member = key.value.member;
  const listenResult = await retryUntilDone(self, signal, async () => {
    const bound = await startOnOwnPort(self, (listen) => listenForPolls(listen, pollService(self)));
    return !bound.ok && bound.error.code === 'not-listed' ? bound.error.message : bound;
  });
  if (!listenResult.ok) return listenResult;
  const foundOrJoinResult = await retryUntilDone(self, signal, () =>
    tryFoundOrJoin(self, initOptions, signal),
  );
  if (foundOrJoinResult.ok) return listenResult;
  await listenResult.value();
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

async function tryFoundOrJoin(
  self: LocalReplica,
  initOptions: InitOptions,
  signal: AbortSignal,
): Promise<Result<unknown> | string> {
  const { notes, entries, start, log } = self;
  const announcedEntry = notes.value.entry;
  const poll = await pollReplicas(self, signal, { wantsInvitation: true });
  const step = chooseFoundOrJoin(poll, start);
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
    { stateDir: initOptions.stateDir, peers, signal },
    invitation.value,
  );
  if (joined.ok) return ok(undefined);
  return joined.error.code === 'storage' ? joined : joined.error.message;
}
