/** What queued intents make of the estate that the register holds. */

import { prefixOf } from '../../address/index.ts';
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
import { estateFor } from '../blocks/index.ts';
import { mayCoalesce, ownStamp, refuseGrant } from '../exchange/index.ts';
import type { Applied, Intent, Turn } from '../state/index.ts';
import { estateOf } from '../state/index.ts';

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
