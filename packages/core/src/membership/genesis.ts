/**
 * Encodes and validates the genesis. Its hash is the cluster id, so two members with the same cluster id agree on the
 * first pools, founders and authorities, byte for byte.
 */
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { bitsOf, covers, formatPrefix, overlaps, parseCidr, prefixOf } from '../address/index.ts';
import type { Cidr } from '../address/types.ts';
import { sha256Hex } from '../crypto/index.ts';
import type { MemberId, NetworkId } from '../crypto/types.ts';
import { maxAuthorities } from '../entries/clusterShape.ts';
import { recordId } from '../entries/idsAndSignatures.ts';
import type { RecordBody } from '../entries/types.ts';
import type { Holding } from '../estate/types.ts';
import { issueText } from '../issueText.ts';
import { checkPools } from '../pool/pool.ts';
import { ownable } from '../pool/properties.ts';
import { propertySchemas } from '../pool/table.ts';
import type { Pool, PropertyName } from '../pool/types.ts';
import { ok, type Result, refuse } from '../result.ts';
import type { Founder, Genesis } from './types.ts';

const genesisFormatTag = 'hedgerow/genesis/1';

/** Maximum size of an encoded genesis, which is sent whole to each joining node. */
const maxGenesisBytes: number = 256 * 1024;

const member: z.ZodType<MemberId> = z
  .string()
  .regex(
    /^[1-9A-HJ-NP-Za-km-z]{40,64}$/,
    'must be a peer id, as printed by "hedgerow key" or "hedgerow authority create"',
  );
const cidr: z.ZodType<Cidr> = z.string().max(49);
const genesisShape: z.ZodType<Genesis> = z.strictObject({
  cluster: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/, 'must be 1 to 63 of a-z, 0-9 and "-"'),
  nonce: z.string().regex(/^[0-9a-f]{32}$/, 'must be 32 hex digits'),
  pools: z
    .array(
      z.strictObject({
        name: z.string().max(63),
        prefix: cidr,
        blockLength: z.int().min(1).max(128),
        subnet: z.enum(['pool', 'block']),
        durable: z.literal('only').exactOptional(),
        // Give absent pool properties no default, so that a genesis which predates them keeps its bytes and its cluster
        // id.
        ...propertySchemas<Pick<Pool, PropertyName>>(({ schema }) => schema.exactOptional()),
      }),
    )
    .min(1)
    .max(256),
  founders: z
    .array(
      z.strictObject({
        member,
        prefixes: z.array(z.strictObject({ pool: z.string().max(63), prefix: cidr })).max(1024),
      }),
    )
    .min(1)
    .max(256),
  authorities: z.array(member).min(1).max(maxAuthorities),
});

/** Canonical bytes of a genesis: CBOR with sorted keys. */
export function encodeGenesis(genesis: Genesis): Uint8Array {
  return encode([genesisFormatTag, genesis]);
}

/** The cluster id: `sha256:<hex>` over the canonical bytes of the genesis. */
export function networkIdOf(genesis: Genesis): NetworkId {
  return `sha256:${sha256Hex(encodeGenesis(genesis))}`;
}

/**
 * Decodes and validates a genesis. Other key orders pass too, so get the cluster id from `networkIdOf`, not from
 * `bytes`.
 */
export function decodeGenesis(bytes: Uint8Array): Result<Genesis> {
  if (bytes.length > maxGenesisBytes) {
    return refuse('genesis', `the genesis has ${bytes.length} bytes, more than ${maxGenesisBytes}`);
  }
  let plain: unknown;
  try {
    plain = decode(bytes, { strict: true, rejectDuplicateMapKeys: true });
  } catch (error) {
    return refuse('genesis', `the genesis is not CBOR: ${(error as Error).message}`);
  }
  if (!Array.isArray(plain) || plain.length !== 2 || plain[0] !== genesisFormatTag) {
    return refuse('genesis', 'these bytes are not the genesis of a cluster of this version');
  }
  return checkGenesis(plain[1]);
}

/**
 * Validates a genesis: its shape, its pools, and that the founders' prefixes are disjoint whole blocks of those pools.
 */
export function checkGenesis(plain: unknown): Result<Genesis> {
  const parsed = genesisShape.safeParse(plain, { error: issueText });
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    return refuse('genesis', `\`${issue?.path.join('.') || 'genesis'}\` ${issue?.message}`);
  }
  const genesis = parsed.data;
  const pools = checkPools(genesis.pools);
  if (!pools.ok) return pools;
  const founders = checkFounders(genesis);
  return founders.ok ? ok(genesis) : founders;
}

function checkFounders(genesis: Genesis): Result<true> {
  const foundersPrefixes: { pool: string; prefix: Cidr }[] = [];
  for (const founder of genesis.founders) {
    for (const part of founder.prefixes) {
      const pool = genesis.pools.find((each) => each.name === part.pool);
      if (pool === undefined) return refuse('genesis', `no pool is named ${part.pool}`);
      const prefix = parseCidr(part.prefix);
      if (!prefix.ok) return prefix;
      if (!covers(prefixOf(pool.prefix), prefix.value) || prefix.value.length > pool.blockLength) {
        return refuse(
          'genesis',
          `${part.prefix} of founder ${founder.member} is not made of whole blocks of pool ${pool.name} (${pool.prefix}, blocks of /${pool.blockLength})`,
        );
      }
      const other = foundersPrefixes.find((each) => overlaps(prefixOf(each.prefix), prefix.value));
      if (other !== undefined) {
        return refuse(
          'genesis',
          `${part.prefix} and ${other.prefix} overlap: each address must have one owner`,
        );
      }
      foundersPrefixes.push(part);
    }
  }
  return ok(true);
}

/** The root records that a genesis implies. They have version 1, no predecessors and no signature. */
export function genesisRecords(genesis: Genesis): readonly RecordBody[] {
  const network = networkIdOf(genesis);
  return genesis.founders.flatMap((founder) =>
    founder.prefixes.map(({ pool, prefix }) => ({
      network,
      pool,
      prefix,
      version: 1,
      owner: founder.member,
      predecessors: [],
      kind: 'genesis' as const,
    })),
  );
}

/** The holdings that the genesis assigns to a member. Empty unless it is a founder. */
export function genesisHoldings(genesis: Genesis, member: MemberId): readonly Holding[] {
  return genesisRecords(genesis)
    .filter((body) => body.owner === member)
    .map(({ pool, prefix, version, ...rest }) => ({
      pool,
      prefix,
      version,
      record: recordId({ pool, prefix, version, ...rest }),
      use: 'reserve' as const,
    }));
}

/**
 * The keystone: the first address of the founders' first prefix, or undefined if they have none. Only its owner adds
 * pools. It has one owner at a time, and passes to an heir like any address, so additions are serialized.
 */
export function keystoneOf({
  founders,
}: Pick<Genesis, 'founders'>): Founder['prefixes'][number] | undefined {
  const [first] = founders.flatMap(({ prefixes }) => prefixes);
  if (first === undefined) return undefined;
  const { family, value } = prefixOf(first.prefix);
  return { pool: first.pool, prefix: formatPrefix({ family, value, length: bitsOf(family) }) };
}

/** A founder that owns every pool, which is the usual case. */
export function soleFounder(genesis: Pick<Genesis, 'pools'>, member: MemberId): Founder {
  const prefixes = genesis.pools.flatMap((pool) =>
    ownable(pool).map((prefix) => ({ pool: pool.name, prefix: formatPrefix(prefix) })),
  );
  return { member, prefixes };
}
