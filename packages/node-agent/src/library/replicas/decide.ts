/** Decides what follows from a poll. `docs/explanation/protocol/replica-list.md` says why these rules are safe. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { maxVoters } from '@hedgerow/core/internal/nameLog';
import type { Answer, ClusterAnswer, Offer, PollResults } from './messages.ts';

/** The next step of a replica that is no member. */
export type FoundOrJoinChoice =
  | { readonly type: 'found' }
  | { readonly type: 'join'; readonly invitation: string; readonly isFounding: boolean }
  | { readonly type: 'wait'; readonly why: string };

/** The entry at which the process with this id answered. */
export function listEntryOfProcess(poll: PollResults, startId: string): string | undefined {
  return [...poll].find(([, answer]) => answer.ok && answer.value.start === startId)?.[0];
}

/** The answers of running members. */
export function clusterAnswers(poll: PollResults): readonly ClusterAnswer[] {
  return [...poll.values()].flatMap((answer) => (answer.ok && answer.value.cluster) || []);
}

/** What a peer of `openRanges` knows besides the poll. */
export interface PeerFacts {
  /** True if the peer may conclude that the list lacks it. */
  readonly mayBeUnlisted?: boolean;
  /** True until the unlisted peers of an existing cluster have had time to poll this one. */
  readonly awaitsOffers?: boolean;
  readonly offer?: Offer | undefined;
}

/** Chooses between founding, joining and waiting, for the process with this id. */
export function chooseFoundOrJoin(
  poll: PollResults,
  startId: string,
  { mayBeUnlisted = false, awaitsOffers = false, offer }: PeerFacts = {},
): FoundOrJoinChoice {
  const isListed = listEntryOfProcess(poll, startId) !== undefined;
  if (!isListed && !mayBeUnlisted)
    return wait(`No entry of \`replicas\` leads to this replica. ${describeFailures(poll)}`.trim());
  const clusters = clusterAnswers(poll);
  if (new Set(clusters.map(({ network }) => network)).size > 1)
    return wait('The listed replicas belong to different clusters. Stop those of the wrong one.');
  if (!isListed) return chooseAsUnlisted(poll);
  for (const { invitation, isFounding } of clusters)
    if (invitation !== undefined) return { type: 'join', invitation, isFounding };
  if (clusters[0]?.obstacle) return wait(clusters[0].obstacle);
  if (offer?.invitation !== undefined)
    return { type: 'join', invitation: offer.invitation, isFounding: false };
  // The unlisted peer may reach only some hosts, as while its ARP cache has the addresses of replaced ones.
  if (offer !== undefined || [...poll.values()].some((each) => each.ok && each.value.hasOffer))
    return wait(`A peer that \`replicas\` lacks has a cluster. ${offer?.obstacle ?? ''}`.trim());
  if ([...poll.values()].some((each) => each.ok && each.value.isReplacement))
    return wait('A listed peer has `replaces`, so a cluster exists. Start one of its peers.');
  const answers = unanimousAnswers(poll);
  if (!answers.ok) return wait(answers.error.message);
  if (!answers.value.every(({ isEmpty }) => isEmpty))
    return wait('A listed replica has belonged to a cluster, but no replica of it runs yet.');
  // Choose by key, not by entry: with stale DNS records, two replicas can both find themselves at the first entry.
  const founder = answers.value.reduce((a, b) => (a.volume < b.volume ? a : b));
  if (founder.start !== startId) return wait('Another replica is founding the cluster.');
  if (awaitsOffers) return wait('All are empty, but an unlisted peer may still have a cluster.');
  return { type: 'found' };
}

/** An unlisted peer never founds. Nor does it join during a founding, which would count it as a listed one. */
function chooseAsUnlisted(poll: PollResults): FoundOrJoinChoice {
  const founded = clusterAnswers(poll).filter(({ isFounding }) => !isFounding);
  for (const { invitation } of founded)
    if (invitation !== undefined) return { type: 'join', invitation, isFounding: false };
  return wait(
    founded[0]?.obstacle ??
      `No entry of \`replicas\` leads to this peer, so it joins once a listed peer has a cluster. ${describeFailures(poll)}`.trim(),
  );
}

function wait(why: string): FoundOrJoinChoice {
  return { type: 'wait', why };
}

/** The member at each entry, if all entries are held by members of this cluster that have the same list. */
export function unanimousMembers(
  poll: PollResults,
  network: string,
): readonly ClusterAnswer[] | undefined {
  const sameCluster = clusterAnswers(poll).filter((each) => each.network === network);
  return unanimousAnswers(poll).ok && sameCluster.length === poll.size ? sameCluster : undefined;
}

/** True once a new cluster has a member for every entry, and as many voters as it can have. */
export function isFoundingComplete(
  entries: number,
  counts: { readonly members: number; readonly voters: number },
): boolean {
  return counts.members >= entries && counts.voters >= Math.min(entries, maxVoters);
}

/** The answers, if a different volume with the same list gave one at every entry. */
function unanimousAnswers(poll: PollResults): Result<readonly Answer[]> {
  const list = [...poll.keys()].join(', ');
  const answers: Answer[] = [];
  for (const [entry, answer] of poll) {
    if (!answer.ok) return refuse('silent', describeFailures(poll));
    const theirList = answer.value.entries.join(', ');
    if (theirList !== list) return refuse('other-list', `${entry} has another list: ${theirList}.`);
    if (answers.some(({ volume }) => volume === answer.value.volume))
      return refuse('alias', `${entry} leads to the same replica as another entry.`);
    answers.push(answer.value);
  }
  return ok(answers);
}

/** One sentence for each entry that did not answer. */
export function describeFailures(poll: PollResults): string {
  return [...poll]
    .flatMap(([entry, answer]) => (answer.ok ? [] : `${entry} ${answer.error.message}.`))
    .join(' ');
}
