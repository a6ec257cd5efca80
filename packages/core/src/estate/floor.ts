/**
 * The floor: how a register drops the counter of a donor without ever accepting one of its grants again.
 *
 * Each grant carries a generation, and the register notes the highest that it accepted from each donor. Dropping a
 * counter lifts the floor above that. A new counter starts with the floor of that moment and keeps it, so later drops
 * do not affect its donor.
 *
 * Guarantee: every grant that this register ever accepted is covered by its donor's counter, or lies below that donor's
 * floor. This holds for any generations and any choice of dropped counters, so it does not depend on a checkpoint being
 * right.
 */
import type { MemberId } from '../crypto/types.ts';
import { ok, refuse } from '../result.ts';
import type { ChangeResult, Recovery } from './changes.ts';
import type { Estate, Stamped } from './types.ts';

/** The fields of an estate that record which grants it has accepted. */
export type Accepted = Pick<Estate, 'in' | 'generations' | 'floor'>;

/** Returns the `generation` field of a grant. It omits generation 0, because release 0.1.1 rejects the field. */
export function stamp(generation: number | undefined): Stamped {
  return generation === undefined || generation === 0 ? {} : { generation };
}

/** Returns the lowest checkpoint generation that a grant from this donor must carry for the register to accept it. */
export function floorFor(accepted: Accepted, donor: MemberId): number {
  if (accepted.in[donor] === undefined) return accepted.floor ?? 0;
  return accepted.generations?.[donor]?.floor ?? 0;
}

/**
 * True if the grant's generation is below the floor for its donor. The register then cannot tell whether it has
 * accepted the grant before, so the grant is neither accepted nor taken back.
 */
export function isBelowFloor(accepted: Accepted, donor: MemberId, grant: Stamped): boolean {
  return (grant.generation ?? 0) < floorFor(accepted, donor);
}

/** The highest generation among the grants that a donor's counter covers. */
export function lastGeneration({ generations }: Accepted, donor: MemberId): number {
  return generations?.[donor]?.last ?? 0;
}

/** Returns the estate's grant counters and generations after it has accepted this grant from `donor`. */
export function countersAfterAccept(
  estate: Estate,
  donor: MemberId,
  counter: number,
  grant: Stamped,
): Accepted {
  const floor = floorFor(estate, donor);
  const latestGeneration = Math.max(lastGeneration(estate, donor), grant.generation ?? 0);
  const counters = { in: { ...estate.in, [donor]: counter } };
  if (floor === 0 && latestGeneration === 0) return counters;
  return {
    ...counters,
    generations: { ...estate.generations, [donor]: { floor, last: latestGeneration } },
  };
}

/** Drops the counter of grants from a member, and raises the floor above the generations of all those grants. */
export function applyDropCounter(
  estate: Estate,
  { member }: Recovery & { kind: 'dropCounter' },
): ChangeResult {
  if (estate.in[member] === undefined) return refuse('nothing', `no counter for ${member}`);
  const floor = Math.max(estate.floor ?? 0, lastGeneration(estate, member) + 1);
  const { generations: before = {}, ...rest } = estate;
  const { [member]: _counter, ...counters } = estate.in;
  const { [member]: _generations, ...generations } = before;
  const next = { ...rest, in: counters, floor };
  return ok(Object.keys(generations).length === 0 ? next : { ...next, generations });
}
