// Situations at the edge of a documented limit. Each returns what is wrong, or nothing.
import type { SimNode } from '@hedgerow/core/testing';
import { publishInNewLog } from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import {
  advanceGenerations,
  checkpointCluster,
  cutOff,
  healAndCheck,
  setupFailed,
} from './checkpointHelpers.ts';
import {
  cutLink,
  forget,
  minute,
  nodeAt,
  type Simulator,
  startCluster,
  tuning,
  wait,
} from './helpers.ts';
import { kill } from './replacing.ts';
import { startContainer, stopContainers } from './stickyNames.ts';

/**
 * A pool is disabled through a forgotten member after the cut that retires it. One node learns of that: during the vote, in which
 * case it crashes once the checkpoint is stored, or while it stores the checkpoint.
 */
function changedThroughRetiring(
  when: 'voting' | 'storing',
): (sim: Simulator) => string | undefined {
  return (sim) => {
    const cluster = checkpointCluster(sim, 6);
    const [first, witness, retiring] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
    kill(sim, retiring);
    wait(cluster, minute);
    forget(cluster, retiring, true);
    wait(cluster, minute);
    const update = publishInNewLog(retiring, 'late', [
      cluster.replicas.change('default', { disabled: true }),
    ]);
    const isDisabled = ({ replica }: SimNode): boolean =>
      replica?.pools.current.get('default')?.disabled === true;
    const deliver = witness.take.bind(witness);
    let hasUpdate = false;
    witness.take = (input) => {
      const { computed, taking } = witness.state?.checkpoints ?? {};
      const next = when === 'voting' ? [...(computed?.values() ?? [])][0] : taking?.checkpoint;
      if (!hasUpdate && next?.base.tombstones.has(retiring.member)) {
        deliver({ type: 'gossip', from: retiring.member, update });
        hasUpdate = isDisabled(witness);
      }
      if (!hasUpdate || when === 'storing' || input.type !== 'checkpointStored')
        return deliver(input);
      witness.take = deliver;
      witness.crash('crash', false);
      witness.start();
      if (!isDisabled(witness)) cluster.violated('S15', 'a restart undoes a change of a pool');
    };
    advanceGenerations(first, 7);
    if (!hasUpdate) return setupFailed;
    return healAndCheck(cluster) ?? (isDisabled(first) ? undefined : 'a change of a pool is lost');
  };
}

/** A sponsor is forgotten, and many checkpoints follow. The members that it admitted earlier must remain. */
function forgottenSponsor(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 6);
  const sponsor = nodeAt(cluster, 3);
  kill(sim, sponsor);
  wait(cluster, minute);
  forget(cluster, sponsor, true);
  wait(cluster, minute);
  const hasAdvanced = advanceGenerations(nodeAt(cluster, 0), 7);
  return cluster.violation?.message ?? (hasAdvanced ? undefined : setupFailed);
}

/** One guardian of a dead member reaches most of its peers. The other guardians do not. */
function reclaimAmongFew(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 3, 12, { tuning: { ...tuning, reclaimMs: 2 * minute } });
  const dead = nodeAt(cluster, 2);
  const hasReserve = (): boolean =>
    cluster.registers
      .of(dead.member)
      .some(({ holdings }) => holdings.some(({ use }) => use === 'reserve'));
  kill(sim, dead);
  wait(cluster, 1.5 * minute);
  const [set] = cluster.registers.setsOf(dead.member);
  const guardians = (set?.members ?? []).flatMap(({ member }) => cluster.nodesOf(member));
  const [proposer, ...voters] = guardians.filter((node) => node !== dead);
  if (!hasReserve() || proposer === undefined) return setupFailed;
  for (const voter of voters)
    for (const other of cluster.nodes)
      if (other !== proposer && other !== voter) cutLink(cluster, voter, other);
  wait(cluster, 3 * minute);
  if (hasReserve() || proposer.state?.recoveries.has(dead.member))
    return 'a guardian keeps proposing a reclaim for which the others do not vote';
  return cluster.violation?.message;
}

const smallBlocks = {
  pools: [{ name: 'default', prefix: '10.32.0.0/24', blockLength: 29, subnet: 'pool' }],
  tuning: { ...tuning, lowFree: 1, highFree: 2, withdrawAfterMs: 5_000 },
} as const;

/** A copy starts while the original is cut off, which guardians cannot tell from a reboot. It gives up blocks that the original uses. */
function copyOfCutOff(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 7, 6, smallBlocks);
  const [original, other] = [nodeAt(cluster, 1), nodeAt(cluster, 2)];
  for (let count = 0; count < 40; count += 1) startContainer(original, undefined, 1_000);
  const copy = cluster.place(original.signer, original.disk.copy());
  for (const fault of ['clone', 'partition']) cluster.tried.add(fault);
  cutOff(cluster, original);
  copy.start();
  wait(cluster, 3 * minute);
  for (let count = 0; count < 200; count += 1) startContainer(other, undefined, 1_000);
  const isDuplicated = cluster.excused.has(
    'S1: one copy of a machine gave up a block that the other uses',
  );
  return cluster.violation?.message ?? (isDuplicated ? undefined : setupFailed);
}

/** A machine has a copy that never starts. That excuses no duplicate, as the checkers of S1 alone must find. */
function copyStaysOff(sim: Simulator): string | undefined {
  const checkers = () => sim.allCheckers().filter(({ invariant }) => invariant === 'S1');
  const cluster = new sim.Cluster(7, 6, { ...smallBlocks, checkers });
  wait(cluster, minute);
  for (const node of [...cluster.nodes]) cluster.place(node.signer, node.disk.copy());
  for (let count = 0; count < 240; count += 1)
    startContainer(nodeAt(cluster, count % 3), undefined, 1_000);
  return cluster.violation?.message;
}

/** One address is kept for a name. L2 still expects the remaining reserve to be available. */
function reserveBesideSticky(sim: Simulator): string | undefined {
  const lan = { name: 'default', prefix: '10.32.0.0/26', blockLength: 32, subnet: 'pool' } as const;
  const pools = [{ ...lan, stickyMs: 60 * minute }];
  const lowWatermarks = { ...tuning, lowFree: 1, highFree: 1 };
  const cluster = startCluster(sim, 7, 4, { pools, tuning: lowWatermarks, runDir: claimsRunDir });
  if (startContainer(nodeAt(cluster, 2), 'vm') === '') return setupFailed;
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  nodeAt(cluster, 1).take({ type: 'wanted', pool: 'default' });
  wait(cluster, minute);
  const checkers = sim.allCheckers().filter(({ invariant }) => invariant === 'L2');
  return checkers.map((checker) => checker.settled?.(cluster)).find(Boolean);
}

/** By name. */
export const nearLimits = {
  changedDuringVote: changedThroughRetiring('voting'),
  changedDuringStore: changedThroughRetiring('storing'),
  forgottenSponsor,
  reclaimAmongFew,
  copyOfCutOff,
  copyStaysOff,
  reserveBesideSticky,
} as const;
