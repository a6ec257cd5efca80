/** Creates a cluster, with its first member and its authority key. A failure leaves nothing behind. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result } from '@hedgerow/core';
import { formatPrefix, parseCidr, subtract } from '@hedgerow/core/address';
import type { MemberId, NetworkId } from '@hedgerow/core/internal/crypto';
import { initialFences } from '@hedgerow/core/internal/fence';
import { checkGenesis, type Founder, soleFounder } from '@hedgerow/core/internal/membership';
import {
  checkPools,
  ownable,
  type Pool,
  parseNewPools,
  refuseDurableOnlyMigration,
  withOwnedExclusions,
} from '@hedgerow/core/internal/pool';
import { checkAbsolute } from '../../support/absolute.ts';
import { removeDurably } from '../../support/disk.ts';
import {
  checkStrictOptions,
  type OptionSchemas,
  optional,
  required,
} from '../../support/options.ts';
import {
  type AgentKey,
  createKey,
  loadAuthorityKey,
  signerOf,
  writeKey,
} from '../identity/keys/index.ts';
import {
  authorityKeyPath,
  checkStateDirUnused,
  keyForNewMember,
  moveState,
  prepareStateDirectory,
} from '../store/index.ts';
import { type Born, createMember, readExistingMember } from './createMember.ts';

/** Options of `initCluster`. */
export interface InitOptions {
  /** The absolute path of the state directory. */
  readonly stateDir: string;
  /** The name of the cluster. */
  readonly cluster: string;
  /** Each pool as an object, or in command-line syntax: `pods=10.9.0.0/16`. */
  readonly pools: readonly (Pool | string)[];
  /** Other members that own space from the start. This member owns the remainder. Default: none. */
  readonly founders?: readonly Founder[];
  /**
   * The key file of the authority, which controls membership. An existing file is read; otherwise it is created. Default:
   * `authority.key` in the state directory.
   */
  readonly authorityKey?: string;
  /** The passphrase for `authorityKey`, if that file exists and is encrypted. */
  readonly passphrase?: string;
  /** Other keys that are authorities from the start. Default: none. */
  readonly authorities?: readonly MemberId[];
  /** Another allocator still uses the pools: each starts with an open migration that fences all of it. Default: false. */
  readonly isMigrating?: boolean;
}

/** A newly created cluster. */
export interface Founded extends Born {
  /** The path of the authority's key file. */
  readonly authorityKey: string;
}

const optionSchemas: OptionSchemas<InitOptions> = {
  stateDir: required.string,
  cluster: required.string,
  pools: required.list,
  founders: optional.list,
  authorityKey: optional.string,
  passphrase: optional.string,
  authorities: optional.strings,
  isMigrating: optional.boolean,
};

/**
 * Creates a cluster with this node as its first member. A refusal changes nothing. Codes: `bad-option`, `relative-path`, `bad-pool`,
 * `pools-overlap`, `genesis`, `state-used`, and other codes for the state directory and keys.
 */
export function initCluster(options: InitOptions): Result<Founded> {
  return initWithKey(options);
}

/** Like `initCluster`. With `authorityKey`, no key file is read or written. @internal */
export function initWithKey(options: InitOptions, authorityKey?: AgentKey): Result<Founded> {
  const checked = checkStrictOptions(options, optionSchemas);
  if (!checked.ok) return checked;
  const { stateDir, cluster, founders = [], authorities = [] } = options;
  const pathCheck = checkAbsolute('stateDir', stateDir);
  if (!pathCheck.ok) return pathCheck;
  const parsed = readPools(options.pools);
  if (!parsed.ok) return parsed;
  const pools = parsed.value;
  if (options.isMigrating && pools.some((pool) => pool.durable))
    return refuseDurableOnlyMigration();
  const stateDirCheck = checkStateDirUnused(stateDir);
  if (!stateDirCheck.ok) return stateDirCheck;
  const key = keyForNewMember(stateDir);
  if (!key.ok) return key;
  const { member } = key.value;
  const path = options.authorityKey ?? authorityKeyPath(stateDir);
  const existingKey =
    authorityKey === undefined ? loadAuthorityKey(path, options.passphrase) : ok(authorityKey);
  if (!existingKey.ok && existingKey.error.code !== 'key-missing') return existingKey;
  const authority = existingKey.ok ? existingKey.value : createKey();
  const genesis = checkGenesis({
    cluster,
    nonce: randomBytes(16).toString('hex'),
    pools,
    founders: withFounder(founders, pools.map(withOwnedExclusions), member),
    authorities: [...new Set([authority.member, ...authorities])].sort(),
  });
  if (!genesis.ok) return genesis;
  const keySaved = existingKey.ok ? ok(undefined) : saveAuthorityKey(stateDir, path, authority);
  if (!keySaved.ok) return keySaved;
  const psk = new Uint8Array(randomBytes(32));
  const proof =
    options.isMigrating === true ? initialFences(signerOf(key.value), genesis.value) : [];
  const created = createMember(stateDir, key.value, {
    genesis: genesis.value,
    psk,
    dial: [],
    proof,
  });
  if (created.ok) return ok({ ...created.value, authorityKey: path });
  if (!existingKey.ok) removeDurably(path);
  return created;
}

