// Leaks seen from outside: after whatever happened, all addresses of a small range can be given.

import type { CallOptions, Harness } from '../harness.ts';
import { describeAnswer } from '../harness.ts';
import { expect } from '../violation.ts';

/**
 * Adds attachments until all addresses of `few` but `usedCount` are given, which must work, and returns their
 * addresses. Ids are `fill-1`, `fill-2`, ...
 */
export async function exhaustRange(
  harness: Harness,
  usedCount = 0,
  options: CallOptions = {},
): Promise<readonly string[]> {
  const { ipam, addresses = 0 } = harness.claims.few ?? {};
  const allocated: string[] = [];
  for (let at = 1; at <= addresses - usedCount; at++) {
    const answer = await harness.call('ADD', { ...options, ipam, id: `fill-${at}` });
    const count = `${at - 1 + usedCount} of ${addresses} addresses are in use, the next ADD fails`;
    expect(answer.status === 0, `${count}: ${describeAnswer(answer)}`);
    allocated.push(...addressesIn(answer.json));
  }
  return allocated;
}

/** Deletes what `exhaustRange` added. */
export async function releaseRange(harness: Harness): Promise<void> {
  const { ipam, addresses = 0 } = harness.claims.few ?? {};
  for (let at = 1; at <= addresses; at++) await harness.succeed('DEL', { ipam, id: `fill-${at}` });
}

function addressesIn(json: Readonly<Record<string, unknown>> | undefined): readonly string[] {
  const ips = json?.['ips'];
  if (!Array.isArray(ips)) return [];
  return ips.map((ip: { readonly address?: unknown }) => String(ip.address).split('/')[0] ?? '');
}
