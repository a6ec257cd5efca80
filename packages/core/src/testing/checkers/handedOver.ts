/** S19: an address is live twice only in two pods of one VM, while it is earmarked for the second pod's node. */
import type { Estate } from '../../estate/types.ts';
import type { Checker, Machine, World } from '../contract/index.ts';
import { hasNoQuorum, recordExcuse, wasGivenUp } from '../truth/index.ts';

/**
 * True for the sticky name of a VM's pod. `safeHandover` checks a VM's second pod, which the general checkers of live
 * addresses skip.
 */
export function isVmPodName(name: string | undefined): boolean {
  return name?.startsWith('virt-launcher-') === true;
}

/**
 * True for a VM's second pod. The VM has the address already, so the pool's restrictions on new allocations do not
 * apply.
 */
export function isSecondPodOfVm(
  { state, cluster }: Machine,
  address: number,
  name?: string,
): boolean {
  if (!isVmPodName(name)) return false;
  const block = cluster.space.prefixOf(address >> 8);
  const blocks = [...(state?.blocks.values() ?? [])];
  return blocks.some(({ prefix, phase }) => prefix === block && phase === 'borrowed');
}

interface Pod {
  readonly node: Machine;
  readonly address: number;
}

/**
 * Checks after every step that the address of each VM's pod is in an open block of its node, or is being handed over to
 * that node. `liveOnce` detects any other container that gets the address.
 */
export function safeHandover(): Checker {
  let pods: readonly Pod[] = [];
  const checkPods = (): string | undefined => pods.map(checkPodProtected).find(Boolean);
  return {
    invariant: 'S19',
    says: 'an address is live twice only in two pods of one VM, during a handover',
    claimed(node, address, name) {
      if (!isVmPodName(name)) return undefined;
      pods = [...pods, { node, address }];
      const { cluster } = node;
      const podsWithAddress = pods.filter((pod) => pod.address === address);
      const isTooMany =
        podsWithAddress.length > 2 &&
        podsWithAddress.filter((pod) => !excusesForgottenOrCloned(pod.node)).length > 2;
      return isTooMany ? `${cluster.space.textOf(address)} is in three pods` : checkPods();
    },
    freed(node, address) {
      pods = pods.filter((pod) => pod.node !== node || pod.address !== address);
    },
    stepped: (_, { type }) => (type.endsWith('ersisted') ? checkPods() : undefined),
    settled(cluster) {
      for (const node of cluster.nodes) {
        const problem = checkHandoversEnded(node, pods);
        // Exempt a node without a quorum, because ending a handover needs a register write.
        if (problem !== undefined && !hasNoQuorum(cluster, node.member)) return problem;
      }
      return undefined;
    },
  };
}

function excusesForgottenOrCloned({ cluster, member }: Machine): boolean {
  if (wasGivenUp(cluster, member)) return recordExcuse(cluster, 'a forgotten node', 'S19');
  return cluster.nodesOf(member).length > 1 && recordExcuse(cluster, 'a cloned node', 'S19');
}

function checkPodProtected({ node, address }: Pod): string | undefined {
  const { cluster, member, name } = node;
  const block = cluster.space.prefixOf(address >> 8);
  const protectsAddress = ({ member: owner, holdings, outbox }: Estate): boolean =>
    holdings.some(
      ({ prefix, use, promisedTo }) =>
        prefix === block &&
        (promisedTo?.member === member || (owner === member && use === 'committed')),
    ) ||
    outbox.some(
      ({ to, counter, record, promisedTo }) =>
        record.body.prefix === block &&
        promisedTo?.member === member &&
        !isGrantAccepted(cluster, owner, to, counter),
    );
  if (cluster.registers.all().some(protectsAddress) || excusesForgottenOrCloned(node))
    return undefined;
  return `a VM on ${name} has ${block}, which is neither committed there nor promised to it`;
}

function isGrantAccepted(cluster: World, from: string, to: string, counter: number): boolean {
  if (!cluster.registers.of(to).some((estate) => (estate.in[from] ?? 0) >= counter)) return false;
  // A Byzantine donor may have used the counter for another grant, so its earmark counts until it leaves the outbox.
  return !(cluster.liars.has(from) && recordExcuse(cluster, 'a Byzantine member', 'S19'));
}

/**
 * Reports a handover that should have ended. At the end of a run, its block may stay closed only while its target has
 * the pod or cannot answer.
 */
function checkHandoversEnded(
  { state, cluster, name, isLeaving }: Machine,
  pods: readonly Pod[],
): string | undefined {
  if (state === undefined || !state.booted || state.quarantined || isLeaving) return undefined;
  const { holdings } = state.register.value.estate;
  for (const { prefix, promisedTo } of holdings) {
    const [target] = cluster.nodesOf(promisedTo?.member ?? '');
    if (target?.state?.booted !== true || target.state.quarantined || target.name === name)
      continue;
    const isUsed = pods.some(
      ({ node, address }) => node === target && cluster.space.prefixOf(address >> 8) === prefix,
    );
    if (!isUsed) return `${name} still promises ${prefix} to ${target.name}, which has no such pod`;
  }
  for (const { prefix, phase, used } of state.blocks.values()) {
    const holding = holdings.find((each) => each.prefix === prefix);
    const isStuck =
      phase === 'borrowed'
        ? used === 0 || holding?.use === 'committed'
        : phase === 'lent' && !holding?.promisedTo;
    if (isStuck) return `${prefix} is still ${phase} on ${name}`;
  }
  return undefined;
}
