/** Sends a forged input to a node, and checks S8: neither a non-member nor a Byzantine member can change its state. */
import { voteEnvelopeOwner } from '../../checkpoint/index.ts';
import type { Input } from '../../cluster/contract/index.ts';
import { estateOf, type Intent, type NodeState } from '../../cluster/state/index.ts';
import { toHex } from '../../crypto/index.ts';
import { entryId } from '../../entries/names.ts';
import type { SignedRecord } from '../../entries/types.ts';
import { applyChange } from '../../estate/index.ts';
import type { Machine } from '../contract/index.ts';

/** Views of up to this many entries are compared in full at every attack, and larger ones at one in `sampled`. */
const smallView = 128;
const sampled = 16;

/**
 * Delivers an input, and checks that the node's estate, pending writes and ownership view are unchanged. `mayEnter`:
 * the input is correctly signed, so it may enter the replicated set, where it must have no effect.
 */
export function attack(target: Machine, input: Input, mayEnter: boolean = false): void {
  const { state, replica, cluster } = target;
  if (state === undefined || replica === undefined) return;
  if (target.pausedUntilMs > cluster.nowMs) return;
  const queued = state.queue.length;
  const { inFlight } = state;
  const isStarted = inFlight !== undefined;
  const { register } = state;
  const { decided } = register;
  const waiting = new Set([...state.queue, ...decided.flatMap(intentsOf)]);
  const waitingGrants = grantsIn(state);
  const isOwn = (intent: Intent): boolean =>
    waiting.has(intent) || isAccepted(intent, waitingGrants) || isVoting(intent);
  const isWhole = replica.size <= smallView || cluster.steps % sampled === 0;
  const view = viewOf(target, isWhole);
  const votes = votesOf(state);
  const hash = replica.hash();
  const isNew = !mayEnter && input.type === 'gossip' && !knows(target, input);
  target.take(input);
  const isSame =
    state.register.value === register.value &&
    !state.queue.slice(queued).some((each) => isEffective(state, each) && !isOwn(each)) &&
    (isStarted ? state.inFlight === inFlight : isOld(state, decided, isOwn));
  if (
    [...votesOf(state)].some(
      ([key, each]) => each !== votes.get(key) && !isNewOwn(state, votes, key),
    )
  ) {
    cluster.violated('S8', `${target.name} votes for a forged write to another member's register`);
  } else if (!isSame) {
    cluster.violated('S8', `${target.name} is about to write because of a forged message`);
  } else if (viewOf(target, isWhole) !== view) {
    cluster.violated('S8', `${target.name} accepts a forged statement of ownership`);
  } else if (isNew && knows(target, input)) {
    cluster.violated('S8', `${target.name} keeps an entry with a false signature or name`);
  } else if (!mayEnter && replica.hash() !== hash) {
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
function isNewOwn(
  { acceptors, member }: NodeState,
  votes: ReadonlyMap<string, unknown>,
  key: string,
): boolean {
  return !votes.has(key) && acceptors.get(key)?.record.owner === member;
}

type Decided = NodeState['register']['decided'];

function intentsOf({ applied }: Decided[number]): readonly Intent[] {
  return applied.map(({ intent }) => intent);
}

/** True if the node writes nothing, or only changes that were already waiting, as after a failed write. */
function isOld(
  { inFlight }: NodeState,
  decided: Decided,
  isOwn: (intent: Intent) => boolean,
): boolean {
  if (inFlight === undefined) return true;
  return inFlight.applied.every(({ intent }) => isOwn(intent)) && inFlight.decided === decided;
}

/** The grants that this node has received and cannot accept yet. It retries them whenever the replicated set grows. */
function grantsIn({ partners }: NodeState): ReadonlySet<SignedRecord> {
  const all = [...partners.values()].flatMap(({ waitingGrants }) => [...waitingGrants.values()]);
  return new Set(all.map(({ record }) => record));
}

function isAccepted(intent: Intent, waitingGrants: ReadonlySet<SignedRecord>): boolean {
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
function isVoting(intent: Intent): boolean {
  return (
    intent.kind === 'publish' &&
    intent.entries.every(
      ({ type, body }) => type === 'register' && body.owner === voteEnvelopeOwner,
    )
  );
}

/** False for a pending change that no longer applies to the estate, which the node drops without writing it. */
function isEffective(state: NodeState, intent: Intent): boolean {
  return intent.kind !== 'change' || applyChange(estateOf(state), intent.change).ok;
}

function knows(target: Machine, input: Input): boolean {
  if (input.type !== 'gossip' || input.update instanceof Uint8Array) return false;
  return input.update.places.some(
    ({ id, entry }) => target.replica?.has(id) || target.replica?.has(entryId(entry)),
  );
}

/**
 * Serializes the node's ownership view for comparison. Without `isWhole`, it includes only each member's share of each
 * pool, which is cheaper and still changes with every transfer.
 */
function viewOf({ replica, cluster }: Machine, isWhole: boolean): string {
  if (isWhole) return toHex(replica?.view.canonicalBytes() ?? new Uint8Array());
  return cluster.poolNames
    .map((pool) =>
      [...(replica?.view.shares(pool) ?? [])]
        .map((share) => share.join())
        .sort()
        .join(),
    )
    .join(';');
}
