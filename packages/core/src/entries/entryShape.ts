// Validates the shape and limits of entries before they enter the replicated set. An entry that passes is safe to hash,
// compare and store. A record that passes may still be void in the ownership view.
import { signatureLength } from '../crypto/bytes.ts';
import { isCanonicalAddress, isCanonicalPrefix } from '../pool/table.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import { membershipProblem } from './clusterShape.ts';
import { isHostPrefixes, maxHostAddresses, maxHostPrefixes } from './hostPrefixes.ts';
import { poolShape } from './propertiesShape.ts';
import {
  hasExactKeys,
  idShape,
  isCount,
  isListOf,
  isNonArrayObject,
  isStringMatching,
  memberShape,
  networkShape,
  type Problem,
} from './shapeFields.ts';
import type { RecordKind, SignedEntry } from './types.ts';

/** Most predecessors of one record. */
export const maxPredecessors = 16;

/** Most bytes of a certificate. */
export const maxCertificateBytes: number = 16 * 1024;

/** Most node addresses, and most addresses to dial, in one announcement. */
export const maxAnnounced = 64;

const recordKinds: Readonly<Record<RecordKind, { readonly root: boolean }>> = {
  genesis: { root: true },
  pool: { root: false },
  grant: { root: false },
  coalesce: { root: false },
  reclaim: { root: false },
  'take-back': { root: false },
};

const nameShape = /^[!-~]{0,253}$/;
const storeShape = /^[!-~]{1,64}$/;
const zoneShape = /^[!-~]{0,63}$/;
/** The most characters of an announced address to dial. */
export const maxDialLength = 256;
const dialAddressShape = new RegExp(`^[!-~]{1,${maxDialLength}}$`);
/** 32 bytes in canonical base64. `wg` refuses any other text, and with it the changes to all other peers. */
const maxValueLength = 1024;
const tunnelKeyShape = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

const entryKeys = ['type', 'body', 'writer', 'signature'];
const recordKeys = ['network', 'pool', 'prefix', 'version', 'owner', 'predecessors', 'kind'];
const memberKeys = [
  'network',
  'member',
  'sequence',
  'name',
  'zone',
  'store',
  'nodeAddresses',
  'dial',
];
const registerKeys = ['network', 'owner', 'certificate'];

/**
 * Validates an entry's shape: every field must be present, in bounds and canonical, and no unknown field may appear.
 */
export function checkEntry(value: unknown): Result<SignedEntry, Refusal<'malformed-entry'>> {
  const problem = entryProblem(value);
  if (problem === undefined) return ok(value as SignedEntry);
  return refuse(
    'malformed-entry',
    `${problem}; the entry was ignored, and its publisher is faulty or compromised`,
  );
}

function entryProblem(value: unknown): Problem {
  if (!isNonArrayObject(value)) return 'an entry is not a map';
  const hasCertificate = value.type === 'ownership' && Object.hasOwn(value, 'certificate');
  if (!hasExactKeys(value, entryKeys, hasCertificate ? 1 : 0)) {
    return 'an entry has missing or unknown fields';
  }
  if (!isStringMatching(value.writer, memberShape)) return 'the writer is not a member id';
  if (!(value.signature instanceof Uint8Array) || value.signature.length !== signatureLength) {
    return `a signature does not have ${signatureLength} bytes`;
  }
  if (value.type === 'member') return announcementProblem(value.body, value.writer);
  if (value.type === 'register') return registerProofProblem(value.body);
  if (value.type !== 'ownership') return membershipProblem(value.type, value.body);
  return (
    recordProblem(value.body) ??
    (hasCertificate ? certificateProblem(value.certificate) : undefined)
  );
}

function recordProblem(body: unknown): Problem {
  const addsPool = isNonArrayObject(body) && body.kind === 'pool';
  if (
    !isNonArrayObject(body) ||
    !hasExactKeys(body, addsPool ? [...recordKeys, 'adds'] : recordKeys, 0)
  ) {
    return 'the body of a record has missing or unknown fields';
  }
  if (!isStringMatching(body.network, networkShape)) return 'the network is not a network id';
  if (!isStringMatching(body.pool, poolShape)) return 'the pool is not the name of a pool';
  if (!isCount(body.version)) return `the version is not a whole number from 1 to 2^48`;
  if (!isStringMatching(body.owner, memberShape)) return 'the owner is not a member id';
  if (!isCanonicalPrefix(body.prefix)) return 'the prefix is not a canonical CIDR prefix';
  if (typeof body.kind !== 'string' || !Object.hasOwn(recordKinds, body.kind)) {
    return 'the record is of no known kind';
  }
  if (addsPool && !isStringMatching(body.adds, idShape))
    return 'the pool that it adds is not named by an id';
  return predecessorsProblem(body.predecessors, recordKinds[body.kind as RecordKind].root);
}

