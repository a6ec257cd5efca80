/** Finds the Nodes on which Hedgerow is installed as the pod network, but whose runtime does not use it. It does no I/O. */
import { contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import type { PoolStatus } from '../../contract/status.ts';
import type { NodePods, Nodes } from '../kubernetes/index.ts';
import type { AdvisedCommands, Finding } from './conditions.ts';

/** A pod that has had no sandbox for this long is stuck. */
const sandboxTimeoutMs = 120_000;
const unusedNetworkRemedy =
  "Turn off any other pod network, and set paths.cniConf and paths.cniBin to the runtime's directories";

/** Returns the findings by Node. The newest pod decides, because older ones keep the addresses of an earlier network. */
export function unusedNetworkFindings(
  pods: ReadonlyMap<string, NodePods>,
  nodes: Nodes,
  pools: readonly Pick<PoolStatus, 'prefix'>[],
  nowMs: number,
  { describePod }: Pick<AdvisedCommands, 'describePod'>,
): ReadonlyMap<string, Finding> {
  const prefixes = pools.map(({ prefix }) => prefixOf(prefix));
  const findingOf = (name: string, { newest, waiting = [] }: NodePods): Finding | undefined => {
    if (nodes.get(name)?.lacksNetwork) {
      const message = `it finds no pod network. On a new node, this can last a minute. Otherwise: ${unusedNetworkRemedy}`;
      return { code: 'network-unused', message };
    }
    if (newest !== undefined && !prefixes.some((prefix) => contains(prefix, newest.address))) {
      const message = `the newest pod, ${newest.holder}, has the address ${formatAddress(newest.address)} of no pool. If it is older than Hedgerow, delete it. Otherwise: ${unusedNetworkRemedy}`;
      return { code: 'network-unused', message };
    }
    const stuck = waiting.find(
      ({ since }) => since > (newest?.since ?? '') && nowMs - Date.parse(since) >= sandboxTimeoutMs,
    );
    if (stuck === undefined) return undefined;
    const message = `A pod waits for its sandbox, and no newer one has started here. Run \`${describePod(stuck.holder)}\`.`;
    return { code: 'pods-waiting', message, isDoubt: true };
  };
  return new Map(
    [...pods].flatMap(([name, nodePods]) => {
      const finding = nodePods.isPodNetwork ? findingOf(name, nodePods) : undefined;
      return finding === undefined ? [] : [[name, finding] as const];
    }),
  );
}
