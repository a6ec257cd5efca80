// Situations of a node that cannot compute a checkpoint, or is offered a false one. Each returns what is wrong, or nothing.
import { fakeSigner } from '@hedgerow/core/internal/crypto';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { signAdmission } from '../../../packages/core/src/entries/index.ts';
import { networkIdOf } from '../../../packages/core/src/membership/genesis.ts';
import { offerForgedCheckpoint } from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import { authorityName } from '../../../packages/core/src/testing/world/genesis.ts';
import {
  advanceGenerations,
  checkpointCluster,
  computeBase,
  cutOff,
  fillLogs,
  generationOf,
  healAndCheck,
  publish,
  setupFailed,
} from './checkpointHelpers.ts';
import { dropInputs } from './grantHelpers.ts';
import { cutLink, minute, nodeAt, type Simulator, wait } from './helpers.ts';
import { guardiansOf } from './replacing.ts';

/** More generations than an ended member stays listed. */
const beyondRetention = 6;

const sybilKeys = ['key-a', 'key-b'].map((name) => fakeSigner(name));

/** A node is away for more than the retention window, and catches up by itself. */
function catchUpAfterAbsence(
  sim: Simulator,
  how: 'off' | 'cut off' | 'restored',
): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const node = nodeAt(cluster, 2);
  node.containers.add();
  wait(cluster, 5_000);
  const writes = node.disk.history.length;
  if (how === 'off') node.crash('test', false);
  if (how === 'cut off') cutOff(cluster, node);
  if (!advanceGenerations(nodeAt(cluster, 0), beyondRetention))
    return cluster.violation?.message ?? 'no checkpoints';
  if (how === 'restored') {
    node.crash('test', false);
    node.disk.rollBack(node.disk.history.length - writes);
    node.memory.forget();
  }
  node.start();
  return (
    healAndCheck(cluster) ?? (node.state?.booted ? undefined : `a node that was ${how} stays down`)
  );
}

/** Three nodes join at once, and learn of each other before their downloads of the checkpoint finish. */
function joinTogether(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 3);
  if (!advanceGenerations(nodeAt(cluster, 0), 1)) return setupFailed;
  const untilMs = cluster.nowMs + 30_000;
  const joining = [0, 1, 2].map(() => cluster.addNode(nodeAt(cluster, 0)));
  for (const node of joining) {
    dropInputs(
      node,
      (input) =>
        cluster.nowMs < untilMs &&
        input.type === 'message' &&
        input.message.type === 'checkpointPart',
    );
    node.start();
  }
  wait(cluster, 25_000);
  if (joining.some((node) => generationOf(node) > 0)) return setupFailed;
  return healAndCheck(cluster);
}

/**
 * The founder is off while the only other member admits three more, and they make the first checkpoint. The founder
 * returns, cannot confirm that checkpoint, and admits two members. They are a quorum of the four that they know.
 */
function founderMissesFirst(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 2);
  const [founder, other] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  founder.crash('test', false);
  const { genesis } = cluster;
  const body = { network: networkIdOf(genesis), member: other.member, salt: genesis.nonce };
  publish(
    other,
    signAdmission(fakeSigner(authorityName), { ...body, sequence: 2, role: 'sponsor' }),
  );
  for (let count = 0; count < 3; count += 1) cluster.addNode(other).start();
  if (!advanceGenerations(other, 1)) return setupFailed;
  founder.start();
  for (let count = 0; count < 2; count += 1) cluster.addNode(founder).start();
  wait(cluster, 20_000);
  if (generationOf(founder) > 0) return setupFailed;
  fillLogs(founder);
  wait(cluster, 5 * minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const ids = new Set(cluster.nodes.map(({ replica }) => replica?.checkpoint?.id));
  return ids.size > 1 ? 'nodes have different checkpoints' : undefined;
}

/** The Byzantine member offers a checkpoint, and its own agent tells the target nothing else. */
function cutLinkAndOffer(byzantine: SimNode, target: SimNode, helpers = sybilKeys): void {
  byzantine.cluster.links.cut(byzantine, target);
  wait(byzantine.cluster, 1_000);
  offerForgedCheckpoint(byzantine, target, computeBase(byzantine), helpers);
}