function predecessorsProblem(ids: unknown, root: boolean): Problem {
  if (!Array.isArray(ids)) return 'the predecessors are not a list';
  if (root !== (ids.length === 0)) {
    return root ? 'a root of lineage has predecessors' : 'a record has no predecessor';
  }
  if (ids.length > maxPredecessors) return `a record has over ${maxPredecessors} predecessors`;
  let last = '';
  for (const id of ids as readonly unknown[]) {
    if (!isStringMatching(id, idShape)) return 'a predecessor is not a record id';
    if (id <= last) return 'the predecessors are not sorted or repeat';
    last = id;
  }
  return undefined;
}

function certificateProblem(certificate: unknown): Problem {
  if (certificate instanceof Uint8Array && certificate.length <= maxCertificateBytes) {
    return undefined;
  }
  return `the certificate is not a string of at most ${maxCertificateBytes} bytes`;
}

function registerProofProblem(body: unknown): Problem {
  if (!isNonArrayObject(body) || !hasExactKeys(body, registerKeys, 0)) {
    return 'the body of a proof about a register has missing or unknown fields';
  }
  if (!isStringMatching(body.network, networkShape)) return 'the network is not a network id';
  if (!isStringMatching(body.owner, memberShape)) return 'the owner is not a member id';
  return certificateProblem(body.certificate);
}

function announcementProblem(body: unknown, writer: string): Problem {
  const hasPools = isNonArrayObject(body) && Object.hasOwn(body, 'inPools');
  const hasDurableSummary = isNonArrayObject(body) && Object.hasOwn(body, 'durable');
  const hasTunnelKey = isNonArrayObject(body) && Object.hasOwn(body, 'tunnelKey');
  const hasValue = isNonArrayObject(body) && Object.hasOwn(body, 'value');
  const optionalCount = [hasPools, hasDurableSummary, hasTunnelKey, hasValue].filter(
    Boolean,
  ).length;
  if (!isNonArrayObject(body) || !hasExactKeys(body, memberKeys, optionalCount)) {
    return 'the body of an announcement has missing or unknown fields';
  }
  if (!isStringMatching(body.network, networkShape)) return 'the network is not a network id';
  if (body.member !== writer) return 'the announcement was written by another member';
  if (!isCount(body.sequence)) return 'the sequence is not a whole number from 1 to 2^48';
  if (!isStringMatching(body.name, nameShape)) return 'the name of a member is not a host name';
  if (!isValidZone(body.zone)) return 'the zone of a member is not a short word';
  if (!isStringMatching(body.store, storeShape)) return 'the store of a member is not a store id';
  if (!isListOf(body.nodeAddresses, maxAnnounced, isCanonicalAddress)) {
    return `the node addresses are not a list of at most ${maxAnnounced} canonical addresses`;
  }
  if (!isListOf(body.dial, maxAnnounced, (text) => dialAddressShape.test(text))) {
    return `the addresses to dial are not a list of at most ${maxAnnounced} multiaddrs`;
  }
  if (hasPools && !isHostPrefixes(body.inPools)) {
    return `the addresses in pools are not at most ${maxHostPrefixes} prefixes, merged and sorted, of at most ${maxHostAddresses} addresses`;
  }
  if (hasTunnelKey && !isStringMatching(body.tunnelKey, tunnelKeyShape))
    return 'the tunnel key of a member is not 32 bytes in base64';
  if (hasValue && !isShortJson(body.value))
    return `the value of a member is not JSON of at most ${maxValueLength} characters`;
  return hasDurableSummary ? durableSummaryProblem(body.durable) : undefined;
}

/** True for a zone that a member may announce. The empty string stands for none. */
export function isValidZone(zone: unknown): boolean {
  return isStringMatching(zone, zoneShape);
}

function isShortJson(text: unknown): boolean {
  if (typeof text !== 'string' || text.length > maxValueLength) return false;
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function durableSummaryProblem(durable: unknown): Problem {
  const isValid =
    isNonArrayObject(durable) &&
    hasExactKeys(durable, ['count', 'serial'], Number(durable.isInheritable === true)) &&
    (durable.count === 0 || isCount(durable.count)) &&
    isCount(durable.serial);
  return isValid ? undefined : 'the durable addresses of a member are not a count and a serial';
}
