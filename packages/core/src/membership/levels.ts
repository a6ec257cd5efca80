/**
 * Feature levels: which signed entries each member's agent understands, and which level the cluster needs.
 *
 * An agent rejects every update with a field that it does not know, and so stops following the set. Agents therefore
 * publish such a field only once all members have announced a level that includes it, and sponsors then admit no agent
 * below that level.
 *
 * An announcement of a level travels in an envelope (`entries/envelope.ts`), which agents of level 0 relay unread. It
 * never goes stale, because an agent's state database does not open in a release below the level that it has announced.
 */
import { encode } from 'cborg';
import * as z from 'zod';
import type { MemberId, NetworkId, Signer, Verify } from '../crypto/types.ts';
import { readEnvelope, signEnvelope } from '../entries/envelope.ts';
import type { SignedEntry, SignedRegister } from '../entries/types.ts';
import { hasLargeBlocks } from '../pool/pool.ts';
import { poolProperties } from '../pool/table.ts';
import type { Pool, Properties, PropertyName } from '../pool/types.ts';
import { isPinStatement } from './pins.ts';

/**
 * The level that this build announces from its start. It adds values and updates of the names in `durable=only` pools,
 * isolated pools, and pinned blocks. What levels 1 to 4 added counts as level 0, because every agent that can connect reads it.
 */
export const featureLevel = 5;

/**
 * The feature level needed to read a tunnel key in an announcement. An agent announces it only once a member uses the
 * encrypted tunnel, so that it can return to 0.4.0 until then.
 */
export const encryptionLevel = 6;

/**
 * The feature level needed to read a pool with large ranges, or a value in an announcement. An agent announces it only
 * once a member needs it, so that it can return to 0.6.0 until then.
 */
export const rangesLevel = 7;

/**
 * The feature level that a host needs to serve and route large ranges. Agents of level 7 read such a pool, but their
 * hosts ignore it. An agent announces it only once a host has or adds one, so that it can return to 0.7.0 until then.
 */
export const largeHostRangesLevel = 8;

/** The highest feature level that this build reads. */
export const highestLevel = 8;

/** The feature level needed to read the values and revisions in the name log. */
export const nameValueLevel = 5;

/** The feature level that an agent needs to keep the pinned blocks of other members unused. */
export const pinLevel = 5;

/**
 * The feature level needed for each field that is fixed when a pool is added. The levels of the other fields are in the
 * table of pool properties.
 */
const fixedFieldLevels: Readonly<Record<Exclude<keyof Pool, PropertyName>, number>> = {
  name: 0,
  prefix: 0,
  blockLength: 0,
  subnet: 0,
  durable: 0,
  ownsExcluded: 0,
  grownFrom: 0,
};

const fieldLevels: ReadonlyMap<string, number> = new Map([
  ...Object.entries(fixedFieldLevels),
  ...poolProperties.map(({ field, level }) => [field, level] as const),
]);

/**
 * The lowest level that can read a pool, or a change of its properties. An unknown field needs a level above this
 * build's.
 */
export function levelOfPool(pool: Pool | Properties): number {
  const levels = Object.keys(pool).map((field) => fieldLevels.get(field) ?? highestLevel + 1);
  const isLarge = 'prefix' in pool && hasLargeBlocks(pool);
  return Math.max(isLarge ? rangesLevel : 0, ...levels);
}

/** The lowest level that can read an entry. */
export function levelOfEntry(entry: SignedEntry): number {
  if (entry.type === 'properties') return levelOfPool(entry.body.properties);
  if (entry.type === 'member' && entry.body.value !== undefined) return rangesLevel;
  if (entry.type === 'member' && entry.body.tunnelKey !== undefined) return encryptionLevel;
  if (entry.type === 'register') return isPinStatement(entry) ? pinLevel : 0;
  return entry.type === 'addition' ? levelOfPool(entry.body.pool) : 0;
}

const levelEnvelopeOwner = 'feature-level';

const fieldsShape = z.tuple([z.int().min(1)]);

function signingBytes(network: NetworkId, level: number): Uint8Array {
  return encode(['hedgerow/feature-level/1', network, level]);
}

/** Signs the announcement of the signer's feature level, as an entry of the replicated set. */
export function signLevel(signer: Signer, network: NetworkId, level: number): SignedRegister {
  return signEnvelope(
    signer,
    { network, owner: levelEnvelopeOwner },
    [level],
    signingBytes(network, level),
  );
}

/** True for an entry that carries a level, valid or not. */
export function isLevelEntry({ body }: SignedRegister): boolean {
  return body.owner === levelEnvelopeOwner;
}

/** Returns the member whose feature level this entry announces, without verifying the signature. */
export function memberOfLevelEntry({ body }: SignedRegister): MemberId | undefined {
  return readEnvelope(body.certificate, fieldsShape)?.member;
}

/** Tracks each member's announced feature level, and the level needed to read the replicated set. */
export class FeatureLevels {
  readonly #verify: Verify;
  /** Pending signature checks, run on a member's first lookup. This saves one verification per member at startup. */
  readonly #pendingChecks = new Map<MemberId, (() => number)[]>();
  readonly #verifiedLevels = new Map<MemberId, number>();
  #neededLevel: number;

  /** `pools` are those of the genesis. */
  constructor(pools: readonly Pool[], verify: Verify) {
    this.#verify = verify;
    this.#neededLevel = Math.max(0, ...pools.map(levelOfPool));
  }

  /** The feature level that an agent needs to read the genesis and the whole replicated set. It never decreases. */
  get needed(): number {
    return this.#neededLevel;
  }

  /** The highest level that a member has announced; 0 if none. */
  of(member: MemberId): number {
    for (const check of this.#pendingChecks.get(member) ?? [])
      this.#verifiedLevels.set(member, Math.max(this.#verifiedLevels.get(member) ?? 0, check()));
    this.#pendingChecks.delete(member);
    return this.#verifiedLevels.get(member) ?? 0;
  }

  /** Updates the feature levels from any entry of the set. Ignores a level announcement that is malformed or forged. */
  add(entry: SignedEntry): void {
    this.#neededLevel = Math.max(this.#neededLevel, levelOfEntry(entry));
    if (entry.type !== 'register' || !isLevelEntry(entry)) return;
    const { network, certificate } = entry.body;
    const envelope = readEnvelope(certificate, fieldsShape);
    if (envelope === undefined) return;
    const { member, signature } = envelope;
    const [level] = envelope.fields;
    const checks = this.#pendingChecks.get(member) ?? [];
    checks.push(() => (this.#verify(member, signingBytes(network, level), signature) ? level : 0));
    this.#pendingChecks.set(member, checks);
  }
}