function readPools(pools: InitOptions['pools']): Result<readonly Pool[]> {
  const parsed = parseNewPools(pools);
  return parsed.ok ? checkPools(parsed.value) : parsed;
}

/** Writes the authority key. Do this before creating the cluster, which could never revoke a member without it. */
function saveAuthorityKey(stateDir: string, path: string, authority: AgentKey): Result<void> {
  const prepared = prepareStateDirectory(stateDir);
  return prepared.ok ? writeKey(path, authority) : prepared;
}

/** Adds `member` as the founder that owns all remaining space. Malformed lists are left to `checkGenesis`. */
function withFounder(
  founders: readonly Founder[],
  pools: readonly Pool[],
  member: MemberId,
): readonly Founder[] {
  if (founders.length === 0) return [soleFounder({ pools }, member)];
  if (founders.some((founder) => !Array.isArray(founder?.prefixes))) return founders;
  const prefixes = pools.flatMap((pool) => {
    const { name } = pool;
    const assignedPrefixes = founders
      .flatMap((founder) => founder.prefixes)
      .filter((part) => part.pool === name)
      .flatMap((part) => {
        const parsed = parseCidr(part.prefix);
        return parsed.ok ? [parsed.value] : [];
      });
    return ownable(pool)
      .flatMap((part) => subtract(part, assignedPrefixes))
      .map((rest) => ({ pool: name, prefix: formatPrefix(rest) }));
  });
  const others = founders.filter((founder) => founder.member !== member);
  const own = founders.find((founder) => founder.member === member)?.prefixes ?? [];
  return [{ member, prefixes: [...own, ...prefixes] }, ...others];
}

// Several machines may found a cluster at once, and each may be killed at any moment. Each keeps its cluster inactive in a
// subfolder of the state directory until it knows that the other machines receive its token.

/** The subfolder that holds a cluster which is founded but not active yet. */
export function stagedClusterPath(stateDir: string): string {
  return join(stateDir, 'founding');
}

/** Founds an inactive cluster in `stagedClusterPath`, replacing any earlier attempt. Codes: those of `initCluster`. */
export function initStagedCluster(options: InitOptions): Result<Founded> {
  const { stateDir } = options;
  const prepared = prepareStateDirectory(stateDir);
  if (!prepared.ok) return prepared;
  const unused = checkStateDirUnused(stateDir);
  if (!unused.ok) return unused;
  const stagingDir = stagedClusterPath(stateDir);
  removeDurably(stagingDir, { recursive: true });
  return initCluster({ ...options, stateDir: stagingDir });
}

/**
 * Call it with the id of the cluster that all machines join. If that is the inactive cluster founded here, activates it
 * and returns its first member. Otherwise deletes the inactive cluster and returns undefined.
 */
export function resolveStagedCluster(
  stateDir: string,
  network: NetworkId,
): Result<Born | undefined> {
  const stagingDir = stagedClusterPath(stateDir);
  if (!existsSync(stagingDir)) return ok(undefined);
  const founded = readExistingMember(stagingDir);
  // Another process may have the inactive state open. Delete nothing, because it may be the chosen cluster.
  if (!founded.ok) return founded;
  const isChosenCluster = founded.value?.network === network;
  const moved = isChosenCluster ? moveState(stagingDir, stateDir) : ok(undefined);
  const activeMember = readExistingMember(stateDir);
  if (!moved.ok && !(activeMember.ok && activeMember.value !== undefined)) return moved;
  removeDurably(stagingDir, { recursive: true });
  return isChosenCluster ? activeMember : ok(undefined);
}
