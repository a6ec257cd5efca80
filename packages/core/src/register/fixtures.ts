// Builds certificates for tests, with any voters and content, without running a register.
import { fakeSigner } from '../crypto/index.ts';
import type { MemberId, NetworkId, Signer } from '../crypto/types.ts';
import { signRegister } from '../entries/idsAndSignatures.ts';
import type { RecordId, SignedRegister } from '../entries/types.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import { type Certificate, encodeCertificate } from './certificate.ts';
import { digestOfHead, type Head, statementBytes } from './estateRules.ts';
import { merklePath, merkleRoot } from './merkle.ts';

/** The content of a test certificate. */
export interface CertificateSpec {
  readonly network: NetworkId;
  readonly owner: MemberId;
  /** The register's guardians in this epoch. */
  readonly set: GuardianSet;
  /** The guardians that vote. Default: the whole set. */
  readonly voters?: readonly Guardian[];
  readonly next?: GuardianSet;
  readonly sealed?: boolean;
  /** The record that the certificate proves. */
  readonly record?: RecordId;
  /** Returns a voter's signer. Default: a fake key. */
  readonly signerOf?: (member: MemberId) => Signer;
}

/** A set of members, each on the store `s<member>`. */
export function setOf(epoch: number, ...members: readonly MemberId[]): GuardianSet {
  return { epoch, members: members.map((member) => ({ member, store: `s${member}` })) };
}

/** The certificate with these votes. */
export function certificateOf(spec: CertificateSpec): Certificate {
  const { network, owner, set, voters = set.members, next, sealed = false, record } = spec;
  const { epoch } = set;
  const records = record === undefined ? [] : [record];
  const headFields = {
    version: epoch,
    mark: '',
    estate: '0'.repeat(64),
    records: merkleRoot(records),
    sealed,
  };
  const head: Head = next === undefined ? headFields : { ...headFields, next };
  const ballot = { counter: 1, proposer: owner, bootNonce: 'n' };
  const digest = digestOfHead(network, owner, epoch, head);
  const votes = voters.map((guardian) => {
    const statement = { kind: 'vote' as const, owner, epoch, ballot, digest, guardian };
    const signature = (spec.signerOf ?? fakeSigner)(guardian.member).sign(
      statementBytes(network, statement),
    );
    return { guardian, signature };
  });
  const certificate = { owner, epoch, ballot, head, votes };
  const path = record === undefined ? undefined : merklePath(records, record);
  return path === undefined ? certificate : { ...certificate, path };
}

/** A certificate as an entry of the replicated set. */
export function proofOf(
  network: NetworkId,
  certificate: Certificate,
  publisher: MemberId = 'publisher',
): SignedRegister {
  const { owner } = certificate;
  const body = { network, owner, certificate: encodeCertificate(certificate) };
  return signRegister(fakeSigner(publisher), body);
}
