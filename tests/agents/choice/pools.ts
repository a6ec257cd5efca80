// The pools of a scenario, twice: as an operator writes them, and as the addresses that the reference allocator may use.

import type { ModelPool } from './reference.ts';
import type { Scenario } from './scenario.ts';

/** One pool. */
export interface TestPool extends ModelPool {
  readonly name: string;
  readonly prefix: string;
  readonly gateway: string | undefined;
  /** The argument of `pool add`. */
  readonly spec: string;
  /** The prefix that it grows to, the addresses that it gains, and the setting that a pool with a range needs for them. */
  readonly growth: {
    readonly prefix: string;
    readonly added: readonly string[];
    readonly setting?: string;
  };
}

/** A pool and its fallback, for each family. Every pool has eight addresses, of which the second is reserved for the gateway. */
export function fallbackChains(scenario: Scenario, slot: number): readonly (readonly TestPool[])[] {
  const { has } = scenario;
  return (has.has('dualStack') ? [4, 6] : [4]).map((family) =>
    (has.has('fallback') ? [0, 1] : [0]).map((rank) => poolOf(scenario, slot, family, rank)),
  );
}

function poolOf({ has }: Scenario, slot: number, family: number, rank: number): TestPool {
  const isFirst = rank === 0;
  const addressAt = (host: number) =>
    family === 4
      ? `10.231.${slot}.${rank * 64 + host}`
      : `fd00:231:${slot + 1}:${rank + 1}::${host === 0 ? '' : host.toString(16)}`;
  const addressRange = (first: number, last: number) =>
    Array.from({ length: last - first + 1 }, (_, step) => addressAt(first + step));
  const bits = family === 4 ? 32 : 128;
  // IPv6 has no broadcast address.
  const last = family === 4 ? 6 : 7;
  // whereabouts skips the last address, so the imported network does.
  const hasExclusion = family === 6 && isFirst && has.has('imported');
  const hasRange = !isFirst || has.has('range');
  const onRequest = isFirst && has.has('static') ? addressRange(4, 5) : [];
  const rangeEnd = isFirst ? 4 : 3;
  const hasQuota = isFirst && has.has('quota');
  const name = `s${slot}-${isFirst ? 'first' : 'next'}${family}`;
  const prefix = `${addressAt(0)}/${bits - 3}`;
  // A network of whereabouts has only one gateway.
  const gateway = has.has('imported') && family === 6 ? undefined : addressAt(1);
  const settings = [
    `gateway=${gateway ?? 'none'},cooldown=0s`,
    hasRange && `range=${addressAt(2)}-${addressAt(rangeEnd)}`,
    onRequest.length > 0 && `static=${onRequest.join('-')}`,
    hasExclusion && `exclude=${addressAt(last)}`,
    has.has('sticky') && 'sticky=1d',
    hasQuota && 'quota=50%',
  ];
  return {
    name,
    prefix,
    gateway,
    spec: [`${name}=${prefix}`, ...settings.filter(Boolean)].join(','),
    automatic: addressRange(2, hasRange ? rangeEnd : last - Number(hasExclusion)).filter(
      (each) => !onRequest.includes(each),
    ),
    onRequest,
    isSticky: has.has('sticky'),
    quota: hasQuota ? 0.5 : 1,
    isDisabled: false,
    growth: {
      prefix: `${addressAt(0)}/${bits - 4}`,
      added: hasRange ? addressRange(9, 10) : addressRange(8, last + 8),
      ...(hasRange && { setting: `range+=${addressAt(9)}-${addressAt(10)}` }),
    },
  };
}
