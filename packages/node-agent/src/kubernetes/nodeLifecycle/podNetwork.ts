/** Finds the Nodes on which Hedgerow is installed as the pod network, but whose runtime does not use it. */
import { contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import type { PoolStatus } from '../../contract/status.ts';
import { type KubernetesClient, type NodePods, type Nodes, readPods } from '../client/index.ts';
import type { AdvisedCommands, Finding } from './conditions.ts';

/** A pod that has had no sandbox for this long is stuck. */
const sandboxTimeoutMs = 120_000;
const unusedNetworkRemedy =
  "Turn off any other pod network, and set paths.cniConf and paths.cniBin to the runtime's directories";

/** The most Nodes whose pods one check lists again. The others follow in later checks. */
const maxRelistedNodes = 20;

type Pools = readonly Pick<PoolStatus, 'prefix'>[];

/**
 * Returns a function that gives the findings by Node. The last list of all pods can be many minutes old, so it only names the
 * suspects, whose pods are listed again.
 */
export function createRuntimeCheck(
  client: KubernetesClient,
  commands: Pick<AdvisedCommands, 'describePod'>,
): (
  all: ReadonlyMap<string, NodePods>,
  nodes: Nodes,
  pools: Pools,
) => Promise<ReadonlyMap<string, Finding>> {
  let pods = new Map<string, NodePods>();
  return async (all, nodes, pools) => {
    const listedAtMs = (name: string): number => pods.get(name)?.listedAtMs ?? 0;
    const relisted = [...pods].filter(
      ([name, each]) => each.listedAtMs > (all.get(name)?.listedAtMs ?? Infinity),
    );
    pods = new Map([...all, ...relisted]);
    const asIfNew = [...pods].map(
      ([name, each]) => [name, { ...each, listedAtMs: Date.now() }] as const,
    );
    const suspects = [...unusedNetworkFindings(new Map(asIfNew), nodes, pools, commands).keys()];
    for (const name of suspects
      .sort((a, b) => listedAtMs(a) - listedAtMs(b))
      .slice(0, maxRelistedNodes)) {
      const listed = await readPods(client, name);
      if (!listed.ok) break;
      pods.set(name, listed.value.byNode.get(name) ?? { listedAtMs: Date.now() });
    }
    return unusedNetworkFindings(pods, nodes, pools, commands);
  };
}

/** The findings at the time of each list. The newest pod decides, because older ones keep the addresses of an earlier network. */
function unusedNetworkFindings(
  pods: ReadonlyMap<string, NodePods>,
  nodes: Nodes,
  pools: Pools,
  { describePod }: Pick<AdvisedCommands, 'describePod'>,
): ReadonlyMap<string, Finding> {
  const prefixes = pools.map(({ prefix }) => prefixOf(prefix));
  const findingOf = (
    name: string,
    { newest, waiting = [], listedAtMs }: NodePods,
  ): Finding | undefined => {
    if (nodes.get(name)?.lacksNetwork) {
      const message = `it finds no pod network. ${unusedNetworkRemedy}`;
      return { code: 'network-unused', message };
    }
    if (newest !== undefined && !prefixes.some((prefix) => contains(prefix, newest.address))) {
      const message = `the newest pod, ${newest.holder}, has the address ${formatAddress(newest.address)} of no pool. If it is older than Hedgerow, delete it. Otherwise: ${unusedNetworkRemedy}`;
      return { code: 'network-unused', message };
    }
    const stuck = waiting.find(
      ({ since }) =>
        since > (newest?.since ?? '') && listedAtMs - Date.parse(since) >= sandboxTimeoutMs,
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
