/** Decides which peer the option `replaces` means. Guarantee: a name means the same peer at every start of a state directory. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { isMemberId } from '../member/identity/keys/index.ts';
import type { Peer } from './peer.ts';

/** With a name appended, this names the note of the id that it has meant. */
const noteNamePrefix = 'replaces ';

/** Returns the id that `replaces` means, or undefined if no other peer has that name. Codes: `ambiguous`, `storage-...`. */
export function findFormer({ agent, ranges }: Peer, replaces: string): Result<string | undefined> {
  if (isMemberId(replaces)) return ok(replaces);
  const earlier = ranges.node.state.store.note(noteNamePrefix + replaces);
  if (!earlier.ok || earlier.value !== undefined) return earlier;
  const { members, pins, registers } = ranges.node.env.replica;
  const namesakes = [...members]
    .filter(([member, { name }]) => name === replaces && member !== agent.member)
    .map(([member]) => member);
  // The peers of earlier installations are removed, and keep no ranges.
  const unreplaced = namesakes.filter(
    (member) => !registers.isGone(member) || pins.inForce().some((each) => each.member === member),
  );
  const candidates = unreplaced.length > 0 ? unreplaced : namesakes;
  if (candidates.length <= 1) return ok(candidates[0]);
  return refuse(
    'ambiguous',
    `\`replaces\` is "${replaces}", but several peers have that name. Pass the id of the one that this host ran last: ${candidates.join(' or ')}.`,
  );
}

/** Stores what a name has meant, so that no later start replaces another peer of that name. Codes: `storage-...`. */
export function rememberFormer({ ranges }: Peer, replaces: string, former: string): Result<void> {
  if (replaces === former) return ok(undefined);
  return ranges.node.state.store.putNotes({ [noteNamePrefix + replaces]: former });
}
