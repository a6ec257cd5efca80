/** How a cluster comes into being, with its first member and the key of its authority. Nothing is left behind when it fails. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { checkOptions, type OptionKinds, ok, type Result } from '@hedgerow/core';
import { formatPrefix, parseCidr, subtract } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import { fencesAtBirth } from '@hedgerow/core/internal/fence';
import { checkGenesis, type Founder, soleFounder } from '@hedgerow/core/membership';
import { checkPools, ownable, type Pool, parsePoolSpec } from '@hedgerow/core/pool';
import { checkAbsolute } from '../../config/absolute.ts';
import {
  type AgentKey,
  createKey,
  loadAuthorityKey,
  signerOf,
  writeKey,
} from '../../keys/index.ts';
import { birthKey, checkUnused, prepareStateDirectory } from '../../store/index.ts';
import { type Born, beBorn } from './born.ts';

/** What `init` needs. */
export interface InitOptions {
  /** Absolute path. */
  readonly stateDir: string;
  /** Its name. */
  readonly cluster: string;
  /** Each as data, or as on the command line: `pods=10.9.0.0/16`. */
  readonly pools: readonly (Pool | string)[];
  /** Other members that own parts from the start; this member gets what they do not. Default: none. */
  readonly founders?: readonly Founder[];
  /**
   * File for the key of the authority, which says who is a member: written here, or read where one is there. Default:
   * `authority.key` in the state directory.
   */
  readonly authorityKey?: string;
  /** Opens that key, where one is there and closed. */
  readonly passphrase?: string;
  /** Other keys that are authorities from the start. Default: none. */
  readonly authorities?: readonly MemberId[];
  /** Another allocator still uses the pools: each starts with an open migration that fences all of it. Default: false. */
  readonly isMigrating?: boolean;
}

/** A cluster that was just made. */
export interface Founded extends Born {
  /** Where the key of its authority is. */
  readonly authorityKey: string;
}

/** Where `init` puts the key of the authority, and where commands look for it. */
export function authorityKeyPath(stateDir: string): string {
  return join(stateDir, 'authority.key');
}

const optionKinds: OptionKinds<InitOptions> = {
  stateDir: 'a text',
  cluster: 'a text',
  pools: 'a list',
  founders: 'a list?',
  authorityKey: 'a text?',
  passphrase: 'a text?',
  authorities: 'a list of texts?',
  isMigrating: 'true or false?',
};

/**
 * Makes a new cluster with this node as its first member. Changes nothing when it refuses. Codes: `bad-option`, `relative-path`,
 * `bad-pool`, `pools-overlap`, `genesis`, `state-used`, and others of the state directory and of keys.
 */
export function initCluster(options: InitOptions): Result<Founded> {
  const given = checkOptions(options, optionKinds);
  if (!given.ok) return given;
  const { stateDir, cluster, founders = [], authorities = [] } = options;
  const absolute = checkAbsolute('stateDir', stateDir);
  if (!absolute.ok) return absolute;
  const read = readPools(options.pools);
  if (!read.ok) return read;
  const pools = read.value;
  const unused = checkUnused(stateDir);
  if (!unused.ok) return unused;
  const key = birthKey(stateDir);
  if (!key.ok) return key;
  const { member } = key.value;
  const path = options.authorityKey ?? authorityKeyPath(stateDir);
  const former = loadAuthorityKey(path, options.passphrase);
  if (!former.ok && former.error.code !== 'key-missing') return former;
  const authority = former.ok ? former.value : createKey();
  const genesis = checkGenesis({
    cluster,
    nonce: randomBytes(16).toString('hex'),
    pools,
    founders: withFounder(founders, pools, member),
    authorities: [...new Set([authority.member, ...authorities])].sort(),
  });
  if (!genesis.ok) return genesis;
  const kept = former.ok ? ok(undefined) : keep(stateDir, path, authority);
  if (!kept.ok) return kept;
  const psk = new Uint8Array(randomBytes(32));
  const proof =
    options.isMigrating === true ? fencesAtBirth(signerOf(key.value), genesis.value) : [];
  const born = beBorn(stateDir, key.value, { genesis: genesis.value, psk, dial: [], proof });
  if (born.ok) return ok({ ...born.value, authorityKey: path });
  if (!former.ok) rmSync(path, { force: true });
  return born;
}

function readPools(pools: InitOptions['pools']): Result<readonly Pool[]> {
  const read: Pool[] = [];
  for (const pool of pools) {
    const parsed = typeof pool === 'string' ? parsePoolSpec(pool) : ok(pool);
    if (!parsed.ok) return parsed;
    read.push(parsed.value);
  }
  return checkPools(read);
}

/** Before the cluster is there: without its authority it could never take anybody out. */
function keep(stateDir: string, path: string, authority: AgentKey): Result<void> {
  const prepared = prepareStateDirectory(stateDir);
  return prepared.ok ? writeKey(path, authority) : prepared;
}

/** The founders, with `member` for all that none of them owns. Malformed lists are the genesis' to refuse. */
function withFounder(
  founders: readonly Founder[],
  pools: readonly Pool[],
  member: MemberId,
): readonly Founder[] {
  if (founders.length === 0) return [soleFounder({ pools }, member)];
  if (founders.some((founder) => !Array.isArray(founder?.prefixes))) return founders;
  const prefixes = pools.flatMap((pool) => {
    const { name } = pool;
    const given = founders
      .flatMap((founder) => founder.prefixes)
      .filter((part) => part.pool === name)
      .flatMap((part) => {
        const parsed = parseCidr(part.prefix);
        return parsed.ok ? [parsed.value] : [];
      });
    return ownable(pool)
      .flatMap((part) => subtract(part, given))
      .map((rest) => ({ pool: name, prefix: formatPrefix(rest) }));
  });
  const others = founders.filter((founder) => founder.member !== member);
  const own = founders.find((founder) => founder.member === member)?.prefixes ?? [];
  return [{ member, prefixes: [...own, ...prefixes] }, ...others];
}
