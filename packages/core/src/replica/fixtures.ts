// A small cluster for tests of replicas, with valid, void and conflicting records.
import { fakeSigner, fakeVerify, type Signer } from '../crypto/index.ts';
import type { NetworkId } from '../crypto/types.ts';
import {
  type RecordBody,
  recordId,
  type SignedEntry,
  type SignedRecord,
  signAdmission,
  signMember,
  signRecord,
  signRevocation,
} from '../entries/index.ts';
import type { MemberBody } from '../entries/types.ts';
import type { GuardianSet } from '../estate/index.ts';
import { certificateOf, proofOf, setOf } from '../register/fixtures.ts';
import { encodeCertificate } from '../register/index.ts';
import { createLedger, type Ledger } from './ledger.ts';

/** The cluster id of all fixtures. */
export const network: NetworkId = `sha256:${'7e'.repeat(32)}`;

/** The founder, which owns all of 10.0.0.0/8 from the start. */
const founder: Signer = fakeSigner('founder');

const root: RecordBody = {
  network,
  pool: 'default',
  prefix: '10.0.0.0/8',
  version: 1,
  owner: founder.member,
  predecessors: [],
  kind: 'genesis',
};

/** The authority that admits members in the fixtures. It is not a member itself. */
export const authority: Signer = fakeSigner('authority');

/** The members that may publish without a proof of admission. */
const publishers = [
  'a',
  'b',
  'c',
  'd',
  'x',
  'node-0',
  'node-1',
  'node-2',
  'node-3',
  'full',
  'empty',
];

/** A ledger of the fixtures' genesis. */
export function freshLedger(): Ledger {
  const founders = [founder.member, ...publishers].map((member) => ({ member }));
  const trust = { nonce: '', pools: [], founders, authorities: [authority.member] };
  return createLedger({
    network,
    roots: [root],
    verify: fakeVerify,
    trust,
  });
}

/** A grant of the founder's `10.x.y.0/24`, a different one for each `n` below 65,536. */
export function grant(
  n: number,
  owner: string = `member-${n % 5}`,
  writer: Signer = founder,
): SignedEntry {
  return signRecord(writer, {
    network,
    pool: 'default',
    prefix: `10.${n >> 8}.${n & 255}.0/24`,
    version: 2,
    owner,
    predecessors: [recordId(root)],
    kind: 'grant',
  });
}

/** A member's signed announcement. */
export function announcement(member: string, sequence: number, name: string = member): SignedEntry {
  const body: MemberBody = {
    network,
    member,
    sequence,
    name,
    zone: '',
    store: 'store',
    nodeAddresses: ['192.0.2.1', '2001:db8::1'],
    dial: ['/ip4/192.0.2.1/tcp/4001'],
  };
  return signMember(fakeSigner(member), body);
}

/** The silent member whose space the fixtures reclaim. */
const silentMember = 'silent';

/** The guardian sets of the member `silentMember`, by epoch. The second epoch has two conflicting sets. */
const setsByEpoch = [
  [setOf(1, silentMember)],
  [setOf(2, 'a', 'b', silentMember), setOf(2, 'c', 'd', silentMember)],
  [setOf(3, 'a', 'b', 'c', 'd')],
];

/** A proof about the register of `silentMember`: the reconfigurations of two epochs, one twice, and a seal. */
export function proof(n: number, publisher: string = 'publisher'): SignedEntry {
  const [set, next] = [
    [setsByEpoch[0]?.[0], setsByEpoch[1]?.[0]],
    [setsByEpoch[1]?.[0], setsByEpoch[2]?.[0]],
    [setsByEpoch[0]?.[0], setsByEpoch[1]?.[1]],
    [setsByEpoch[2]?.[0], undefined],
  ][n % 4] as [GuardianSet, GuardianSet | undefined];
  const spec = { network, owner: silentMember, set, ...(next ? { next } : { sealed: true }) };
  return proofOf(network, certificateOf(spec), publisher);
}

/**
 * The record by which the guardians of `silentMember` reclaim `grant(n, 'silent')` for an heir. For some `n`, it precedes the
 * proof of those guardians.
 */
export function reclaim(n: number, heir: string = 'heir'): SignedEntry {
  const { body } = grant(n, silentMember) as SignedRecord;
  const record = signRecord(fakeSigner(heir), {
    ...body,
    version: 3,
    owner: heir,
    predecessors: [recordId(body)],
    kind: 'reclaim',
  });
  const all = setsByEpoch.flat();
  const set = all[n % all.length] as GuardianSet;
  const spec = { network, owner: silentMember, set, record: recordId(record.body) };
  return { ...record, certificate: encodeCertificate(certificateOf(spec)) };
}

/**
 * One of three membership entries, selected by `n`: the founder admits a sponsor, the sponsor admits a member, or the
 * authority revokes the sponsor.
 */
export function membership(n: number): SignedEntry {
  const body = { network, member: `member-${n % 5}`, sequence: 1 + (n >> 4) };
  const admission = { ...body, role: 'sponsor', salt: '5a'.repeat(16) } as const;
  if (n % 3 === 0) return signAdmission(founder, admission);
  if (n % 3 === 1) return signAdmission(fakeSigner(`member-${(n + 2) % 5}`), admission);
  return signRevocation(authority, body);
}

/** Entries of every sort, deterministic by `n`: grants, void and disputed ones, proofs, announcements, admissions. */
export function sample(n: number): SignedEntry {
  const entry = samples.get(n) ?? freshSample(n);
  samples.set(n, entry);
  return entry;
}

/** Caches the sample entries, because repeated signing would dominate the time of tests. */
const samples = new Map<number, SignedEntry>();

function freshSample(n: number): SignedEntry {
  if (n % 11 === 10) return membership((n - 10) / 11);
  if (n % 9 === 2) return proof((n - 2) / 9);
  if (n % 9 === 4) return grant(n, silentMember);
  if (n % 9 === 8) return reclaim(n - 4);
  if (n % 7 === 3) {
    const turn = (n - 3) / 7;
    return announcement(`member-${turn % 2}`, 1 + ((turn >> 1) % 2), `host-${turn}`);
  }
  if (n % 7 === 5) return grant(n, 'thief', fakeSigner('thief'));
  if (n % 7 === 6) return grant(n - 1, 'other-heir');
  return grant(n);
}
