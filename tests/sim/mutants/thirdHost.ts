// Situations in which a third host joins while one of two is off, and in which a node cannot accept space.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { checkAfterAdvice, kill } from './deadEnds.ts';
import { dropInputs, estateOf, grantBlock, setupFailed } from './grantHelpers.ts';
import { cutLink, minute, nodeAt, type Simulator, tuning, wait } from './helpers.ts';

interface Hosts {
  readonly cluster: Cluster;
  readonly survivor: SimNode;
  readonly off: SimNode;
  readonly third: SimNode;
}

function startPair({ Cluster, allCheckers }: Simulator): Cluster {
  const cluster = new Cluster(11, 2, { checkers: allCheckers, tuning });
  wait(cluster, minute);
  return cluster;
}

function powerOff(node: SimNode): void {
  node.crash('reboot', true);
  node.containers.reboot();
}

function join(cluster: Cluster): SimNode {
  const node = cluster.addNode();
  node.start();
  wait(cluster, 20_000);
  return node;
}

/** Each node must start one more container. */
function checkContainersStart(cluster: Cluster, nodes: readonly SimNode[]): string | undefined {
  const before = nodes.map(({ containers }) => containers.running.length);
  for (const { containers } of nodes) containers.add();
  wait(cluster, 5_000);
  const failed = nodes.find(({ containers }, index) => containers.running.length === before[index]);
  return cluster.violation?.message ?? (failed && `${failed.name} starts no container`);
}

/** The recipient must accept one more block. Its first grant proves nothing, because that can arrive before it knows three members. */
function checkGrantAccepted(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
): string | undefined {
  const { counter } = grantBlock(cluster, donor, recipient);
  const isAccepted = estateOf(recipient).in[donor.member] === counter;
  return isAccepted ? undefined : `${recipient.name} accepts no more space`;
}

function checkHasGuardians(nodes: readonly SimNode[]): string | undefined {
  const alone = nodes.find((node) => estateOf(node).guardians.members.length < 3);
  return alone && `${alone.name} has no guardians`;
}

/** Plays `next` once the third host runs a container. `offIndex` selects the host that is off. */
function afterJoin(next: (hosts: Hosts, sim: Simulator) => string | undefined, offIndex = 1) {
  return (sim: Simulator): string | undefined => {
    const cluster = startPair(sim);
    const [off, survivor] = [nodeAt(cluster, offIndex), nodeAt(cluster, 1 - offIndex)];
    powerOff(off);
    wait(cluster, 10_000);
    const third = join(cluster);
    const problem =
      checkGrantAccepted(cluster, survivor, third) ??
      checkContainersStart(cluster, [survivor, third]);
    return problem ?? next({ cluster, survivor, off, third }, sim);
  };
}

function forgetStoppedHost({ cluster, off }: Hosts, sim: Simulator): string | undefined {
  kill(sim, [off]);
  return checkAfterAdvice(sim, cluster);
}

function stoppedHostReturns({ cluster, off }: Hosts): string | undefined {
  off.start();
  wait(cluster, minute);
  return checkContainersStart(cluster, cluster.nodes) ?? checkHasGuardians(cluster.nodes);
}

function thirdDies({ cluster, survivor, off, third }: Hosts, sim: Simulator): string | undefined {
  kill(sim, [off, third]);
  return checkGrantAccepted(cluster, survivor, join(cluster)) ?? checkAfterAdvice(sim, cluster);
}

function fourthJoins({ cluster, survivor, third }: Hosts): string | undefined {
  const running = [survivor, third, join(cluster)];
  return checkContainersStart(cluster, running) ?? checkHasGuardians(running);
}

/** The third host grants a block, and restarts with a disk that still lists it. */
function thirdRollsBack({ cluster, survivor, third }: Hosts): string | undefined {
  const writes = third.disk.history.length;
  grantBlock(cluster, third, survivor);
  cluster.tried.add('rollback');
  cluster.liars.add(third.member);
  third.crash('rollback', false);
  third.disk.rollBack(third.disk.history.length - writes);
  third.memory.forget();
  third.start();
  wait(cluster, minute);
  return third.state?.quarantined ? undefined : 'a rolled-back node keeps allocating';
}

/** The host that was off has never heard of the third, whose only donor dies. The census must leave the third's space alone. */
function survivorDies({ cluster, survivor, off }: Hosts, sim: Simulator): string | undefined {
  kill(sim, [survivor]);
  off.start();
  wait(cluster, minute);
  return checkAfterAdvice(sim, cluster);
}

/** Power fails everywhere, and the hosts boot in each order. Any two must serve containers. */
function powerCutsOfThree(sim: Simulator): string | undefined {
  for (const order of ['012', '021', '102', '120', '201', '210']) {
    const problem = afterJoin(({ cluster, survivor, third }) => {
      for (const node of [survivor, third]) powerOff(node);
      const running: SimNode[] = [];
      for (const node of [...order].map((index) => nodeAt(cluster, Number(index)))) {
        node.start();
        running.push(node);
        wait(cluster, 40_000);
        const failure = running.length > 1 ? checkContainersStart(cluster, running) : undefined;
        if (failure !== undefined) return failure;
      }
      return checkHasGuardians(running);
    })(sim);
    if (problem !== undefined) return `in the order ${order}, ${problem}`;
  }
  return undefined;
}

/** Two spokes reach a hub, but not each other. */
function spokesOfHub(sim: Simulator): string | undefined {
  const cluster = startPair(sim);
  const [hub, spoke, third] = [nodeAt(cluster, 0), nodeAt(cluster, 1), cluster.addNode()];
  cutLink(cluster, spoke, third);
  third.start();
  wait(cluster, 20_000);
  return checkGrantAccepted(cluster, hub, spoke) ?? checkContainersStart(cluster, cluster.nodes);
}

/** A member keeps requesting blocks and accepts none, as an agent of 0.2.1 does while it has no guardians. */
function requesterNeverAccepts(sim: Simulator): string | undefined {
  const cluster = startPair(sim);
  const [donor, requester] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const { name: pool = '', blockLength: length = 0 } = cluster.genesis.pools[0] ?? {};
  const inCounter = estateOf(requester).in[donor.member] ?? 0;
  dropInputs(requester, (input) => input.type === 'message' && input.message.type === 'grant');
  cluster.healedAtMs = cluster.nowMs;
  for (let count = 0; count < 6; count += 1) {
    const reserve = estateOf(donor).holdings.find(({ use }) => use === 'reserve');
    const block = `${reserve?.prefix.split('/')[0]}/${length}`;
    const message = { type: 'request', pool, length, needed: true, inCounter, block } as const;
    donor.take({ type: 'message', from: requester.member, message });
    wait(cluster, 15_000);
  }
  return estateOf(donor).outbox.length === 0 ? setupFailed : cluster.violation?.message;
}

/** The situations by name. */
export const thirdHost = {
  secondHostReplaced: afterJoin(forgetStoppedHost),
  founderReplaced: afterJoin(forgetStoppedHost, 0),
  secondHostReturns: afterJoin(stoppedHostReturns),
  thirdHostDies: afterJoin(thirdDies),
  thirdHostRollsBack: afterJoin(thirdRollsBack),
  fourthHostJoins: afterJoin(fourthJoins),
  onlyDonorDies: afterJoin(survivorDies),
  powerCutsOfThree,
  spokesOfHub,
  requesterNeverAccepts,
};
