/** The agent's methods for durable names. */
import { ok, refuse } from '@hedgerow/core';
import type { DurableMethods, DurableUpdateMethods } from '../contract/durable.ts';
import type { DurableFileMethods } from '../contract/durableFiles.ts';
import type { MethodContext } from '../member/operations/guard.ts';
import type { ClusterQueries } from './files/importObstacles.ts';
import { durableFileMethods } from './files/methods.ts';
import { withDurableOnlyPools } from './names/durableRouting.ts';

/** Stands in on a member that keeps no names in its own register. */
const noPerNodeNames: DurableMethods = {
  allocateDurable: async ({ pools }) =>
    refuse('unknown-pool', `This agent does not serve pool ${pools.join(' or ')}.`),
  releaseDurable: async () => ok([]),
  listDurable: async () => ok([]),
  findDurable: async () => ok({ allocations: [], stale: false }),
};

/** Creates the methods. The name log serves the `durable=only` pools, and `perNode` serves the others. */
export function nameMethods(
  context: MethodContext,
  cluster: ClusterQueries,
  perNode: DurableMethods = noPerNodeNames,
): DurableMethods & DurableUpdateMethods & DurableFileMethods {
  const methods = withDurableOnlyPools(context, perNode);
  return { ...methods, ...durableFileMethods(context, { ...cluster, ...methods }) };
}
