// Situations for mutants of the floor. A recipient drops the counter of a donor that still runs, as a wrong checkpoint would have it
// do, and one of that donor's grants turns up again.
import type { Message } from '@hedgerow/core/cluster';
import type { Change, Estate } from '@hedgerow/core/estate';
import { featureLevel } from '@hedgerow/core/internal/levels';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { at, forget, minute, type Testing, tuning, wait } from './stage.ts';

type Input = Parameters<SimNode['take']>[0];
type Grant = Extract<Message, { type: 'grant' }>;

const notStaged = 'the situation does not come about';

/** A settled cluster with the checkers of these invariants. That of S2 would object to the alarm about the late grant. */
function staged({ allCheckers, Cluster }: Testing, invariants: readonly string[]): Cluster {
  const checkers = () => allCheckers().filter(({ invariant }) => invariants.includes(invariant));
  const cluster = new Cluster(1, 7, { checkers, tuning, featureLevels: [featureLevel] });
  wait(cluster, 5 * minute);
  return cluster;
}

function estateOf({ cluster, member }: SimNode): Estate {
  return cluster.registers.of(member)[0] as Estate;
}

/** From now on the node gets no input that `isLost` selects. */
function lose(node: SimNode, isLost: (input: Input) => boolean): void {
  const take = node.take.bind(node);
  node.take = (input) => (isLost(input) ? undefined : take(input));
}

/** Has a node write a change that its reducer would not choose. */
function write(cluster: Cluster, node: SimNode, change: Change): void {
  (node.state?.queue as unknown[] | undefined)?.push({ kind: 'change', change });
  node.take({ type: 'tick' });
  wait(cluster, 2_000);
}

/** The recipient requests one block, by default the first of the donor's reserve. Returns the grant as it arrived. */
function move(cluster: Cluster, donor: SimNode, recipient: SimNode, wanted?: Grant): Grant {
  const { name: pool, blockLength: length } = cluster.genesis.pools[0] ?? {
    name: '',
    blockLength: 0,
  };
  const reserve = estateOf(donor).holdings.find(({ use }) => use === 'reserve');
  const block = wanted?.record.body.prefix ?? `${reserve?.prefix.split('/')[0]}/${length}`;
  let grant: Grant | undefined;
  lose(recipient, (input) => {
    if (input.type === 'message' && input.message.type === 'grant') grant ??= input.message;
    return false;
  });
  const inCounter = estateOf(recipient).in[donor.member] ?? 0;
  const message = { type: 'request', pool, length, needed: true, inCounter, block } as const;
  donor.take({ type: 'message', from: recipient.member, message });
  wait(cluster, 2_000);
  if (grant === undefined) throw new Error(`${notStaged}: ${donor.name} does not grant ${block}`);
  return grant;
}

/** Three members with reserve, of which the first two have had no dealings. */
function cast(cluster: Cluster): readonly [donor: SimNode, recipient: SimNode, third: SimNode] {
  const nodes = cluster.nodes.slice(1);
  for (const donor of nodes) {
    const { in: accepted, out } = estateOf(donor);
    const others = nodes.filter((each) => each !== donor);
    const recipient = others.find(({ member }) => !(member in accepted || member in out));
    const third = others.find((each) => each !== recipient);
    if (recipient !== undefined && third !== undefined) return [donor, recipient, third];
  }
  throw new Error(`${notStaged}: all members have traded`);
}

/** The recipient restarts on an old disk and its set stays behind, so that only its register stands in the way of the old grant. */
function replay(
  cluster: Cluster,
  donor: SimNode,
  recipient: SimNode,
  old: Old,
): string | undefined {
  lose(recipient, (input) => {
    if (input.type !== 'message') return input.type === 'gossip';
    return input.message.type.startsWith('sync');
  });
  for (const fault of ['restore', 'rollback']) cluster.tried.add(fault);
  recipient.crash('test', false);
  recipient.disk.rollBack(recipient.disk.history.length - old.writes);
  recipient.memory.forget();
  recipient.start();
  wait(cluster, minute);
  if (!recipient.state?.booted) return `${notStaged}: the recipient does not start`;
  recipient.take({ type: 'message', from: donor.member, message: old.grant });
  wait(cluster, 5_000);
  return twoHolders(cluster, old.grant);
}

