/** Reports the drain order that this node follows. Changes nothing. */

import { isDraining } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { DrainedMember, DrainReport } from '../../contract/drains.ts';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { namedMember } from './peers.ts';

type Dependencies = Pick<Parts, 'env' | 'shell'>;

/** The status field `drains`. It omits members that are listed as draining while no member stays, because none drains then. */
export function drainStatus(parts: Dependencies): Pick<Status, 'drains'> {
  const { draining: listed, deleted } = drainReport(parts);
  const draining = listed.filter(({ member }) => isDraining(parts.shell.state, member));
  return draining.length + deleted.length > 0 ? { drains: { draining, deleted } } : {};
}

/** What each member that the order names still guards and owns. */
export function drainReport(parts: Dependencies): DrainReport {
  const { drains } = parts.shell.state;
  const all = [...(drains?.listed ?? [])].map((member) => progressOf(parts, member));
  return {
    draining: all.filter(({ member }) => !drains?.deleted.has(member)),
    deleted: all.filter(({ member }) => drains?.deleted.has(member)),
  };
}

function progressOf({ env, shell }: Dependencies, member: MemberId): DrainedMember {
  const { view, pools, registers, members } = env.replica;
  const owned = pools.current
    .keys()
    .reduce((sum, pool) => sum + (view.shares(pool).get(member) ?? 0n), 0n);
  return {
    ...namedMember(env, member),
    isConnected: member === shell.state.member || shell.state.peers.get(member)?.connected === true,
    ...(shell.state.drains?.cordoned.has(member) && { isCordoned: true }),
    guards: registers.keptBy({ member, store: members.get(member)?.store ?? '' }),
    owned: Math.min(Number(owned), Number.MAX_SAFE_INTEGER),
  };
}
