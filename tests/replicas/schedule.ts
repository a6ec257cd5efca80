// The order of faults and replacements. The seed fixes the choices, but not how the processes interleave.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '@hedgerow/core/testing';
import { pick, shuffled } from '../support/shuffled.ts';
import { until } from '../support/until.ts';
import type { Cluster, Replica } from './cluster.ts';
import { type Fault, kill, partition, pause } from './faults.ts';
import type { Change } from './history.ts';
import { callAndRecord } from './workload.ts';

const faults = [kill, pause, partition];
const departures = [
  'removes itself',
  'is removed while it runs',
  'is removed after its death',
] as const;

export async function startThree(cluster: Cluster): Promise<void> {
  const founder = await cluster.add();
  await cluster.add(founder);
  await cluster.add(founder);
  await cluster.untilServing(cluster.replicas);
}

/** Strikes the leader until the other replicas have taken over, then waits until all serve again. */
async function deposeLeader(cluster: Cluster, fault: Fault): Promise<void> {
  const leader = await until('a replica leads', () => findLeader(cluster));
  cluster.note(`${fault.name} the leader ${leader.name}`);
  await fault(leader, async () => {
    await cluster.untilServing(replicasExcept(cluster, leader));
    cluster.note('the others serve');
  });
  await cluster.untilServing(cluster.replicas);
}

/** Isolates the leader, and asks it for a name that the others have allocated since. Any answer is stale, because no caller releases that name. */
export async function readFromIsolatedLeader(cluster: Cluster): Promise<void> {
  const call = ({ name, remote }: Replica, method: 'allocate' | 'lookup') =>
    callAndRecord(name, remote(), cluster.recording, { method, name: 'unseen', timeoutMs: 60_000 });
  const leader = await until('a replica leads', () => findLeader(cluster));
  cluster.note(`read from the isolated leader ${leader.name}`);
  await partition(leader, async () => {
    for (const other of replicasExcept(cluster, leader))
      await until(`${other.name} allocates`, () => call(other, 'allocate'));
    await call(leader, 'lookup');
  });
}

/**
 * Abandons a change on an isolated follower, repeats it on the leader, and undoes it. TCP delivers the first attempt when the partition
 * ends. The random callers pause, because a call of theirs would keep the follower from sending that attempt.
 */
export async function repeatAbandonedChanges(cluster: Cluster): Promise<void> {
  const { recording } = cluster;
  const call = ({ name, remote }: Replica, change: Omit<Change, 'name'>, timeoutMs = 60_000) =>
    callAndRecord(name, remote(), recording, { ...change, name: 'repeated', timeoutMs });
  const changesOn = ({ remote }: Replica) => remote().call('changeCountOf', 'repeated');
  const pairs = [
    [{ method: 'allocate' }, { method: 'release' }],
    [{ method: 'release' }, { method: 'allocate' }],
    [
      { method: 'update', value: 1 },
      { method: 'update', value: 2 },
    ],
  ] as const;
  for (const [change, inverse] of pairs) {
    recording.isPaused = true;
    const leader = await until('a replica leads', () => findLeader(cluster));
    const follower = replicasExcept(cluster, leader)[0] as Replica;
    const list = () =>
      callAndRecord(follower.name, follower.remote(), recording, {
        method: 'list',
        name: '',
        timeoutMs: 60_000,
      });
    await until('the name exists', () => call(leader, { method: 'allocate' }));
    await until('the follower has answered its earlier calls', list);
    cluster.note(`abandon ${change.method} on ${follower.name}`);
    await partition(follower, async () => {
      await call(follower, change, 200);
      await until('the change is repeated', () => call(leader, change));
      await until('the change is undone', () => call(leader, inverse));
    });
    // The follower stays idle until it has caught up, because a new call would replace the late one at the leader.
    await until(
      'the follower catches up',
      async () => (await changesOn(follower)) === (await changesOn(leader)),
    );
    await until('the follower answers again', list);
    recording.isPaused = false;
  }
}

/** Replaces each replica in a different way. Each fault strikes once before a replacement, and once during one. */
export async function replaceAll(cluster: Cluster, random: Random): Promise<void> {
  const faultsBefore = shuffled(faults, random);
  const faultsDuring = shuffled(faults, random);
  const departureOrder = shuffled(departures, random);
  for (const old of [...cluster.replicas]) {
    await deposeLeader(cluster, faultsBefore.pop() as Fault);
    const departure = departureOrder.pop();
    if (departure === 'is removed after its death') await old.kill();
    const victim = pick(random, replicasExcept(cluster, old));
    const successor = await cluster.add(pick(random, replicasExcept(cluster, old)));
    const remover = departure === 'removes itself' ? old : successor;
    const fault = faultsDuring.pop() as Fault;
    cluster.note(`${old.name} ${departure}; ${fault.name} ${victim.name}`);
    // This fault may leave no quorum, so it ends after a time instead of after progress.
    await Promise.all([
      remove(cluster, old, remover),
      sleep(random.below(200)).then(() => fault(victim, () => sleep(random.below(3000)))),
    ]);
    await cluster.untilServing(cluster.replicas);
  }
}

/** Kills all replicas at once, so that later answers must come from their disks. */
export async function restartAll(cluster: Cluster): Promise<void> {
  cluster.note('kill all');
  await killAll(cluster);
  await Promise.all([...cluster.replicas].map((replica) => replica.start()));
  await cluster.untilServing(cluster.replicas);
}

export async function killAll({ replicas }: Cluster): Promise<void> {
  await Promise.all([...replicas].map((replica) => replica.kill()));
}

async function remove(cluster: Cluster, old: Replica, remover: Replica): Promise<void> {
  // The library refuses a removal while a fault endangers the quorum, and a user then repeats it.
  await until(`${old.name} is removed`, async () => {
    await remover.remote().call('remove', old.name);
    return true;
  });
  await old.kill();
  cluster.replicas.delete(old);
  cluster.note(`${old.name} is gone`);
}

export async function findLeader({ replicas }: Cluster): Promise<Replica | undefined> {
  for (const replica of replicas) if (await replica.remote().call('isLeader')) return replica;
  return undefined;
}

function replicasExcept({ replicas }: Cluster, excluded: Replica): readonly Replica[] {
  return [...replicas].filter((replica) => replica !== excluded);
}
