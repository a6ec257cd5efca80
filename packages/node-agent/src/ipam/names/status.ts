/** What `status` says about the names of `durable=only` pools. */
import { type Alarm, guardiansOf, type Waiting } from '@hedgerow/core/internal/cluster';
import { alarm, waiting } from '@hedgerow/core/internal/diagnostics';
import type { NameLogStatus } from '@hedgerow/core/internal/nameLog';
import type { Status } from '../../contract/status.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { durablePools } from '../../member/runtime/poolKinds.ts';
import { isAllocatingState } from '../../member/status/allocating.ts';
import { type IpamState, sharedNamesOf } from '../state.ts';
import { containerPools } from './containerPools.ts';

type Dependencies = Pick<Parts, 'blocks' | 'env' | 'features' | 'shell'>;

/** Returns the node's state for `status`, from the reducer's phase and the condition of the name log. */
export function stateWithNameLog(
  parts: Dependencies,
  phase: Status['state'],
): Pick<Status, 'state' | 'sharedNames'> {
  const status = sharedNamesOf(parts).status();
  if (status === undefined) return { state: phase };
  const { state, leader, voters, hasJoined } = status;
  const { table, isHandingOver } = sharedNamesOf(parts);
  const pools = durablePools(parts).map(({ name, prefix }) => ({
    name,
    prefix,
    names: table.count(name),
  }));
  const sharedNames = { state, ...(leader && { leader }), voters, pools };
  // Let the name log affect the node's state only if the node serves no containers, which do not depend on that log.
  if (containerPools(parts).length > 0) return { state: phase, sharedNames };
  const nodePhase = phase === 'joining' && servesWithoutGuardians(parts, status) ? 'ready' : phase;
  if (!isAllocatingState(nodePhase)) return { state: nodePhase, sharedNames };
  if (isHandingOver) return { state: 'leaving', sharedNames };
  return { state: hasJoined ? nodePhase : 'joining', sharedNames };
}

/** True if the names have a quorum although this node's register has none. Two of five members can be most of its guardians. */
function servesWithoutGuardians({ shell }: Dependencies, log: NameLogStatus): boolean {
  const { reachable, quorum } = guardiansOf(shell.state);
  return reachable < quorum && log.state === 'serving' && log.unconfirmedBy.length === 0;
}

/** Returns the reasons why this replica of the name log does not serve all calls, or delays a `leave`. */
export function waitingForNames(parts: Dependencies): readonly Waiting[] {
  const { shell } = parts;
  const sharedNames = sharedNamesOf(parts);
  const status = sharedNames.status();
  // Report nothing on a quarantined or departed node. It takes no part in the name log, so advice to start other
  // members would not help.
  if (status === undefined || shell.state.isInDoubt || shell.state.hasLeft) return [];
  const { storageProblem: detail, isHandingOver } = sharedNames;
  const all: Waiting[] = [];
  if (detail !== undefined) all.push(waiting('names', 'storage', { detail }));
  if (status.state !== 'serving')
    all.push(waiting('names', status.state, { members: status.missing }));
  if (status.isUnverified) all.push(waiting('names', 'unverified', {}));
  if (isHandingOver) all.push(waiting('names', 'leaving', {}));
  return all;
}

/** Returns the alarms of this node's replica of the name log. */
export function alarmsForNames({ sharedNames, archived }: IpamState): readonly Alarm[] {
  const { rivals = [], discarded, invalidEntry } = sharedNames.status() ?? {};
  const all: Alarm[] = [];
  if (rivals.length > 0) all.push(alarm('names-forked', 'unsettled', { members: rivals }));
  if (discarded !== undefined) all.push(alarm('names-forked', 'discarded', { count: discarded }));
  const count = archived?.names.length;
  if (count) all.push(alarm('names-forked', 'archived', { count }));
  if (invalidEntry) all.push(alarm('names-invalid', 'refused', invalidEntry));
  return all;
}
