/** The migrations of pools, read from the parts of a running agent. Changes nothing. */

import {
  covers,
  formatAddress,
  formatPrefix,
  type Prefix,
  sizeNumber,
} from '@hedgerow/core/address';
import { migrationState } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import {
  clipToPool,
  type Fence,
  hasConfirmedFence,
  isFenceInForce,
  stageOf,
} from '@hedgerow/core/internal/fence';
import { isRangeGateway } from '@hedgerow/core/internal/ranges';
import { hostOf } from '../containers/feature.ts';
import type { MigratingMember, MigrationReport } from '../contract/migrations.ts';
import { announcedAddressesInPool } from '../member/machine/poolAddresses.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { namedMember } from '../member/status/peers.ts';

type Dependencies = Pick<Parts, 'env' | 'features' | 'shell'>;

/** See `Agent.migrations`. */
export function migrationReports(parts: Dependencies): readonly MigrationReport[] {
  return [...parts.shell.state.fences.keys()].flatMap((pool) => migrationReport(parts, pool) ?? []);
}

/** The migrations that still fence addresses, as a field of the status. */
export function migrationsInForce(parts: Dependencies): {
  migrations?: readonly MigrationReport[];
} {
  const migrations = [...parts.shell.state.fences].flatMap(([pool, fence]) =>
    isFenceInForce(fence) ? (migrationReport(parts, pool) ?? []) : [],
  );
  return migrations.length === 0 ? {} : { migrations };
}

/** Reports a pool's latest migration. Returns undefined if the pool has had none. */
export function migrationReport(
  { env, features, shell }: Dependencies,
  pool: string,
): MigrationReport | undefined {
  const { fence, prefix, members, hasDeparted } = migrationState(shell.state, env, pool);
  if (fence === undefined || fence.state === 'none') return undefined;
  // Ignore an unknown pool unless an operator or this node fenced it, because any member can invent a pool name.
  if (prefix === undefined && fence.ordered.length === 0) return undefined;
  const inPool = (all: readonly Prefix[]): readonly Prefix[] =>
    prefix === undefined ? all : clipToPool(prefix, all);
  const fenced = inPool(fence.fenced);
  const size = fenced.reduce((sum, each) => sum + sizeNumber(each), 0);
  return {
    pool,
    state: fence.state,
    generation: fence.generation,
    range: inPool(fence.range).map(formatPrefix),
    fenced: fenced.map(formatPrefix),
    fencedAddresses: Math.min(size, Number.MAX_SAFE_INTEGER),
    members: [...new Set([...members(), ...fence.held.keys()])].map((member) => ({
      ...namedMember(env, member),
      isGone: hasDeparted(member),
      ...progressOf(fence, member),
      ...(prefix && heldByHostField({ env, features, shell }, pool, fence, member)),
    })),
  };
}

function heldByHostField(
  { env, features, shell }: Dependencies,
  poolName: string,
  fence: Fence,
  member: MemberId,
): Pick<MigratingMember, 'heldByHost'> {
  const pool = env.replica.pools.current.get(poolName);
  const [held = [], body] = [fence.held.get(member), env.replica.members.get(member)];
  if (held.length === 0) return {};
  const announced = body && pool ? announcedAddressesInPool(pool, body) : [];
  const ownNetwork =
    member === shell.state.member ? hostOf({ features })?.findings.currentNetwork() : undefined;
  const ownHostAddresses = new Set(ownNetwork?.addresses.map(formatAddress));
  const heldHostAddresses = held.filter(
    (each) =>
      ownHostAddresses.has(formatAddress(each)) ||
      (pool !== undefined && isRangeGateway(pool, each)) ||
      announced.some((hostPrefix) => covers(hostPrefix, each)),
  );
  return heldHostAddresses.length === 0 ? {} : { heldByHost: heldHostAddresses.map(formatAddress) };
}

function progressOf(
  fence: Fence,
  member: MemberId,
): Pick<MigratingMember, 'stage' | 'isConfirmed' | 'own' | 'held'> {
  const statement = fence.statements.get(member);
  const isCurrent = fence.state === 'open' && statement?.generation === fence.generation;
  return {
    stage: stageOf(fence, member),
    isConfirmed: !isFenceInForce(fence) || hasConfirmedFence(fence, member),
    own: isCurrent ? statement.own.map(formatPrefix) : [],
    held: (fence.held.get(member) ?? []).map(formatAddress),
  };
}
