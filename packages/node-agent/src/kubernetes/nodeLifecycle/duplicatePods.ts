/**
 * Finds pods on different Nodes that have one address of a pool. It asks no member, so it also sees nodes that are cut off
 * or belong to a second cluster. A pod's status lags, so a pair counts only if two consecutive lists show it.
 */
import { ok, type Result } from '@hedgerow/core';
import { contains, formatAddress, type Prefix, prefixOf } from '@hedgerow/core/address';
import type { Duplicate } from '../../contract/clusterView.ts';
import type { NodeAlarm, PoolStatus } from '../../contract/status.ts';
import { conflictsAmong, duplicateAlarm, maxDuplicates } from '../../member/wording/duplicates.ts';
import { type KubernetesClient, type PodAddress, type Pods, readPods } from '../client/index.ts';
import type { ManagerView } from './view.ts';

/** The pause between two lists, and the shorter one after a list that showed a pair. */
export const podListIntervalMs = 60_000;
const confirmDelayMs = 20_000;
/** Each address lengthens the pause by this much, which bounds the load on the API server of a large cluster. */
const pausePerAddressMs = 100;

type Pools = readonly Pick<PoolStatus, 'name' | 'prefix'>[];
/** Returns the name of the node that owns an address. */
type OwnerOf = (address: string) => Promise<string | undefined>;

/** The result of one list. */
export interface PodComparison {
  /** Each alarm, once for each of its two Nodes. */
  readonly alarms: readonly (readonly [node: string, alarm: NodeAlarm])[];
  readonly byNode: Pods['byNode'];
  /** The time until the next list. */
  readonly pauseMs: number;
}

/** Returns a function that lists and compares all pods. Codes: those of the client. */
export function createPodComparison(
  client: KubernetesClient,
  ownerOf: OwnerOf,
): (pools: Pools, view: Pick<ManagerView, 'nodes' | 'members'>) => Promise<Result<PodComparison>> {
  let suspected = new Set<string>();
  return async (pools, view) => {
    const pods = await readPods(client);
    if (!pods.ok) return pods;
    const running = nodesThatMayRun(view);
    const live = pods.value.addresses.filter(
      ({ node, isEnding, isStale }) => !isEnding && !isStale && running.has(node),
    );
    const pairs = await findDuplicatePairs(live, pools, ownerOf);
    const confirmed = pairs.filter((pair) => suspected.has(JSON.stringify(pair)));
    suspected = new Set(pairs.map((pair) => JSON.stringify(pair)));
    const alarms = confirmed.flatMap((pair) =>
      [pair.stop, pair.keep].map(({ node }) => [node, duplicateAlarm(pair)] as const),
    );
    const { addresses, byNode } = pods.value;
    const pauseMs =
      (pairs.length > 0 ? confirmDelayMs : podListIntervalMs) +
      pausePerAddressMs * addresses.length;
    return ok({ alarms, byNode, pauseMs });
  };
}

/**
 * Omits the Nodes that an operator has declared off, by a taint or by forgetting the member of a silent one. A DaemonSet's pods
 * show as running there for ever.
 */
function nodesThatMayRun({
  nodes,
  members,
}: Pick<ManagerView, 'nodes' | 'members'>): ReadonlySet<string> {
  const present = new Set(members.flatMap(({ name, isGone }) => (isGone ? [] : name)));
  const running = [...nodes].filter(
    ([name, { isOutOfService, isSilent }]) => !isOutOfService && (!isSilent || present.has(name)),
  );
  return new Set(running.map(([name]) => name));
}

async function findDuplicatePairs(
  pods: readonly PodAddress[],
  pools: Pools,
  ownerOf: OwnerOf,
): Promise<readonly Duplicate[]> {
  const pairs: Duplicate[] = [];
  for (const { name: pool, prefix } of pools) {
    for (const [address, sharingPods] of sharedAddresses(prefixOf(prefix), pods)) {
      const owner = await ownerOf(address);
      const holders = sharingPods.map(({ holder: name, node, since = '' }) => ({
        name,
        node,
        since,
        isOwner: node === owner,
        isDurable: false,
      }));
      const conflicts = conflictsAmong(holders).filter(({ keep, stop }) => keep.node !== stop.node);
      pairs.push(...conflicts.map((conflict) => ({ address, pool, ...conflict })));
      if (pairs.length >= maxDuplicates) return pairs;
    }
  }
  return pairs;
}

/** The addresses of a prefix that several pods have. */
function sharedAddresses(
  prefix: Prefix,
  pods: readonly PodAddress[],
): readonly (readonly [string, readonly PodAddress[]])[] {
  const byAddress = new Map<string, readonly PodAddress[]>();
  for (const pod of pods.filter(({ address }) => contains(prefix, address))) {
    const text = formatAddress(pod.address);
    byAddress.set(text, [...(byAddress.get(text) ?? []), pod]);
  }
  return [...byAddress].filter(([, sharingPods]) => sharingPods.length > 1);
}
