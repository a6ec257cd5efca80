/** A small cluster for unit tests, and builders of its entries. One founder owns one pool of 1,024 blocks. */
import type { Cidr } from '../../address/types.ts';
import { fakeSigner } from '../../crypto/index.ts';
import type { MemberId, NetworkId } from '../../crypto/types.ts';
import { recordId, signMember, signRecord, signRegister } from '../../entries/idsAndSignatures.ts';
import { signAddition, signGiveUp } from '../../entries/index.ts';
import type {
  MemberBody,
  RecordBody,
  SignedAddition,
  SignedMember,
  SignedRecord,
  SignedRegister,
} from '../../entries/types.ts';
import type { GuardianSet, Holding } from '../../estate/index.ts';
import { genesisRecords, networkIdOf } from '../../membership/genesis.ts';
import type { Genesis } from '../../membership/types.ts';
import type { Pool } from '../../pool/types.ts';
import { certificateOf, proofOf, setOf } from '../../register/fixtures.ts';
import {
  consented,
  encodeOverride,
  type Override,
  signConsent,
  signOverride,
  signStuck,
} from '../../register/index.ts';

/** The test cluster's only pool. */
export const pool: Pool = {
  name: 'default',
  prefix: '10.0.0.0/16',
  blockLength: 26,
  subnet: 'pool',
};

/** The member that initially owns the whole pool. */
export const founder: MemberId = 'a';

/**
 * Further initial members, which no test has to admit. The member `elsewhere` publishes the entries that tests inject.
 */
const others: readonly MemberId[] = [
  ...'bcdefghijklmnopqrstuvwxyz',
  'elsewhere',
  'new',
  ...Array.from({ length: 600 }, (_, index) => `m${index}`),
];

/** The test cluster's genesis. */
export const genesis: Genesis = {
  cluster: 'test',
  nonce: '0'.repeat(32),
  pools: [pool],
  founders: [
    { member: founder, prefixes: [{ pool: pool.name, prefix: pool.prefix }] },
    ...others.map((member) => ({ member, prefixes: [] })),
  ],
  authorities: [founder],
};

/** The test cluster's id. */
export const network: NetworkId = networkIdOf(genesis);

/** The root record, which gives the founder the whole pool. */
export const root: RecordBody = genesisRecords(genesis)[0] as RecordBody;

/** Builds a record in which the owner of `predecessor` grants `prefix` to `owner`. */
export function grantRecord(
  prefix: Cidr,
  owner: MemberId,
  predecessor: RecordBody = root,
): SignedRecord {
  return signRecord(fakeSigner(predecessor.owner), {
    network,
    pool: pool.name,
    prefix,
    version: predecessor.version + 1,
    owner,
    predecessors: [recordId(predecessor)],
    kind: 'grant',
  });
}

/** Builds a request to add a pool, signed by the authority unless the test names another signer. */
export function poolRequest(
  name: string,
  prefix: Cidr,
  sequence: number = 1,
  writer: MemberId = founder,
): SignedAddition {
  const newPool = { name, prefix, blockLength: 26, subnet: 'pool' } as const;
  return signAddition(fakeSigner(writer), { network, sequence, pool: newPool });
}

/** Returns the holding that a grant gives its recipient. */
export function grantedHolding({ body }: Pick<SignedRecord, 'body'>): Holding {
  const { prefix, version } = body;
  return { pool: pool.name, prefix, version, record: recordId(body), use: 'reserve' };
}

/** Builds the members' announcements. Each store id is `s` followed by the member id. */
export function announcements(...members: readonly MemberId[]): readonly SignedMember[] {
  return members.map((member) => {
    const fields = { name: member, zone: '', store: `s${member}`, nodeAddresses: [], dial: [] };
    const body: MemberBody = { network, member, sequence: 1, ...fields };
    return signMember(fakeSigner(member), body);
  });
}

/** Builds the proof of the seal of a register that its owner stored alone. */
export function sealProof(member: MemberId): SignedRegister {
  return proofOf(
    network,
    certificateOf({ network, owner: member, set: setOf(1, member), sealed: true }),
  );
}

/** The proof that a member's register went from its own store to these guardians. */
export function guardiansProof(member: MemberId, next: GuardianSet): SignedRegister {
  return proofOf(network, certificateOf({ network, owner: member, set: setOf(1, member), next }));
}

/** Builds the proof that a member was force-forgotten on the founder's order, with no space for its heir. */
export function forceForgetProof(member: MemberId, heir: MemberId): SignedRegister {
  const order = signGiveUp(network, fakeSigner(founder), { member, heir });
  return overrideEntry(signOverride(network, fakeSigner(heir), order, { epoch: 1, records: [] }));
}

/**
 * Builds the proof that a member becomes its own only guardian after this epoch, because its guardian `lost` was
 * force-forgotten.
 */
export function restoreProof(
  member: MemberId,
  epoch: number,
  lost: MemberId,
  store: string = `s${member}`,
): SignedRegister {
  const order = signGiveUp(network, fakeSigner(founder), { member: lost, heir: member });
  const signer = fakeSigner(member);
  const stuck = signStuck(network, signer, { epoch, store });
  return overrideEntry(consented(stuck, signConsent(network, signer, stuck), order));
}

function overrideEntry(override: Override): SignedRegister {
  const { owner, heir } = override;
  return signRegister(fakeSigner(heir), {
    network,
    owner,
    certificate: encodeOverride(override),
  });
}
