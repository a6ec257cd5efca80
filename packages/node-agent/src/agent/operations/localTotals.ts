/** Counts the addresses that this node owns, each under exactly one state. */
import { type Address, contains, type Prefix, prefixOf } from '@hedgerow/core/address';
import { blockOf, bookPool, reservedReason } from '@hedgerow/core/book';
import { namesIn, poolsPath, restLeft } from '@hedgerow/core/claims';
import { placeOfBinding } from '@hedgerow/core/internal/durableClaims';
import { countAllocatable, inSpans, type Span, spanOf } from '@hedgerow/core/internal/pool';
import { parseAddressName } from '@hedgerow/core/internal/scans';
import { servesZone } from '@hedgerow/core/internal/zones';
import type { Pool } from '@hedgerow/core/pool';
import { claimedNames, nodeFiles } from '../../rundir/index.ts';
import { single } from '../../support/addresses.ts';
import type { Steps } from '../../support/turns.ts';
import { placeOf, restMsOf } from '../runtime/assemble.ts';
import { heldInForce } from '../runtime/findings.ts';
import type { Parts } from '../runtime/parts.ts';
import { withoutHostsHere } from '../runtime/poolsHere.ts';
import { poolStatus } from '../status/reports.ts';
import { keptLeftOf } from './addresses.ts';

/** The states of an allocatable address. */
export const states = ['inUse', 'kept', 'cooldown', 'heldDown', 'withheld', 'free'] as const;

/** `disallowed`: in use, although the pool no longer allocates them. */
export type Counts = Record<(typeof states)[number] | 'disallowed', bigint>;

/** All zero. */
export function noCounts(): Counts {
  return Object.fromEntries([...states, 'disallowed'].map((state) => [state, 0n])) as Counts;
}

/** The counts of each pool. */
export function* localTotals(parts: Parts): Steps<readonly (Counts & { pool: string })[]> {
  const claimed = [...(yield* claimedNames(nodeFiles, placeOf(parts)))];
  const totals = [];
  for (const pool of parts.pools) {
    const names = claimed.filter(([, at]) => at.pool === pool.name).map(([name]) => name);
    totals.push({ pool: pool.name, ...(yield* countPool(parts, pool, names)) });
  }
  return totals;
}

function* countPool(parts: Parts, pool: Pool, claimed: readonly string[]): Steps<Counts> {
  const [book, place, counts] = [bookPool(pool), placeOf(parts), noCounts()];
  const withheld = withheldIn(parts, pool);
  const owned: Record<'heldDown' | 'withheld' | 'free', Span[]> = {
    heldDown: [],
    withheld: [],
    free: [],
  };
  const isClosed =
    pool.disabled || parts.shell.state.quarantined || !servesZone(pool, parts.options.zone);
  for (const { prefix, use, closed } of poolStatus(parts, pool).holdings) {
    const area = prefixOf(prefix);
    const state = use === 'resting' ? 'heldDown' : closed || isClosed ? 'withheld' : 'free';
    const count = countAllocatable(book, area, state === 'free' ? withheld : []);
    counts[state] += count;
    counts.withheld += countAllocatable(book, area) - count;
    owned[state].push(spanOf(area));
    yield;
  }
  const seen = new Set<bigint>();
  /** Recounts an address under `to`, instead of under the state of the holding that contains it. */
  function move(address: Address, to: 'inUse' | 'kept' | 'cooldown'): void {
    let from = (['free', 'withheld', 'heldDown'] as const).find((each) =>
      inSpans(owned[each], address),
    );
    if (from === undefined || seen.has(address.value)) return;
    seen.add(address.value);
    if (from === 'free' && withheld.some((each) => contains(each, address))) from = 'withheld';
    if (reservedReason(book, blockOf(book, address), address)) {
      if (to === 'inUse') counts.disallowed += 1n;
    } else if (to === 'inUse' || from === 'free') {
      counts[from] -= 1n;
      counts[to] += 1n;
    }
  }
  for (const name of claimed) {
    const address = parseAddressName(name);
    if (address) move(address, 'inUse');
    yield;
  }
  for (const binding of parts.durable.bound.values()) {
    if (binding.pool === pool.name) move(placeOfBinding(binding).address, 'inUse');
    yield;
  }
  const cooldown = { name: pool.name, restMs: restMsOf(parts.options, pool) };
  for (const address of releasedIn(parts, pool)) {
    if (keptLeftOf(parts, pool, address) > 0) move(address, 'kept');
    else if (restLeft(nodeFiles, place, cooldown, address, Date.now()) > 0)
      move(address, 'cooldown');
    yield;
  }
  return counts;
}

/** The addresses that may be kept or in cooldown. */
function* releasedIn(parts: Parts, { name }: Pool): Generator<Address> {
  for (const file of namesIn(nodeFiles, `${poolsPath(placeOf(parts))}/${name}/resting`)) {
    const address = parseAddressName(file);
    if (address) yield address;
  }
  for (const { pool, prefix } of parts.shell.state.names?.kept.values() ?? [])
    if (pool === name) yield prefixOf(prefix);
}

function withheldIn(parts: Parts, pool: Pool): readonly Prefix[] {
  const { env, findings, shell } = parts;
  const live = [...heldInForce(env, findings.held), ...findings.foreign.machines];
  return [
    ...live.map(({ address }) => single(address)),
    ...(withoutHostsHere(parts, [pool])[0]?.exclude ?? []).map(prefixOf),
    ...(shell.state.fences?.get(pool.name)?.fenced ?? []),
  ];
}
