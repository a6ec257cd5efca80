/** Turns the results of the test DNS lookups in `hedgerow.internal` into findings. */
import type { Facts } from './facts.ts';
import { type Finding, fault, fine } from './findings.ts';
import type { Lookup } from './packets/types.ts';

/** Reports the result of the test DNS lookup from the host and, if that succeeded, from each container network. */
export function checkNames({
  lookup,
  packets = [],
}: Pick<Facts, 'lookup' | 'packets'>): readonly Finding[] {
  if (lookup === undefined) return [];
  const networks = lookup.failure === undefined ? packets : [];
  return [
    judge('this host', lookup),
    ...networks.flatMap((each) => (each.lookup ? judge(each.label, each.lookup) : [])),
  ];
}

function judge(origin: string, { failure }: Lookup): Finding {
  if (failure === undefined) return fine(`the names of containers resolve from ${origin}`);
  return fault('dns-lookup', 'failed', { origin, detail: failure });
}
