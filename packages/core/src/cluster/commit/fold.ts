/** What queued intents make of the estate that the register holds. */

import { overlaps, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { signRecord } from '../../entries/names.ts';
import {
  applyChange,
  type Change,
  type Estate,
  grantBody,
  type Holding,
  pickGrant,
  reservedBlock,
} from '../../estate/index.ts';
import { isSameTarget, promiseOf } from '../../estate/promises.ts';
import type { Refusal } from '../../result.ts';
import { estateFor } from '../blocks/index.ts';
import { mayCoalesce, ownStamp, refuseGrant } from '../exchange/index.ts';
import {
  type Applied,
  blockKey,
  broken,
  estateOf,
  type Intent,
  type NodeState,
  type Turn,
} from '../state/index.ts';

/** What intents make of an estate. */
export interface Folded {
  readonly estate: Estate;
  readonly applied: readonly Applied[];
  readonly changes: readonly Change[];
}

/**
 * Applies intents one after the other. One that does not apply any more is dropped; did it come from a member that
 * asks for space, then that member gets a refusal.
 */
export function fold(turn: Turn, intents: readonly Intent[]): Folded {
  let estate = estateOf(turn.state);
  const applied: Applied[] = [];
  const changes: Change[] = [];
  const shut = new Set(intents.map(whomItShuts));
  for (const intent of intents) {
    // What a member asked for before it was given up: the census would have to take it back at once.
    const isLate = intent.kind === 'grant' && shut.has(intent.to);
    const change = isLate ? undefined : changeOf(turn, estate, intent);
    if (change === undefined) {
      if (intent.kind === 'grant') refuseGrant(turn, intent);
      else applied.push({ intent });
      continue;
    }
    const next = applyChange(estate, change);
    if (!next.ok) continue;
    estate = next.value;
    applied.push({ intent, change });
    changes.push(change);
  }
  return { estate, applied, changes };
}

function whomItShuts(intent: Intent): MemberId | undefined {
  return intent.kind === 'change' && intent.change.kind === 'shut'
    ? intent.change.member
    : undefined;
}

/** The change that an intent means now, or undefined when it changes no estate. */
function changeOf(turn: Turn, estate: Estate, intent: Intent): Change | undefined {
  if (intent.kind === 'change')
    return intent.change.kind !== 'coalesce' || mayCoalesce(turn) ? intent.change : undefined;
  if (intent.kind !== 'grant') return undefined;
  const { state, env } = turn;
  const pool = state.pools.get(intent.pool);
  if (pool === undefined) return undefined;
  const usable = estateFor(turn, 'transfer', estate);
  // Who leaves hands on everything; who asks wants what containers may have.
  const { length, minLeft } = intent;
  const isPromised = (each: Holding): boolean =>
    each.prefix === intent.prefix && isSameTarget(each.promisedTo, intent.promisedTo);
  const promised = intent.promisedTo && usable.holdings.find(isPromised)?.prefix;
  const prefix =
    intent.prefix === undefined
      ? pickGrant(estateFor(turn, 'grant', estate), pool, length, minLeft)
      : (promised ?? reservedBlock(usable, pool, prefixOf(intent.prefix)));
  if (prefix === undefined) return undefined;
  const body = grantBody(usable, state.network, pool.name, prefix, intent.to);
  const counter = (estate.out[intent.to] ?? 0) + 1;
  const record = signRecord(env.signer, body);
  return { kind: 'grant', to: intent.to, counter, record, ...ownStamp(turn), ...promiseOf(intent) };
}

// What is true of a node's estate before and after each change, checked in production too: a violation is our own bug,
// and stopping is better than handing out an address twice.

/**
 * Throws when this node's estate is wrong as it is, or would be after a change. Which of the two it is says where to look:
 * wrong before, something broke it since the last write; wrong only after, this very change does.
 */
export function checkChange(state: NodeState, next: Estate): void {
  const before = problemOf(state, estateOf(state));
  if (before !== undefined) broken({ ...before, message: `before a change: ${before.message}` });
  const after = problemOf(state, next);
  if (after !== undefined) broken({ ...after, message: `after a change: ${after.message}` });
}

/** What is wrong with an estate, given the blocks in the run directory; undefined when nothing is. */
function problemOf(state: NodeState, estate: Estate): Refusal | undefined {
  if (estate.member !== state.member)
    return { code: 'S3', message: 'the estate of another member' };
  const committed = new Set<string>();
  let previous: Estate['holdings'][number] | undefined;
  for (const holding of estate.holdings) {
    const pool = state.pools.get(holding.pool);
    const prefix = prefixOf(holding.prefix);
    // One that was just added is not in the set yet, and one that lost against another never is: nothing opens there.
    if (pool === undefined) continue;
    // Likewise the addresses by which a pool has just grown. Plugins skip a block outside the prefix that they know.
    if (prefixOf(pool.prefix).family !== prefix.family) {
      return { code: 'S3', message: `${holding.prefix} is in no pool` };
    }
    if (prefix.length > pool.blockLength) {
      return { code: 'S3', message: `${holding.prefix} is less than a block` };
    }
    if (holding.use === 'committed') {
      if (prefix.length !== pool.blockLength) {
        return { code: 'S4', message: `${holding.prefix} is committed and not one block` };
      }
      committed.add(blockKey(holding.pool, holding.prefix));
    }
    if (previous?.pool === holding.pool && overlaps(prefixOf(previous.prefix), prefix)) {
      return { code: 'S3', message: `${previous.prefix} and ${holding.prefix} overlap` };
    }
    previous = holding;
  }
  for (const [key, { phase }] of state.blocks) {
    // Closed and lost blocks may be somebody else's, and take no new addresses. A found one is not judged yet.
    if (phase === 'closed' || phase === 'lost' || phase === 'found') continue;
    // A withdrawn one is gone from the run directory, and about to be released. A borrowed one is the holder's.
    if (phase === 'withdrawn' || phase === 'borrowed' || committed.has(key)) continue;
    return { code: 'S4', message: `${key} is in use and not committed` };
  }
  return undefined;
}
