// Situations at the edge of a documented limit. Each returns what is wrong, or nothing.
import type { SimNode } from '@hedgerow/core/testing';
import { publishInNewLog } from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { absent, age, agreed, checkpointing, cutOff } from './checkpointStage.ts';
import { start, stop } from './following.ts';
import { kill } from './replacing.ts';
import { at, clusterOf, forget, minute, separate, type Testing, tuning, wait } from './stage.ts';

/**
 * A pool is disabled through a forgotten member after the cut that retires it. One node learns of that: during the vote, in which
 * case it crashes once the checkpoint is stored, or while it stores the checkpoint.
 */
function changedThroughRetiring(when: 'voting' | 'storing'): (all: Testing) => string | undefined {
  return (all) => {
    const cluster = checkpointing(all, 6);
    const [first, witness, retiring] = [at(cluster, 0), at(cluster, 1), at(cluster, 2)];
    kill(all, retiring);
    wait(cluster, minute);
    forget(cluster, retiring, true);
    wait(cluster, minute);
    const update = publishInNewLog(retiring, 'late', [
      cluster.replicas.change('default', { disabled: true }),
    ]);
    const isDisabled = ({ replica }: SimNode): boolean =>
      replica?.pools.current.get('default')?.disabled === true;
    const take = witness.take.bind(witness);
    let hasUpdate = false;
    witness.take = (input) => {
      const { computed, taking } = witness.state?.checkpoints ?? {};
      const next = when === 'voting' ? [...(computed?.values() ?? [])][0] : taking?.checkpoint;
      if (!hasUpdate && next?.base.tombstones.has(retiring.member)) {
        take({ type: 'gossip', from: retiring.member, update });
        hasUpdate = isDisabled(witness);
      }
      if (!hasUpdate || when === 'storing' || input.type !== 'checkpointStored') return take(input);
      witness.take = take;
      witness.crash('crash', false);
      witness.start();
      if (!isDisabled(witness)) cluster.violated('S15', 'a restart undoes a change of a pool');
    };
    age(first, 7);
    if (!hasUpdate) return absent;
    return agreed(cluster) ?? (isDisabled(first) ? undefined : 'a change of a pool is lost');
  };
}

/** One guardian of a dead member reaches most of its peers. The other guardians do not. */
function reclaimAmongFew(all: Testing): string | undefined {
  const cluster = clusterOf(all, 3, 12, { tuning: { ...tuning, reclaimMs: 2 * minute } });
  const dead = at(cluster, 2);
  const hasReserve = (): boolean =>
    cluster.registers
      .of(dead.member)
      .some(({ holdings }) => holdings.some(({ use }) => use === 'reserve'));
  kill(all, dead);
  wait(cluster, 1.5 * minute);
  const [set] = cluster.registers.setsOf(dead.member);
  const guardians = (set?.members ?? []).flatMap(({ member }) => cluster.nodesOf(member));
  const [proposer, ...voters] = guardians.filter((node) => node !== dead);
  if (!hasReserve() || proposer === undefined) return absent;
  for (const voter of voters)
    for (const other of cluster.nodes)
      if (other !== proposer && other !== voter) separate(cluster, voter, other);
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
function copyOfCutOff(all: Testing): string | undefined {
  const cluster = clusterOf(all, 7, 6, smallBlocks);
  const [original, other] = [at(cluster, 1), at(cluster, 2)];
  for (let count = 0; count < 40; count += 1) start(original, undefined, 1_000);
  const copy = cluster.place(original.signer, original.disk.copy());
  for (const fault of ['clone', 'partition']) cluster.tried.add(fault);
  cutOff(cluster, original);
  copy.start();
  wait(cluster, 3 * minute);
  for (let count = 0; count < 200; count += 1) start(other, undefined, 1_000);
  const isDuplicated = cluster.excused.has(
    'S1: one copy of a machine gave up a block that the other uses',
  );
  return cluster.violation?.message ?? (isDuplicated ? undefined : absent);
}

/** A machine has a copy that never starts. That excuses no duplicate, as the checkers of S1 alone must find. */
function copyStaysOff(all: Testing): string | undefined {
  const checkers = () => all.allCheckers().filter(({ invariant }) => invariant === 'S1');
  const cluster = new all.Cluster(7, 6, { ...smallBlocks, checkers });
  wait(cluster, minute);
  for (const node of [...cluster.nodes]) cluster.place(node.signer, node.disk.copy());
  for (let count = 0; count < 240; count += 1) start(at(cluster, count % 3), undefined, 1_000);
  return cluster.violation?.message;
}

/** One address is kept for a name. L2 still expects the remaining reserve to be available. */
function reserveBesideKept(all: Testing): string | undefined {
  const lan = { name: 'default', prefix: '10.32.0.0/26', blockLength: 32, subnet: 'pool' } as const;
  const pools = [{ ...lan, stickyMs: 60 * minute }];
  const small = { ...tuning, lowFree: 1, highFree: 1 };
  const cluster = clusterOf(all, 7, 4, { pools, tuning: small, runDir: claimsRunDir });
  if (start(at(cluster, 2), 'vm') === '') return absent;
  stop(cluster, 'vm');
  wait(cluster, minute);
  at(cluster, 1).take({ type: 'wanted', pool: 'default' });
  wait(cluster, minute);
  const checkers = all.allCheckers().filter(({ invariant }) => invariant === 'L2');
  return checkers.map((checker) => checker.settled?.(cluster)).find(Boolean);
}

/** By name. */
export const nearLimits = {
  changedDuringVote: changedThroughRetiring('voting'),
  changedDuringStore: changedThroughRetiring('storing'),
  reclaimAmongFew,
  copyOfCutOff,
  copyStaysOff,
  reserveBesideKept,
} as const;
