/** Sends a forged input to a node, and checks S8: neither a non-member nor a Byzantine member can change its state. */
import { voteEnvelopeOwner } from '../../checkpoint/index.ts';
import type { Input } from '../../cluster/contract/index.ts';
import { estateOf, type Intent, type NodeState } from '../../cluster/state/index.ts';
import { toHex } from '../../crypto/index.ts';
import { entryId } from '../../entries/idsAndSignatures.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { applyChange } from '../../estate/index.ts';
import type { Machine } from '../contract/index.ts';

/** Views of up to this many entries are compared in full at every attack, and larger ones at one in `fullCompareInterval`. */
const maxFullCompareEntries = 128;
const fullCompareInterval = 16;

/**
 * Delivers an input, and checks that the node's estate, pending writes and ownership view are unchanged. `mayBeStored`:
 * the input is correctly signed, so it may enter the replicated set, where it must have no effect.
 */
export function attack(target: Machine, input: Input, mayBeStored: boolean = false): void {
  const { state, replica, cluster } = target;
  if (state === undefined || replica === undefined) return;
  if (target.pausedUntilMs > cluster.nowMs) return;
  const queueLength = state.queue.length;
  const { inFlight } = state;
  const wasWriting = inFlight !== undefined;
  const { register } = state;
  const { decided } = register;
  const pendingIntents = new Set([...state.queue, ...decided.flatMap(intentsOf)]);
  const waitingGrants = waitingGrantRecords(state);
  const isLegitimate = (intent: Intent): boolean =>
    pendingIntents.has(intent) ||
    acceptsWaitingGrant(intent, waitingGrants) ||
    isCheckpointVote(intent);
  const isFullCompare =
    replica.size <= maxFullCompareEntries || cluster.steps % fullCompareInterval === 0;
  const viewBefore = viewFingerprint(target, isFullCompare);
  const votes = votesOf(state);
  const hashBefore = replica.hash();
  const isNew = !mayBeStored && input.type === 'gossip' && !hasGossipedEntry(target, input);
  target.take(input);
  const isUnchanged =
    state.register.value === register.value &&
    !state.queue
      .slice(queueLength)
      .some((each) => stillAppliesToEstate(state, each) && !isLegitimate(each)) &&
    (wasWriting ? state.inFlight === inFlight : writesNothingNew(state, decided, isLegitimate));
  if (
    [...votesOf(state)].some(
      ([key, each]) => each !== votes.get(key) && !isNewOwnRegister(state, votes, key),
    )
  ) {
    cluster.violated('S8', `${target.name} votes for a forged write to another member's register`);
  } else if (!isUnchanged) {
    cluster.violated('S8', `${target.name} is about to write because of a forged message`);
  } else if (viewFingerprint(target, isFullCompare) !== viewBefore) {
    cluster.violated('S8', `${target.name} accepts a forged statement of ownership`);
  } else if (isNew && hasGossipedEntry(target, input)) {
    cluster.violated('S8', `${target.name} keeps an entry with a false signature or name`);
  } else if (!mayBeStored && replica.hash() !== hashBefore) {
    cluster.violated(
      'S8',
      `the replicated set of ${target.name} grows because of a forged message`,
    );
  }
}

/** The values that this node has accepted, or is about to accept, in the registers that it guards. */
function votesOf({ acceptors }: NodeState): ReadonlyMap<string, unknown> {
  const votes = [...acceptors].map(
    ([key, { record, flight }]) => [key, (flight?.record ?? record).accepted] as const,
  );
  return new Map(votes);
}

/**
 * True if `key` names the node's own register, and is missing from the earlier snapshot `votes`. A node starts to guard
 * its own register when that first gets guardians. This can happen on any input, so a forged message need not be the
 * cause.
 */
function isNewOwnRegister(
  { acceptors, member }: NodeState,
  votes: ReadonlyMap<string, unknown>,
  key: string,
): boolean {
  return !votes.has(key) && acceptors.get(key)?.record.owner === member;
}

type DecidedWrites = NodeState['register']['decided'];

function intentsOf({ applied }: DecidedWrites[number]): readonly Intent[] {
  return applied.map(({ intent }) => intent);
}

/** True if the node writes nothing, or only changes that were already waiting, as after a failed write. */
function writesNothingNew(
  { inFlight }: NodeState,
  decided: DecidedWrites,
  isLegitimate: (intent: Intent) => boolean,
): boolean {
  if (inFlight === undefined) return true;
  return (
    inFlight.applied.every(({ intent }) => isLegitimate(intent)) && inFlight.decided === decided
  );
}

/** The grants that this node has received and cannot accept yet. It retries them whenever the replicated set grows. */
function waitingGrantRecords({ partners }: NodeState): ReadonlySet<SignedRecord> {
  const all = [...partners.values()].flatMap(({ waitingGrants }) => [...waitingGrants.values()]);
  return new Set(all.map(({ record }) => record));
}

function acceptsWaitingGrant(intent: Intent, waitingGrants: ReadonlySet<SignedRecord>): boolean {
  return (
    intent.kind === 'change' &&
    intent.change.kind === 'accept' &&
    waitingGrants.has(intent.change.record)
  );
}

/**
 * True for a pending checkpoint vote. Any message may trigger one: it shows that its sender is reachable, which may
 * complete the quorum that a due checkpoint was waiting for.
 */
function isCheckpointVote(intent: Intent): boolean {
  return (
    intent.kind === 'publish' &&
    intent.entries.every(
      ({ type, body }) => type === 'register' && body.owner === voteEnvelopeOwner,
    )
  );
}

/** False for a pending change that no longer applies to the estate, which the node drops without writing it. */
function stillAppliesToEstate(state: NodeState, intent: Intent): boolean {
  return intent.kind !== 'change' || applyChange(estateOf(state), intent.change).ok;
}

function hasGossipedEntry(target: Machine, input: Input): boolean {
  if (input.type !== 'gossip' || input.update instanceof Uint8Array) return false;
  return input.update.places.some(
    ({ id, entry }) => target.replica?.has(id) || target.replica?.has(entryId(entry)),
  );
}

/**
 * Serializes the node's ownership view for comparison. Without `isFullCompare`, it includes only each member's share of each
 * pool, which is cheaper and still changes with every transfer.
 */
function viewFingerprint({ replica, cluster }: Machine, isFullCompare: boolean): string {
  if (isFullCompare) return toHex(replica?.view.canonicalBytes() ?? new Uint8Array());
  return cluster.poolNames
    .map((pool) =>
      [...(replica?.view.shares(pool) ?? [])]
        .map((share) => share.join())
        .sort()
        .join(),
    )
    .join(';');
}
