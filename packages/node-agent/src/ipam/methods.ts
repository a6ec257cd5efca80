/** The agent's methods for durable names. The feature that keeps the names of the other pools adds them to the agent. */
import type { DurableMethods, DurableUpdateMethods } from '../contract/durable.ts';
import type { DurableFileMethods } from '../contract/durableFiles.ts';
import type { MethodContext } from '../member/operations/guard.ts';
import type { ClusterQueries } from './files/importObstacles.ts';
import { durableFileMethods } from './files/methods.ts';
import { withDurableOnlyPools } from './names/durableRouting.ts';

/** Creates the methods. The name log serves the `durable=only` pools, and `perNode` serves the others. */
export function nameMethods(
  context: MethodContext,
  cluster: ClusterQueries,
  perNode: DurableMethods,
): DurableMethods & DurableUpdateMethods & DurableFileMethods {
  const methods = withDurableOnlyPools(context, perNode);
  return { ...methods, ...durableFileMethods(context, { ...cluster, ...methods }) };
}
