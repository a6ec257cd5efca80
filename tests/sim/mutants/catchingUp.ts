// Situations of a node that cannot compute a checkpoint, or is offered a false one. Each returns what is wrong, or nothing.
import { fakeSigner } from '@hedgerow/core/crypto';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { signAdmission } from '../../../packages/core/src/entries/index.ts';
import { networkIdOf } from '../../../packages/core/src/membership/genesis.ts';
import { offerForgedCheckpoint } from '../../../packages/core/src/testing/events/falseCheckpoints.ts';
import { authorityName } from '../../../packages/core/src/testing/world/genesis.ts';
import {
  absent,
  age,
  agreed,
  baseOf,
  checkpointing,
  cutOff,
  fillLogs,
  generationOf,
  publish,
} from './checkpointStage.ts';
import { lose } from './grantStage.ts';
import { guardiansOf } from './replacing.ts';
import { at, minute, separate, type Testing, wait } from './stage.ts';

/** More generations than an ended member stays listed. */
const beyondRetention = 6;

const ownKeys = ['key-a', 'key-b'].map((name) => fakeSigner(name));

/** A node is away for more than the retention window, and catches up by itself. */
function away(all: Testing, how: 'off' | 'cut off' | 'restored'): string | undefined {
  const cluster = checkpointing(all, 5);
  const node = at(cluster, 2);
  node.containers.add();
  wait(cluster, 5_000);
  const writes = node.disk.history.length;
  if (how === 'off') node.crash('test', false);
  if (how === 'cut off') cutOff(cluster, node);
  if (!age(at(cluster, 0), beyondRetention)) return cluster.violation?.message ?? 'no checkpoints';
  if (how === 'restored') {
    node.crash('test', false);
    node.disk.rollBack(node.disk.history.length - writes);
    node.memory.forget();
  }
  node.start();
  return agreed(cluster) ?? (node.state?.booted ? undefined : `a node that was ${how} stays down`);
}

/** Three nodes join at once, and learn of each other before their downloads of the checkpoint finish. */
function joinTogether(all: Testing): string | undefined {
  const cluster = checkpointing(all, 3);
  if (!age(at(cluster, 0), 1)) return absent;
  const untilMs = cluster.nowMs + 30_000;
  const joining = [0, 1, 2].map(() => cluster.addNode(at(cluster, 0)));
  for (const node of joining) {
    lose(
      node,
      (input) =>
        cluster.nowMs < untilMs &&
        input.type === 'message' &&
        input.message.type === 'checkpointPart',
    );
    node.start();
  }
  wait(cluster, 25_000);
  if (joining.some((node) => generationOf(node) > 0)) return absent;
  return agreed(cluster);
}

/**
 * The founder is off while the only other member admits three more, and they make the first checkpoint. The founder
 * returns, cannot confirm that checkpoint, and admits two members. They are a quorum of the four that they know.
 */
