/** S22: the second pod of a migrating VM gets the address that the VM already has. */
import { currentMembers, isReachable } from '../../cluster/members/index.ts';
import { isClusterSticky } from '../../cluster/names/index.ts';
import type { VmLookup } from '../../cluster/state/index.ts';
import type { Checker, Limit, Machine } from '../contract/index.ts';
import { isVmPodName } from './handedOver.ts';

/** An upper bound on the duration of an ADD, in milliseconds. */
const maxAddDurationMs = 6_000;
/** How long a node that looks for a VM must wait for a connected member's answer, in milliseconds. */
const answerTimeoutMs = 1_000;

interface Pod {
  readonly node: Machine;
  readonly name: string;
  readonly pool: string;
  readonly address: number;
  readonly sinceMs: number;
}

/** The conditions under which a node asked its peers where a VM runs. */
interface LookupConditions {
  readonly node: Machine;
  readonly sinceMs: number;
  /** True if the cluster had at least three members throughout the search, and the node received no message. */
  isCutOff: boolean;
  /** Set at the end of the search: the members whose answer the node should have waited for. */
  expectedResponders?: readonly string[];
}

/**
 * Compares each new pod of a VM with its running ones. It excuses only the limits that the documentation of sticky
 * names states.
 */
export function vmKeepsAddress(): Checker {
  let pods: readonly Pod[] = [];
  const conditionsByLookup = new Map<VmLookup, LookupConditions>();
  /** Each address that each VM has had. */
  const formerAddresses = new Set<string>();
  return {
    invariant: 'S22',
    says: "the second pod of a VM has the guest's address",
    stepped(node, { type }) {
      const { nowMs } = node.cluster;
      for (const lookup of node.state?.names?.lookups?.values() ?? []) {
        const lookupConditions = conditionsByLookup.get(lookup) ?? {
          node,
          sinceMs: nowMs,
          isCutOff: true,
        };
        lookupConditions.isCutOff &&= type !== 'message' && lacksRequiredContact(node, lookup);
        if (lookup.report)
          lookupConditions.expectedResponders ??=
            nowMs - lookupConditions.sinceMs < answerTimeoutMs ? connectedMembers(node) : [];
        conditionsByLookup.set(lookup, lookupConditions);
      }
      return undefined;
    },
    claimed(node, address, name = '') {
      if (!isVmPodName(name)) return undefined;
      const { nowMs, space } = node.cluster;
      const pool = space.all.find((each) => each.name === space.poolOf(address >> 8));
      if (pool === undefined || !isClusterSticky(pool) || !node.run.seenNames) return undefined;
      const others = pods.filter((pod) => pod.name === name && pod.pool === pool.name);
      const isFormerAddress = formerAddresses.has(`${name} ${address}`);
      formerAddresses.add(`${name} ${address}`);
      pods = [...pods, { node, name, pool: pool.name, address, sinceMs: nowMs }];
      if (others.some((pod) => pod.address === address)) return undefined;
      const recentLookups = [...conditionsByLookup].filter(
        ([{ question }, search]) =>
          search.node === node &&
          nowMs - search.sinceMs < maxAddDurationMs &&
          question.vm.endsWith(`/${name}-`),
      );
      for (const pod of others) {
        const violation = `${name} got ${space.textOf(address)} on ${node.name}, but its guest on ${pod.node.name} has ${space.textOf(pod.address)}`;
        const limit = limitOfNode(node) ?? limitOfNode(pod.node);
        if (limit === undefined && !isMissedPodExcused(pod, recentLookups, isFormerAddress))
          return violation;
        node.cluster.excuse('S22', limit ?? 'a VM that the lookup cannot find', violation);
      }
      return undefined;
    },
    freed(node, address) {
      pods = pods.filter((pod) => pod.node !== node || pod.address !== address);
    },
  };
}

function lacksRequiredContact({ state, replica }: Machine, { sinceMs }: VmLookup): boolean {
  if (state === undefined || replica === undefined) return false;
  const hasContact = [...state.peers.values()].some(
    ({ lastHeardMs }) => lastHeardMs !== undefined && lastHeardMs >= sinceMs,
  );
  return !hasContact && currentMembers({ state, env: { replica } }).length > 2;
}

/**
 * The connected members that a node must ask where a VM runs. Empty in a large cluster, where it does not ask them all.
 */
function connectedMembers({ state, replica }: Machine): readonly string[] {
  if (state === undefined || replica === undefined || state.stayConnectedTo) return [];
  return currentMembers({ state, env: { replica } }).filter((each) => isReachable(state, each));
}

/** The limit under which a node need not know or tell where a VM runs, if any. */
function limitOfNode({ cluster, member, containers }: Machine): Limit | undefined {
  if (cluster.liars.has(member)) return 'a Byzantine member';
  if (cluster.nodesOf(member).length > 1) return 'a cloned node';
  return containers.isWiped ? 'a VM that the lookup cannot find' : undefined;
}

function isMissedPodExcused(
  { node, sinceMs }: Pod,
  searches: readonly (readonly [VmLookup, LookupConditions])[],
  isFormerAddress: boolean,
): boolean {
  const isConcurrent = node.cluster.nowMs - sinceMs < maxAddDurationMs;
  if (isConcurrent) return true;
  // Excuse the new pod if its node could not ask where the VM runs, for lack of an agent or a majority, but only if the
  // pod got an address that the VM has had before.
  if (searches.length === 0) return isFormerAddress;
  return searches.some(
    ([{ answers, report }, { isCutOff, expectedResponders = [] }]) =>
      !(report && answers.has(node.member)) &&
      !expectedResponders.includes(node.member) &&
      (isFormerAddress || !isCutOff),
  );
}
