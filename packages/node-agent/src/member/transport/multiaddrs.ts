// Parses the multiaddrs that this node dials, with the member that each should lead to.

import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Multiaddr } from '@multiformats/multiaddr';
import { isMemberId } from '../identity/keys/index.ts';
import { memberIdOf, parseAgentAddress } from './agentAddress.ts';
import type { DialFault } from './types.ts';

/** How many characters of an invalid address an error message quotes. */
const maxShownChars = 400;

/** Only this many of a member's advertised addresses are dialled, because each may take seconds. */
export const maxDialledAddresses = 16;

/** An address to dial, and the member that is expected to answer there. */
interface DialAddress {
  readonly address: Multiaddr;
  readonly member: MemberId | undefined;
}

/** Parses an address. Code: `bad-address`. */
export function parseDialAddress(text: string): Result<DialAddress, Refusal<DialFault>> {
  try {
    const address = parseAgentAddress(text);
    const member = memberIdOf(address);
    if (member === undefined || isMemberId(member)) return ok({ address, member });
    throw new Error(`"${member}" is not a member id`);
  } catch (error) {
    return refuse(
      'bad-address',
      `${JSON.stringify(text.slice(0, maxShownChars))} is not a valid agent address: ${(error as Error).message}. Write it like /ip4/192.0.2.1/tcp/4710 or /dns4/HOST/tcp/4710.`,
    );
  }
}

/**
 * Caches the results of `addressesOf`, because each new announcement makes the node process all announcements again. An
 * announcement never changes. The cache stores strings, which are smaller than parsed multiaddrs.
 */
const addressCache = new WeakMap<readonly string[], readonly string[]>();

/** A member's first `maxDialledAddresses` valid addresses, each ending in its id so that no other node can answer the dial. */
export function addressesOf(member: MemberId, texts: readonly string[]): readonly string[] {
  const known = addressCache.get(texts);
  if (known !== undefined) return known;
  const valid: string[] = [];
  for (const text of texts) {
    if (valid.length === maxDialledAddresses) break;
    const parsed = parseDialAddress(text);
    if (!parsed.ok) continue;
    const { address, member: namedMember } = parsed.value;
    if (namedMember === member) valid.push(`${address}`);
    else if (namedMember === undefined) valid.push(`${address}/p2p/${member}`);
  }
  addressCache.set(texts, valid);
  return valid;
}