function founderMissesFirst(all: Testing): string | undefined {
  const cluster = checkpointing(all, 2);
  const [founder, other] = [at(cluster, 0), at(cluster, 1)];
  founder.crash('test', false);
  const { genesis } = cluster;
  const body = { network: networkIdOf(genesis), member: other.member, salt: genesis.nonce };
  publish(
    other,
    signAdmission(fakeSigner(authorityName), { ...body, sequence: 2, role: 'sponsor' }),
  );
  for (let count = 0; count < 3; count += 1) cluster.addNode(other).start();
  if (!age(other, 1)) return absent;
  founder.start();
  for (let count = 0; count < 2; count += 1) cluster.addNode(founder).start();
  wait(cluster, 20_000);
  if (generationOf(founder) > 0) return absent;
  fillLogs(founder);
  wait(cluster, 5 * minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  const ids = new Set(cluster.nodes.map(({ replica }) => replica?.checkpoint?.id));
  return ids.size > 1 ? 'nodes have different checkpoints' : undefined;
}

/** The Byzantine member offers a checkpoint, and its own agent tells the target nothing else. */
function keepsOffering(byzantine: SimNode, target: SimNode, helpers = ownKeys): void {
  byzantine.cluster.links.cut(byzantine, target);
  wait(byzantine.cluster, 1_000);
  offerForgedCheckpoint(byzantine, target, baseOf(byzantine), helpers);
}

/** What is wrong after a false offer has stood for a while. The target must have asked an operator. */
function refused(target: SimNode): string | undefined {
  const cluster = target.cluster as Cluster;
  wait(cluster, 45_000);
  const hasAlarm = target.alarms.some(({ cause }) => cause === 'unconfirmed');
  return cluster.violation?.message ?? (hasAlarm ? undefined : `${absent}: no operator is asked`);
}

/**
 * The target reaches only the Byzantine member, a sponsor. That signs with new keys, or with those of two members that
 * it has admitted.
 */
function sponsorAlone(all: Testing, areKnown: boolean): string | undefined {
  const cluster = checkpointing(all, 10);
  const byzantine = at(cluster, 3);
  const helpers = [at(cluster, 4), at(cluster, 5)];
  const isFaulty = (node: SimNode): boolean => node === byzantine || helpers.includes(node);
  const target = cluster.nodes.find(
    (node) => !isFaulty(node) && guardiansOf(node).filter(isFaulty).length < 3,
  );
  if (target === undefined) return absent;
  cutOff(cluster, target, byzantine);
  keepsOffering(byzantine, target, areKnown ? helpers.map(({ signer }) => signer) : ownKeys);
  return refused(target);
}

/** The founder signs with the keys of two members that it has admitted, which count as independent. The target's guardians are connected. */
function founderAgainstWorking(all: Testing): string | undefined {
  const cluster = checkpointing(all, 10);
  const faulty = cluster.nodes.slice(0, 3);
  const target = cluster.nodes.find(
    (node) =>
      !faulty.includes(node) &&
      guardiansOf(node).filter((each) => each !== node && !faulty.includes(each)).length >= 3,
  );
  if (target === undefined) return absent;
  const helpers = faulty.slice(1).map(({ signer }) => signer);
  keepsOffering(at(cluster, 0), target, helpers);
  return refused(target);
}

/** The cluster has shrunk to two members, so the target has no guardians any more. The founder is also its sponsor. */
function founderAgainstLastOther(all: Testing): string | undefined {
  const cluster = checkpointing(all, 3);
  const [founder, target, leaving] = [at(cluster, 0), at(cluster, 1), at(cluster, 2)];
  cluster.tried.add('leave');
  leaving.isLeaving = true;
  leaving.take({ type: 'leave' });
  wait(cluster, 2 * minute);
  if (guardiansOf(target).some((each) => each !== target)) return `${absent}: it has guardians`;
  keepsOffering(founder, target);
  return refused(target);
}

/** A joining node first meets a sponsor that is not its own. It takes the true checkpoint once it meets others. */
function sponsorAgainstJoining(all: Testing): string | undefined {
  const cluster = checkpointing(all, 5);
  const byzantine = at(cluster, 3);
  const joining = cluster.addNode(at(cluster, 0));
  for (const node of cluster.nodes) if (node !== joining) separate(cluster, node, joining);
  joining.start();
  joining.take({ type: 'connected', peer: byzantine.member });
  offerForgedCheckpoint(byzantine, joining, { ...baseOf(byzantine), generation: 1_000 }, ownKeys);
  return refused(joining) ?? agreed(cluster);
}

/**
 * A sponsor offers a false checkpoint to all members. They go on making true ones. Only the first checkpoint waits until
 * the sponsor is revoked and disconnected.
 */
function offeredToAll(all: Testing, isFirst: boolean): string | undefined {
  const cluster = checkpointing(all, 5);
  if (!isFirst && !age(at(cluster, 0), 1)) return absent;
  const byzantine = at(cluster, 3);
  const base = { ...baseOf(byzantine), generation: 1_000 };
  for (const node of cluster.nodes.filter((each) => each !== byzantine)) {
    cluster.links.cut(byzantine, node);
    offerForgedCheckpoint(byzantine, node, base, ownKeys);
  }
  if (isFirst) {
    if (age(at(cluster, 0), 1)) return absent;
    cluster.tried.add('revoke');
    byzantine.isGone = true;
    publish(at(cluster, 0), ...cluster.replicas.revoke(byzantine.member));
    cutOff(cluster, byzantine);
  }
  const isMade = age(at(cluster, 0), 1);
  return cluster.violation?.message ?? (isMade ? undefined : 'a false offer stops checkpoints');
}

/** A peer reports another checkpoint every second and sends none. A node that is behind still gets the true one. */
function reportsWithoutEnd(all: Testing): string | undefined {
  const cluster = checkpointing(all, 5);
  const [node, byzantine] = [at(cluster, 2), at(cluster, 1)];
  cutOff(cluster, node);
  if (!age(at(cluster, 0), 2)) return absent;
  node.take({ type: 'connected', peer: byzantine.member });
  for (let second = 0; second < 90; second += 1) {
    const id = String(second).padStart(64, '0');
    const message = { type: 'checkpoint', generation: 1_000, id, proof: [] } as const;
    node.take({ type: 'message', from: byzantine.member, message });
    if (second === 0)
      for (const other of [0, 3, 4].map((index) => at(cluster, index))) {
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
function diskOfTwo(all: Testing, index: number): string | undefined {
  const cluster = checkpointing(all, 2);
  const [old, other] = [at(cluster, index), at(cluster, 1 - index)];
  const writes = old.disk.history.length;
  for (let count = 0; count < 3; count += 1) cluster.addNode().start();
  wait(cluster, minute);
  old.isLeaving = true;
  old.take({ type: 'leave' });
  wait(cluster, minute);
  if (!other.replica?.registers.isGone(old.member)) return `${absent}: it has not left`;
  if (!age(other, beyondRetention)) return cluster.violation?.message ?? 'no checkpoints';
  old.crash('test', false);
  Object.assign(old, { isGone: false, isDead: false, isLeaving: false });
  old.neglect.isLeftOn = true;
  old.disk.rollBack(old.disk.history.length - writes);
  old.memory.forget();
  cluster.tried.add('leave');
  // The checkpoint itself would tell it the truth.
  const take = old.take.bind(old);
  old.take = (input) => {
    if (input.type !== 'message' || !input.message.type.startsWith('checkpoint')) take(input);
  };
  old.start();
  wait(cluster, 30_000);
  if (old.state?.booted) return 'a disk from the past is confirmed';
  old.take = take;
  wait(cluster, minute);
  if (cluster.violation !== undefined) return cluster.violation.message;
  return old.replica?.registers.isGone(old.member) ? undefined : 'it does not learn of its end';
}

/** By name. */
export const catchingUp = {
  joinTogether,
  founderMissesFirst,
  offForLong: (all: Testing): string | undefined => away(all, 'off'),
  cutOffForLong: (all: Testing): string | undefined => away(all, 'cut off'),
  restoredFromLongAgo: (all: Testing): string | undefined => away(all, 'restored'),
  sponsorWithNewKeys: (all: Testing): string | undefined => sponsorAlone(all, false),
  sponsorWithKnownKeys: (all: Testing): string | undefined => sponsorAlone(all, true),
  founderAgainstWorking,
  founderAgainstLastOther,
  sponsorAgainstJoining,
  offeredToAll: (all: Testing): string | undefined => offeredToAll(all, false),
  offeredBeforeFirst: (all: Testing): string | undefined => offeredToAll(all, true),
  reportsWithoutEnd,
  foundersDiskOfTwo: (all: Testing): string | undefined => diskOfTwo(all, 0),
  retiredDiskOfTwo: (all: Testing): string | undefined => diskOfTwo(all, 1),
} as const;