/** What is wrong after a false offer has stood for a while. The target must have asked an operator. */
function checkOfferRefused(target: SimNode): string | undefined {
  const cluster = target.cluster as Cluster;
  wait(cluster, 45_000);
  const hasAlarm = target.alarms.some(({ cause }) => cause === 'unconfirmed');
  return (
    cluster.violation?.message ?? (hasAlarm ? undefined : `${setupFailed}: no operator is asked`)
  );
}

/**
 * The target reaches only the Byzantine member, a sponsor. That signs with new keys, or with those of two members that
 * it has admitted.
 */
function sponsorAlone(sim: Simulator, areKnown: boolean): string | undefined {
  const cluster = checkpointCluster(sim, 10);
  const byzantine = nodeAt(cluster, 3);
  const helpers = [nodeAt(cluster, 4), nodeAt(cluster, 5)];
  const isFaulty = (node: SimNode): boolean => node === byzantine || helpers.includes(node);
  const target = cluster.nodes.find(
    (node) => !isFaulty(node) && guardiansOf(node).filter(isFaulty).length < 3,
  );
  if (target === undefined) return setupFailed;
  cutOff(cluster, target, byzantine);
  cutLinkAndOffer(byzantine, target, areKnown ? helpers.map(({ signer }) => signer) : sybilKeys);
  return checkOfferRefused(target);
}

/** The founder signs with the keys of two members that it has admitted, which count as independent. The target's guardians are connected. */
function founderAgainstWorking(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 10);
  const faulty = cluster.nodes.slice(0, 3);
  const target = cluster.nodes.find(
    (node) =>
      !faulty.includes(node) &&
      guardiansOf(node).filter((each) => each !== node && !faulty.includes(each)).length >= 3,
  );
  if (target === undefined) return setupFailed;
  const helpers = faulty.slice(1).map(({ signer }) => signer);
  cutLinkAndOffer(nodeAt(cluster, 0), target, helpers);
  return checkOfferRefused(target);
}

/** The cluster has shrunk to two members, so the target has no guardians any more. The founder is also its sponsor. */
function founderAgainstLastOther(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 3);
  const [founder, target, leaving] = [nodeAt(cluster, 0), nodeAt(cluster, 1), nodeAt(cluster, 2)];
  cluster.tried.add('leave');
  leaving.isLeaving = true;
  leaving.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  if (guardiansOf(target).some((each) => each !== target))
    return `${setupFailed}: it has guardians`;
  cutLinkAndOffer(founder, target);
  return checkOfferRefused(target);
}

/** A joining node first meets a sponsor that is not its own. It takes the true checkpoint once it meets others. */
function sponsorAgainstJoining(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const byzantine = nodeAt(cluster, 3);
  const joining = cluster.addNode(nodeAt(cluster, 0));
  for (const node of cluster.nodes) if (node !== joining) cutLink(cluster, node, joining);
  joining.start();
  joining.take({ type: 'connected', peer: byzantine.member });
  offerForgedCheckpoint(
    byzantine,
    joining,
    { ...computeBase(byzantine), generation: 1_000 },
    sybilKeys,
  );
  return checkOfferRefused(joining) ?? healAndCheck(cluster);
}

/**
 * A sponsor offers a false checkpoint to all members. They go on making true ones. Only the first checkpoint waits until
 * the sponsor is revoked and disconnected.
 */
function offeredToAll(sim: Simulator, isFirst: boolean): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  if (!isFirst && !advanceGenerations(nodeAt(cluster, 0), 1)) return setupFailed;
  const byzantine = nodeAt(cluster, 3);
  const base = { ...computeBase(byzantine), generation: 1_000 };
  for (const node of cluster.nodes.filter((each) => each !== byzantine)) {
    cluster.links.cut(byzantine, node);
    offerForgedCheckpoint(byzantine, node, base, sybilKeys);
  }
  if (isFirst) {
    if (advanceGenerations(nodeAt(cluster, 0), 1)) return setupFailed;
    cluster.tried.add('revoke');
    byzantine.isGone = true;
    publish(nodeAt(cluster, 0), ...cluster.replicas.revoke(byzantine.member));
    cutOff(cluster, byzantine);
  }
  const hasCheckpoint = advanceGenerations(nodeAt(cluster, 0), 1);
  return (
    cluster.violation?.message ?? (hasCheckpoint ? undefined : 'a false offer stops checkpoints')
  );
}

