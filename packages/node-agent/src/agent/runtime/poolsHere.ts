/** Pools as containers of this host may use them. */
import { type Address, bitsOf, mergePrefixes, type Prefix, prefixOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { MemberBody } from '@hedgerow/core/entries';
import type { Holding } from '@hedgerow/core/estate';
import { type FencedPool, withFence } from '@hedgerow/core/internal/fence';
import { poolInZone } from '@hedgerow/core/internal/zones';
import type { Pool } from '@hedgerow/core/pool';
import { toldIn } from '../../host/machine/poolAddresses.ts';
import { withNewest } from '../../host/routes/index.ts';
import { single } from '../../support/addresses.ts';
import { type HostFindings, heldInForce, isMigrating } from './findings.ts';
import { maxHeldBack, withoutHosts } from './heldBack.ts';
import type { Parts, PoolFiles } from './parts.ts';

type Known = Pick<Parts, 'pools' | 'env'> & Pick<HostFindings, 'near'>;

/** Writes nothing before the first call. */
export function createPoolFiles(parts: () => Parts): PoolFiles {
  let [isComplete, isFencePublished] = [false, true];
  /** What the reducer was last told, by pool. */
  const withheld = new Map<string, string>();
  /**
   * Tells the reducer which addresses plugins may not allocate, so that it does not count them as free. In `exclude`,
   * they come after the pool's own exclusions and before the fence.
   */
  function tellWithheld({ name, exclude = [], fenced = 0 }: FencedPool): void {
    const { env, shell, findings } = parts();
    const own = env.replica.pools.current.get(name)?.exclude?.length ?? 0;
    const prefixes = exclude.slice(own, exclude.length - fenced);
    const held = heldInForce(env, findings.held)
      .filter(({ pool }) => pool === name)
      .map(({ address, text }) => `${text}/${bitsOf(address.family)}`);
    const told = [...prefixes, ...held].join();
    if (told === (withheld.get(name) ?? '')) return;
    withheld.set(name, told);
    shell.dispatch({ type: 'withheld', pool: name, prefixes, held });
  }
  function write(): boolean {
    const { env, pools, shell, findings, runDirectory, options } = parts();
    const [near, foreign, held] = [findings.near, findings.foreign, findings.held];
    const { holdings } = shell.state.register.value.estate;
    const published = poolsHere({ env, pools, near, foreign, held }, holdings, options.zone);
    const isUnfenced = published.every(({ fenced }) => fenced === undefined);
    const allHostsFit = published.every(({ exclude = [] }) => exclude.length < maxHeldBack);
    isComplete = held.length === 0 && isUnfenced && allHostsFit;
    const isWritten = runDirectory.setPools(published);
    isFencePublished = isWritten || isUnfenced;
    for (const pool of published) tellWithheld(pool);
    return isWritten;
  }
  return { write, isComplete: () => isComplete, isFencePublished: () => isFencePublished };
}

/** The current pools, excluding fenced and held addresses and those of known hosts, routers and foreign machines. */
export function poolsHere(
  known: Known & Partial<HostFindings>,
  holdings: readonly Pick<Holding, 'prefix' | 'use'>[],
  zone: string = '',
): readonly FencedPool[] {
  const { env } = known;
  const blocks = holdings
    .filter(({ use }) => use === 'committed')
    .map(({ prefix }) => prefixOf(prefix));
  const fences = env.replica.fences?.of(env.signer.member);
  const foreign = (known.foreign?.machines ?? [])
    .filter(({ pool, address }) => !isMigrating(env, pool, address))
    .map(({ address }) => address);
  const held = heldInForce(env, known.held ?? []).map(({ address }) => single(address));
  return withoutKnownHosts(known, blocks, foreign).map((pool) => {
    // Held addresses fit into the pool's file in the same way as the fence, but no import may claim them.
    const { fenced: _, ...withHeld } = withFence(
      poolInZone(pool, zone),
      mergePrefixes(held),
      blocks,
    );
    return withFence(withHeld, fences?.get(pool.name)?.fenced ?? [], blocks);
  });
}

/** These pools without the addresses of hosts and routers. */
export function withoutHostsHere(
  { env, findings }: Parts,
  pools: readonly Pool[],
  blocks: readonly Prefix[] = [],
): readonly Pool[] {
  return withoutKnownHosts({ env, pools, near: findings.near }, blocks, []);
}

/**
 * Excludes the addresses of hosts, routers and foreign machines. Departed members count, because their hosts may still
 * be on the LAN. The announcements of revoked members are not trusted.
 */
function withoutKnownHosts(
  { pools, near, env }: Known,
  blocks: readonly Prefix[],
  foreign: readonly Address[],
): readonly Pool[] {
  const { admissions } = env.replica;
  const believed = hostsInPools({ pools, env }).filter(([member]) => admissions.isAdmitted(member));
  return withoutHosts(pools, withNewest(near), new Map(believed), blocks, foreign);
}

// The members whose hosts have addresses inside a pool. Most clusters have none, and the agent asks once a minute.

type Hosts = readonly (readonly [MemberId, MemberBody])[];

/** The last result for each replica, and what it was computed from. */
const last = new WeakMap<object, { readonly from: string; readonly hosts: Hosts }>();

/** Includes departed and revoked members until they are retired. Walks all members only after an announcement, a pool's prefix or the checkpoint has changed. */
export function hostsInPools({ pools, env: { replica } }: Pick<Parts, 'pools' | 'env'>): Hosts {
  const { members, memberChanges, checkpoint } = replica;
  const from = [checkpoint?.id, memberChanges, ...pools.map(({ prefix }) => prefix)].join(' ');
  const known = last.get(replica);
  if (memberChanges !== undefined && known?.from === from) return known.hosts;
  const hosts = [...members].filter(([, body]) =>
    pools.some((pool) => toldIn(pool, body).length > 0),
  );
  last.set(replica, { from, hosts });
  return hosts;
}