/** A grant, and how many writes its recipient's disk had before it. */
interface Old {
  readonly grant: Grant;
  readonly writes: number;
}

function twoHolders(cluster: Cluster, { record: { body } }: Grant): string | undefined {
  const { from: block } = cluster.space.range(body.pool, body.prefix);
  const holders = cluster.registers.all().filter(({ holdings }) =>
    holdings.some(({ pool, prefix }) => {
      const { from, to } = cluster.space.range(pool, prefix);
      return from <= block && block < to;
    }),
  );
  if (holders.length === 1) return cluster.violation?.message;
  return `${holders.length} registers hold ${body.prefix}`;
}

/** A grant arrives again after its recipient has passed the block on and dropped the counter. */
function lateGrant(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  const writes = recipient.disk.history.length;
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  return replay(cluster, donor, recipient, { grant, writes });
}

/** The same with the second grant, after both have dropped their counters and begun to count again. */
function lateGrantCountedAgain(all: Testing): string | undefined {
  // The checker of S3 takes two grants under one number for a fault.
  const cluster = staged(all, ['S1']);
  const [donor, recipient, third] = cast(cluster);
  const writes = recipient.disk.history.length;
  move(cluster, donor, recipient);
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  write(cluster, donor, { kind: 'prune', member: recipient.member });
  // With a floor of its own, the donor grants in generation 1.
  move(cluster, third, donor);
  write(cluster, donor, { kind: 'dropCounter', member: third.member });
  move(cluster, donor, recipient);
  if (estateOf(recipient).in[donor.member] !== 1) return `${notStaged}: the counter is not 1`;
  return replay(cluster, donor, recipient, { grant, writes });
}

/** A grant is never acknowledged. Its recipient passes the block on, drops the counter, and is forgotten. */
function takeBackBelowFloor(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  lose(donor, (input) => input.type === 'message' && input.message.type === 'ack');
  const grant = move(cluster, donor, recipient);
  move(cluster, recipient, third, grant);
  write(cluster, recipient, { kind: 'dropCounter', member: donor.member });
  all.bury(recipient, 'die');
  wait(cluster, 5_000);
  if (estateOf(donor).outbox.length === 0) return `${notStaged}: the grant is not in flight`;
  forget(cluster, recipient, true);
  wait(cluster, 3 * minute);
  if (at(cluster, 0).replica?.registers.isGone(recipient.member) !== true)
    return cluster.violation?.message ?? `${notStaged}: the recipient is not forgotten`;
  const isLeft = estateOf(donor).outbox.length > 0;
  return twoHolders(cluster, grant) ?? (isLeft ? 'the grant stays in the outbox' : undefined);
}

/** A donor's first grant lies below the recipient's floor. An operator follows the alarm, and the block gets an owner again. */
function strandedBelowFloor(all: Testing): string | undefined {
  const cluster = staged(all, ['S1', 'S3']);
  const [donor, recipient, third] = cast(cluster);
  move(cluster, third, recipient);
  write(cluster, recipient, { kind: 'dropCounter', member: third.member });
  const grant = move(cluster, donor, recipient);
  const isAlarmed = (): boolean =>
    recipient.state?.alarms.has(`checkpoint ${donor.member}`) === true;
  if (!isAlarmed()) return 'the recipient raises no alarm';
  all.bury(donor, 'die');
  wait(cluster, minute);
  forget(cluster, donor, true);
  wait(cluster, 2 * minute);
  all.allFaultEvents.find(({ name }) => name === 'forgetUnsafe')?.play(cluster, [0]);
  wait(cluster, 2 * minute);
  return twoHolders(cluster, grant) ?? (isAlarmed() ? 'the alarm does not end' : undefined);
}

/** By name. */
export const lateGrants = {
  lateGrant,
  lateGrantCountedAgain,
  takeBackBelowFloor,
  strandedBelowFloor,
};