/** A peer reports another checkpoint every second and sends none. A node that is behind still gets the true one. */
function reportsWithoutEnd(sim: Simulator): string | undefined {
  const cluster = checkpointCluster(sim, 5);
  const [node, byzantine] = [nodeAt(cluster, 2), nodeAt(cluster, 1)];
  cutOff(cluster, node);
  if (!advanceGenerations(nodeAt(cluster, 0), 2)) return setupFailed;
  node.take({ type: 'connected', peer: byzantine.member });
  for (let second = 0; second < 90; second += 1) {
    const id = String(second).padStart(64, '0');
    const message = { type: 'checkpoint', generation: 1_000, id, proof: [] } as const;
    node.take({ type: 'message', from: byzantine.member, message });
    if (second === 0)
      for (const other of [0, 3, 4].map((index) => nodeAt(cluster, index))) {
        cluster.links.mend(node, other);
        cluster.links.mend(other, node);
      }
    wait(cluster, 1_000);
  }
  return generationOf(node) === generationOf(byzantine)
    ? undefined
    : 'one peer blocks all downloads';
}

/** Two members, then five. One of the first two leaves its disk as it was then, and restarts on it many generations later. */
function restoreTwoMemberDisk(sim: Simulator, index: number): string | undefined {
  const cluster = checkpointCluster(sim, 2);
  const [old, other] = [nodeAt(cluster, index), nodeAt(cluster, 1 - index)];
  const writes = old.disk.history.length;
  for (let count = 0; count < 3; count += 1) cluster.addNode().start();
  wait(cluster, minute);
  old.isLeaving = true;
  old.take({ type: 'leave' });
  wait(cluster, minute);
  if (!other.replica?.registers.isGone(old.member)) return `${setupFailed}: it has not left`;
  if (!advanceGenerations(other, beyondRetention))
    return cluster.violation?.message ?? 'no checkpoints';
  old.crash('test', false);
  Object.assign(old, { isGone: false, isDead: false, isLeaving: false });
  old.neglect.isLeftOn = true;
  old.disk.rollBack(old.disk.history.length - writes);
  old.memory.forget();
  cluster.tried.add('leave');
  // The checkpoint itself would tell it the truth.
  const deliver = old.take.bind(old);
  old.take = (input) => {
    if (input.type !== 'message' || !input.message.type.startsWith('checkpoint')) deliver(input);
  };
  old.start();
  wait(cluster, 30_000);
  if (old.state?.booted) return 'a disk from the past is confirmed';
  old.take = deliver;
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  return old.replica?.registers.isGone(old.member) ? undefined : 'it does not learn of its end';
}

/** By name. */
export const catchUpSituations = {
  joinTogether,
  founderMissesFirst,
  offForLong: (sim: Simulator): string | undefined => catchUpAfterAbsence(sim, 'off'),
  cutOffForLong: (sim: Simulator): string | undefined => catchUpAfterAbsence(sim, 'cut off'),
  restoredFromLongAgo: (sim: Simulator): string | undefined => catchUpAfterAbsence(sim, 'restored'),
  sponsorWithNewKeys: (sim: Simulator): string | undefined => sponsorAlone(sim, false),
  sponsorWithKnownKeys: (sim: Simulator): string | undefined => sponsorAlone(sim, true),
  founderAgainstWorking,
  founderAgainstLastOther,
  sponsorAgainstJoining,
  offeredToAll: (sim: Simulator): string | undefined => offeredToAll(sim, false),
  offeredBeforeFirst: (sim: Simulator): string | undefined => offeredToAll(sim, true),
  reportsWithoutEnd,
  foundersDiskOfTwo: (sim: Simulator): string | undefined => restoreTwoMemberDisk(sim, 0),
  retiredDiskOfTwo: (sim: Simulator): string | undefined => restoreTwoMemberDisk(sim, 1),
} as const;
