/**
 * Publishes what `forget --now` confirms: that a member's disk will never boot again. That ends its pins and, if it was
 * forgotten earlier, the hold-down of its space.
 *
 * Guarantee: the confirmation is published only after the command has succeeded. It would otherwise end the pins of a
 * member that lives on, when that member is forgotten later.
 */
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/names.ts';
import type { Order } from '../../entries/order.ts';
import type { RecordKind } from '../../entries/types.ts';
import { maxPins, type Pin, signConfirmation, type Waiver } from '../../membership/pins.ts';
import { decodeProof } from '../../register/index.ts';
import type { Env } from '../contract/index.ts';
import { estateOf, type NodeState, sliceOf, type Turn } from '../state/index.ts';
import { intend } from '../writes/index.ts';

/** Remembers whether the operator's latest command for this member had `--now`. */
export function noteConfirmation(
  { state, env }: Turn,
  member: MemberId,
  now: boolean,
  order?: Order,
): void {
  const { confirming } = sliceOf(state, 'recovery');
  const hadDeparted = env.replica.registers.isGone(member);
  if (now) confirming.set(member, { order, wasGone: hadDeparted, isForgotten: false });
  else if (!confirming.get(member)?.isForgotten) confirming.delete(member);
}

/** Keeps the confirmation of a command that has succeeded, and drops that of a refused one. */
export function settleConfirmation({ state }: Turn, member: MemberId, isDone: boolean): void {
  const { confirming } = sliceOf(state, 'recovery');
  const noted = confirming.get(member);
  if (noted === undefined || noted.isForgotten) return;
  if (isDone) noted.isForgotten = true;
  else confirming.delete(member);
}

/** Publishes each confirmation once the replicated set shows that its member has departed. Called in every step. */
export function confirmationsDue(turn: Turn): void {
  const { state, env } = turn;
  const { confirming } = sliceOf(state, 'recovery');
  for (const [member, { order, wasGone: hadDeparted, isForgotten }] of confirming) {
    if (!isForgotten || !env.replica.registers.isGone(member)) continue;
    confirming.delete(member);
    const pins = env.replica.pins?.inForce().find((each) => each.member === member)?.blocks ?? [];
    const waivers = hadDeparted ? [...pinnedSpace(turn, pins), ...reclaimedFrom(turn, member)] : [];
    const count = Math.max(Math.sign(pins.length), Math.ceil(waivers.length / maxPins));
    const entries = Array.from({ length: count }, (_, at) => {
      const some = waivers.slice(at * maxPins, (at + 1) * maxPins);
      return signConfirmation(env.signer, state.network, { member, order, waivers: some });
    });
    if (count > 0) intend(turn, { kind: 'publish', entries });
  }
}

/** No other member has used a block since it was pinned, so it may leave its hold-down whichever way it has taken. */
function pinnedSpace({ env }: Turn, pins: readonly Pin[]): readonly Waiver[] {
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
function reclaimedFrom({ env }: Turn, member: MemberId): readonly Waiver[] {
  const { view } = env.replica;
  const owners = new Set(view.pools.flatMap((pool) => [...view.shares(pool).keys()]));
  return [...owners]
    .flatMap((owner) => reclaimsBy(env, owner))
    .filter(({ from }) => from === member)
    .map(({ prefix, record }) => ({ prefix, record }));
}

/** The prefixes that an heir took from departed members, and whose hold-down a confirmation for that member ends. */
function reclaimsBy(
  { replica }: Pick<Env, 'replica'>,
  heir: MemberId,
): readonly (Waiver & { readonly from: MemberId })[] {
  return (replica.recordsBy?.(heir) ?? []).flatMap((id) => {
    const entry = replica.get(id);
    if (entry?.type !== 'ownership' || entry.body.kind !== 'reclaim') return [];
    const { body, certificate } = entry;
    const proof = certificate && decodeProof(certificate);
    if (!proof?.ok) return [];
    if (holdDownRecordKinds.has(replica.view.kindOf(body.predecessors[0] ?? ''))) return [];
    return [{ prefix: body.prefix, record: recordId(body), from: proof.value.owner }];
  });
}

/** The forgotten members for which `forget --now` would end a hold-down of the pool on this node. */
export function heldDownFor(
  state: NodeState,
  env: Pick<Env, 'replica'>,
  pool: string,
): readonly MemberId[] {
  const held = estateOf(state).holdings.filter(
    (each) => each.pool === pool && each.use === 'resting',
  );
  if (held.length === 0) return [];
  const reclaims = reclaimsBy(env, state.member).filter(({ record }) =>
    held.some((each) => each.record.startsWith(record)),
  );
  return [...new Set(reclaims.map(({ from }) => from))].sort();
}
