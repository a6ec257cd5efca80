/**
 * Publishes what `forget --now` confirms: that a member's disk will never boot again. That ends its pins and, if it was
 * forgotten earlier, the hold-down of its space. `Pins.waivers` decides when the heir may act on it.
 *
 * Guarantee: the confirmation is published only after the command has succeeded. It would otherwise end the pins of a
 * member that lives on, when that member is forgotten later.
 */
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import type { Order } from '../../entries/order.ts';
import type { RecordKind } from '../../entries/types.ts';
import {
  type HoldDownWaiver,
  maxPins,
  memberOfConfirmation,
  type Pin,
  signPinsEnded,
} from '../../membership/pins.ts';
import { decodeProof } from '../../register/index.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { isEntryPending, queueIntent } from '../writes/index.ts';
import { answersFor, settlesDoubt } from './doubts.ts';

/** Remembers whether the operator's latest command for this member had `--now`. */
export function recordForgetConfirmation(
  { state, env }: Turn,
  member: MemberId,
  skipsHoldDown: boolean,
  order?: Order,
): void {
  const { pendingConfirmations } = sliceOf(state, 'recovery');
  const hadDeparted = env.replica.registers.isGone(member);
  if (skipsHoldDown)
    pendingConfirmations.set(member, { order, wasGone: hadDeparted, isForgotten: false });
  else if (!pendingConfirmations.get(member)?.isForgotten) pendingConfirmations.delete(member);
}

/** Keeps the confirmation of a command that has succeeded, and drops that of a refused one. */
export function settleForgetConfirmation({ state }: Turn, member: MemberId, isDone: boolean): void {
  const { pendingConfirmations } = sliceOf(state, 'recovery');
  const confirmation = pendingConfirmations.get(member);
  if (confirmation === undefined || confirmation.isForgotten) return;
  if (isDone) confirmation.isForgotten = true;
  else pendingConfirmations.delete(member);
}

/** Publishes each confirmation once the replicated set shows that its member has departed. Called in every step. */
export function publishForgetConfirmations(turn: Turn): void {
  const { state, env } = turn;
  const { pendingConfirmations } = sliceOf(state, 'recovery');
  for (const [member, { order, wasGone: hadDeparted, isForgotten }] of pendingConfirmations) {
    if (!isForgotten || !env.replica.registers.isGone(member)) continue;
    pendingConfirmations.delete(member);
    const pins = env.replica.pins.inForce().find((each) => each.member === member)?.blocks ?? [];
    const holdDownWaivers = hadDeparted
      ? [...pinWaivers(turn, pins), ...waiversForReclaimedSpace(turn, member)]
      : [];
    // The space of the members that the same census removed waits for this confirmation, even if it has no waivers.
    const isAwaited = pins.length > 0 || env.replica.registers.overriddenWith(member).length > 0;
    const entryCount = Math.max(
      isAwaited || settlesDoubt(env.replica, member) ? 1 : 0,
      Math.ceil(holdDownWaivers.length / maxPins),
    );
    const entries = Array.from({ length: entryCount }, (_, index) => {
      const batch = holdDownWaivers.slice(index * maxPins, (index + 1) * maxPins);
      return signPinsEnded(env.signer, state.network, { member, order, waivers: batch });
    });
    if (entryCount > 0) queueIntent(turn, { kind: 'publish', entries });
  }
}

/** The members that `--now` must also name before the space of this force-forgotten member leaves its hold-down. */
export function awaitedConfirmations(
  state: NodeState,
  { replica }: Pick<Env, 'replica'>,
  member: MemberId,
): readonly MemberId[] {
  const isUnderway = (other: MemberId): boolean =>
    state.pendingConfirmations.has(other) ||
    isEntryPending(
      state,
      (entry) => entry.type === 'register' && memberOfConfirmation(entry) === other,
    );
  return replica.pins.unconfirmedWith(member).filter((other) => !isUnderway(other));
}

/** No other member has used a block since it was pinned, so it may leave its hold-down whichever way it has taken. */
function pinWaivers({ env }: Turn, pins: readonly Pin[]): readonly HoldDownWaiver[] {
  return pins.flatMap(({ pool, prefix }) => {
    const record = env.replica.view.lookup(pool, prefix)?.record;
    return record === undefined ? [] : [{ prefix, record }];
  });
}

/** Space that a member got by one of these records may have been in hold-down there, for another member. */
const holdDownRecordKinds: ReadonlySet<RecordKind | undefined> = new Set([
  'reclaim',
  'take-back',
  undefined,
] as const);

/** The prefixes that heirs took directly from this member, as far as the set still has their records. */
function waiversForReclaimedSpace({ env }: Turn, member: MemberId): readonly HoldDownWaiver[] {
  const { view } = env.replica;
  const owners = new Set(view.pools.flatMap((pool) => [...view.shares(pool).keys()]));
  return [...owners]
    .flatMap((owner) => reclaimsBy(env, owner))
    .filter(({ from }) => from === member)
    .map(({ prefix, record }) => ({ prefix, record }));
}

/** A prefix that an heir took from a departed member, which had it by the record `predecessor`. */
interface Reclaim extends HoldDownWaiver {
  readonly from: MemberId;
  readonly predecessor: string;
}

/** The prefixes that an heir took from departed members, and whose hold-down a confirmation for that member ends. */
function reclaimsBy(env: Pick<Env, 'replica'>, heir: MemberId): readonly Reclaim[] {
  return allReclaimsBy(env, heir).filter((each) => !mayBeHeldForAnother(env, each));
}

function mayBeHeldForAnother(env: Pick<Env, 'replica'>, { from, predecessor }: Reclaim): boolean {
  if (!holdDownRecordKinds.has(env.replica.view.kindOf(predecessor))) return false;
  if (env.replica.pins.doubted().length === 0) return true;
  const earlier = allReclaimsBy(env, from).find(({ record }) => record === predecessor);
  if (earlier === undefined || !answersFor(env.replica, from, earlier.from)) return true;
  return mayBeHeldForAnother(env, earlier);
}

function allReclaimsBy({ replica }: Pick<Env, 'replica'>, heir: MemberId): readonly Reclaim[] {
  return replica.recordsBy(heir).flatMap((id) => {
    const entry = replica.get(id);
    if (entry?.type !== 'ownership' || entry.body.kind !== 'reclaim') return [];
    const { body, certificate } = entry;
    const proof = certificate && decodeProof(certificate);
    if (!proof?.ok) return [];
    const [predecessor = ''] = body.predecessors;
    return [{ prefix: body.prefix, record: recordId(body), from: proof.value.owner, predecessor }];
  });
}

/** The forgotten members that `forget --now` must name to end the hold-downs of the pool on this node. */
export function formerOwnersOfHoldDowns(
  state: NodeState,
  env: Pick<Env, 'replica'>,
  pool: string,
): readonly MemberId[] {
  const holdingsInHoldDown = estateOf(state).holdings.filter(
    (each) => each.pool === pool && each.use === 'resting',
  );
  if (holdingsInHoldDown.length === 0) return [];
  const reclaims = reclaimsBy(env, state.member).filter(({ record }) =>
    holdingsInHoldDown.some((each) => each.record.startsWith(record)),
  );
  const { pins } = env.replica;
  const confirmed = new Set(pins.confirmations().map(({ member }) => member));
  const members = [...new Set(reclaims.map(({ from }) => from))].flatMap((owner) => {
    const others = pins.unconfirmedWith(owner);
    return others.length > 0 && confirmed.has(owner) ? others : [owner, ...others];
  });
  return [...new Set(members)].sort();
}
