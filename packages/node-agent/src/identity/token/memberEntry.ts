/** What is said of the cluster itself, as it comes from other members and from the command line. */
import type { Verify } from '@hedgerow/core/crypto';
import {
  type ClusterEntry,
  decodeEntry,
  type MembershipEntry,
  verifyEntry,
} from '@hedgerow/core/entries';

/** The entry of these bytes that says who is a member, signed by whom it names; undefined when they are anything else. */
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

/** The same, of all that is said of the cluster itself. */
export function readClusterEntry(bytes: Uint8Array, verify: Verify): ClusterEntry | undefined {
  const entry = decodeEntry(bytes);
  if (!entry.ok || !verifyEntry(entry.value, verify)) return undefined;
  const { value } = entry;
  if (value.type === 'ownership' || value.type === 'member' || value.type === 'register') {
    return undefined;
  }
  return value;
}
