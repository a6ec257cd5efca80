/** What this node knows about the durable addresses of another member, without a quorum of that member's guardians. */
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import { countBindings, durableAddressCount } from '../../estate/durable.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, type NodeState } from '../state/index.ts';
import { latestAcceptor } from './acceptors.ts';

/**
 * Returns the member's number of durable addresses from its announcement, or from this node's copy of its register if
 * that is newer.
 */
export function knownDurableCount(
  state: NodeState,
  { replica }: Pick<Env, 'replica'>,
  member: MemberId,
): number {
  if (replica.registers.isGone(member)) return 0;
  const { count = 0, serial = 0 } = replica.members.get(member)?.durable ?? {};
  const storedEstate = latestAcceptor(state, member)?.record.accepted?.cell.value;
  return storedEstate && !storedEstate.sealed && (storedEstate.durableSerial ?? 0) > serial
    ? durableAddressCount(storedEstate)
    : count;
}

/**
 * How many durable addresses a force-forget of these members would release: their own, and those in the unfinished
 * transfers from or to them that this node knows of.
 */
export function countDurableAtRisk(
  state: NodeState,
  env: Pick<Env, 'replica'>,
  members: readonly MemberId[],
): number {
  const guardedEstates = [...state.keptEpochs.keys()]
    .filter((owner) => owner !== state.member && !env.replica.registers.isOverridden(owner))
    .flatMap((owner) => latestAcceptor(state, owner)?.record.accepted?.cell.value ?? []);
  const transfers = [estateOf(state), ...guardedEstates]
    .flatMap(({ member, outbox }) =>
      outbox.filter(({ to }) => members.includes(member) || members.includes(to)),
    )
    .filter(({ record }) => env.replica.view.status(recordId(record.body)) === undefined);
  return members.reduce(
    (sum, each) => sum + knownDurableCount(state, env, each),
    countBindings(transfers),
  );
}
