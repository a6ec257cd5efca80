/**
 * Estates as register values: their digests, and the bytes that guardians and proposers sign.
 *
 * A cell's digest is the hash of a small summary, its head. A certificate can therefore omit the estate, and still
 * prove which records the votes cover, whether the estate is sealed, and who the next guardians are.
 */
import { encode } from 'cborg';
import { concat, sha256Hex, utf8 } from '../crypto/bytes.ts';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordId } from '../entries/types.ts';
import { applyChange } from '../estate/change.ts';
import type { Change } from '../estate/changes.ts';
import type { Estate, GuardianSet } from '../estate/types.ts';
import type { Cell, Digest, Rules, Statement } from './cell.ts';
import { estateBytes } from './estateBytes.ts';
import { merkleRoot } from './merkle.ts';
import { guardianKey } from './quorum.ts';
import type { Ballot } from './types.ts';

/** The largest encoded estate that guardians accept. It fits into a message of 1 MiB together with its proof. */
export const maxEstateBytes = 1_000_000;

const cellTag = 'hedgerow/cell/1';
const statementTag = utf8('hedgerow/register-signature/1\n');

/** The summary of a cell that a certificate contains. The cell's digest is computed from it. */
export interface Head {
  readonly version: number;
  readonly mark: string;
  /** Hash of the estate, 64 hex digits. */
  readonly estate: string;
  /** Merkle root over the ids of the records that the votes vouch for. */
  readonly records: string;
  readonly sealed: boolean;
  /** The guardians of the next epoch when this is a reconfiguration. */
  readonly next?: GuardianSet;
}

/**
 * Ids of the reclaim records in the outbox. Their previous owner did not sign them, so the guardians' votes prove them.
 */
export function vouchedRecords(estate: Estate): readonly RecordId[] {
  return reclaimIdCache.getOrInsertComputed(estate.outbox, (outbox) =>
    outbox
      .filter(({ record }) => record.body.kind === 'reclaim')
      .map(({ record }) => recordId(record.body)),
  );
}

/** Caches `vouchedRecords` by outbox. Reusing the same list lets `merklePath` build its tree only once. */
const reclaimIdCache = new WeakMap<Estate['outbox'], readonly RecordId[]>();

/** Cache of each estate's hashes and encoded length. Estates are immutable, and their digests are needed repeatedly. */
const summaryCache = new WeakMap<Estate, EstateSummary>();

interface EstateSummary {
  readonly hashes: Pick<Head, 'estate' | 'records'>;
  readonly length: number;
}

function summarizeEstate(value: Estate): EstateSummary {
  return summaryCache.getOrInsertComputed(value, () => {
    const bytes = estateBytes(value);
    const hashes = { estate: sha256Hex(bytes), records: merkleRoot(vouchedRecords(value)) };
    return { hashes, length: bytes.length };
  });
}

/** Summarizes a cell for its digest and its certificates. */
export function headOf({ version, mark, value, next }: Cell<Estate>): Head {
  const head = {
    version,
    mark,
    ...summarizeEstate(value).hashes,
    sealed: value.sealed === true,
  };
  return next === undefined ? head : { ...head, next };
}

/** The digest of a cell, from its head alone: 64 hex digits. */
export function digestOfHead(
  network: NetworkId,
  owner: MemberId,
  epoch: number,
  { version, mark, estate, records, sealed, next }: Head,
): Digest {
  const nextFields = next === undefined ? null : [next.epoch, next.members.map(guardianKey).sort()];
  return sha256Hex(
    encode([cellTag, network, owner, epoch, version, mark, estate, records, sealed, nextFields]),
  );
}

/** The bytes that a proposer or a guardian signs. */
export function statementBytes(network: NetworkId, statement: Statement): Uint8Array {
  const { kind, owner, epoch, ballot, digest, guardian, accepted, from } = statement;
  const guardianFields = guardian === undefined ? null : [guardian.member, guardian.store];
  const head = [kind, network, owner, epoch, ...ballotFields(ballot), digest, guardianFields];
  const earlierBallots = [accepted, from].flatMap((each) =>
    each === undefined ? [] : [ballotFields(each)],
  );
  return concat(statementTag, encode([...head, ...earlierBallots]));
}

function ballotFields({ counter, proposer, bootNonce }: Ballot): readonly (number | string)[] {
  return [counter, proposer, bootNonce];
}

/** The changes that guardians may propose for an owner that is silent or has departed. */
const guardianChangeKinds: readonly Change['kind'][] = [
  'reclaim',
  'seal',
  'acknowledged',
  'takeBack',
  'published',
];

/** The register rules for the estates of one cluster, signing as `signer`. */
export function estateRules(
  network: NetworkId,
  signer: Signer,
  verify: Verify,
): Rules<Estate, Change> {
  return {
    apply: (estate, change) => {
      const changed = applyChange(estate, change);
      return changed.ok ? changed.value : undefined;
    },
    isForGuardians: ({ kind }) => guardianChangeKinds.includes(kind),
    move: (estate, guardians) => ({ ...estate, guardians }),
    isTooLarge: (value) => summarizeEstate(value).length > maxEstateBytes,
    digest: (owner, epoch, cell) => digestOfHead(network, owner, epoch, headOf(cell)),
    sign: (statement) => signer.sign(statementBytes(network, statement)),
    verify: (member, statement, signature) =>
      verify(member, statementBytes(network, statement), signature),
  };
}
