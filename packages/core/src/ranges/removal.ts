/** What becomes of the ranges of a removed peer. Its host may still use them, so they stay unused until the program frees them. */
import { departedPins } from '../cluster/blocks/index.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Replica } from '../replica/types.ts';

/** A message lists this many removed peers, and as many ranges of each. */
const maxListed = 4;

/** True if a removal with these options lets other peers get the ranges. */
export function freesRanges({ now }: { readonly now?: boolean | undefined }): boolean {
  return now === true;
}

/** The call that frees the ranges of a peer. It uses the id, because a replacement may have the name. */
export function freeingCall(member: MemberId): string {
  return `remove('${member}', { now: true })`;
}

/** Names the ranges of these pools that removed members keep unused, and the calls that free them. Undefined if there are none. */
export function describeUnusedRanges(
  replica: Replica,
  pools: readonly string[],
): string | undefined {
  const sentences = departedPins({ replica }).flatMap(({ member, blocks }) => {
    const prefixes = blocks.filter((each) => pools.includes(each.pool)).map(({ prefix }) => prefix);
    return prefixes.length === 0 ? [] : [describeRemovedHolder(replica, member, prefixes)];
  });
  sentences.push(...replica.pins.doubted().map((member) => describeDoubted(replica, member)));
  return sentences.length === 0 ? undefined : sentences.slice(0, maxListed).join(' ');
}

/** Says why the space of a replaced peer stays unused, and how to free it. */
export function describeDoubted(replica: Replica, member: MemberId): string {
  const name = replica.members.get(member)?.name || member;
  return `The replaced peer ${name} may have had ranges that no other peer knows, so its other space stays unused: once its host uses only what own() lists there, call ${freeingCall(member)}.`;
}

/** Says that these ranges belong to a removed peer, and how to free them. */
export function describeRemovedHolder(
  replica: Replica,
  member: MemberId,
  prefixes: readonly string[],
): string {
  const name = replica.members.get(member)?.name || member;
  const more = prefixes.length > maxListed ? ` and ${prefixes.length - maxListed} more` : '';
  return `The removed peer ${name} keeps ${prefixes.slice(0, maxListed).join(', ')}${more} unused: once nothing on its host uses them, call ${freeingCall(member)}.`;
}
