/** Decodes and verifies entries about the cluster as a whole, which come from other members and from the command line. */

import type { Verify } from '@hedgerow/core/internal/crypto';
import {
  type ClusterEntry,
  decodeEntry,
  type MembershipEntry,
  verifyEntry,
} from '@hedgerow/core/internal/entries';

/** Decodes a membership entry and verifies its writer's signature. Undefined if it is invalid or of another type. */
export function readMemberEntry(bytes: Uint8Array, verify: Verify): MembershipEntry | undefined {
  const entry = readClusterEntry(bytes, verify);
  switch (entry?.type) {
    case 'properties':
    case 'addition':
    case 'ruling':
      return undefined;
    default:
      return entry;
  }
}

/** Like `readMemberEntry`, but also accepts pool changes, pool additions and dispute resolutions. */
export function readClusterEntry(bytes: Uint8Array, verify: Verify): ClusterEntry | undefined {
  const entry = decodeEntry(bytes);
  if (!entry.ok || !verifyEntry(entry.value, verify)) return undefined;
  const { value } = entry;
  if (value.type === 'ownership' || value.type === 'member' || value.type === 'register') {
    return undefined;
  }
  return value;
}
