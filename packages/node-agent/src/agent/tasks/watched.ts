/**
 * Of which members something may be new since the last look at this node. An agent looks after each step, and in a large cluster
 * nearly all members are as they were: not connected, not missed, and called by the same name.
 */
import type { MemberId } from '@hedgerow/core/crypto';
import type { Parts } from '../runtime/parts.ts';

/** To be called once for each look. Undefined: look at all. */
export function watchedMembers({
  shell,
  env,
  events,
}: Parts): () => ReadonlySet<MemberId> | undefined {
  let due = new Set<MemberId>();
  /** The authorities at the last look, where the cluster was large: with others anybody may stand differently. */
  let before: readonly MemberId[] | undefined;
  events.on('members', (members) => {
    for (const { member } of members) due.add(member);
  });
  return () => {
    const { peers, called, knocks, stayConnectedTo } = shell.state;
    const { current } = env.replica.admissions.authorities;
    const isSame = before === current && stayConnectedTo !== undefined;
    before = stayConnectedTo && current;
    const near = [peers, called, knocks, stayConnectedTo].flatMap((each) => [
      ...(each?.keys() ?? []),
    ]);
    const watched = new Set([...due, ...near]);
    due = new Set(near);
    return isSame ? watched : undefined;
  };
}
