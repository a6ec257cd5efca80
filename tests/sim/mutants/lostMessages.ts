// Situations in which one particular input is lost or false, while connections stay up. Each returns what is wrong, or nothing.
import type { Input } from '@hedgerow/core/internal/cluster';
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { cutLink, minute, nodeAt, type Simulator, startCluster, wait } from './helpers.ts';
import { countReconfigurations, guardiansOf, kill } from './replacing.ts';

const setupFailed = 'the situation does not come about';

/** The node loses these inputs until the returned function is called. */
function dropInputs(node: SimNode, isLost: (type: string, input: Input) => boolean): () => void {
  const deliver = node.take.bind(node);
  node.take = (input) => {
    if (!isLost(input.type === 'message' ? input.message.type : input.type, input)) deliver(input);
  };
  return () => {
    node.take = deliver;
  };
}

/** The donor gets a request in the recipient's name, with a counter that is `ahead` of the true one. */
function request(cluster: Cluster, donor: SimNode, recipient: SimNode, ahead: number): void {
  const inCounter = (recipient.disk.register.estate.in[donor.member] ?? 0) + ahead;
  const message = { type: 'request', pool: 'default', length: 0, needed: true, inCounter } as const;
  donor.take({ type: 'message', from: recipient.member, message });
  wait(cluster, 1_000);
}

/** A requester says that it has accepted a grant that the donor never made. The donor has no guardians to ask. */
function counterAhead(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 2);
  const donor = nodeAt(cluster, 0);
  cluster.tried.add('lie');
  const grantCounter = donor.disk.register.estate.out[nodeAt(cluster, 1).member];
  request(cluster, donor, nodeAt(cluster, 1), 1);
  const isGranted = donor.disk.register.estate.out[nodeAt(cluster, 1).member] !== grantCounter;
  if (isGranted) return 'a donor grants space although one of the two disks was rolled back';
  return donor.alarms.some(({ code }) => code === 'rolled-back') ? undefined : 'there is no alarm';
}

/** A grant is lost, and its recipient does not ask again. */
function grantLost(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const [donor, recipient] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const stopDropping = dropInputs(recipient, (type) => type === 'grant');
  request(cluster, donor, recipient, 0);
  stopDropping();
  if (donor.disk.register.estate.outbox.length === 0) return setupFailed;
  wait(cluster, minute);
  return donor.disk.register.estate.outbox.length > 0 ? 'a lost grant stays lost' : undefined;
}

/** The donor gets no acknowledgement, so only the recipient can publish the grant. */
function ackLost(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const [donor, recipient] = [nodeAt(cluster, 0), nodeAt(cluster, 1)];
  const before = recipient.disk.register.estate.in[donor.member];
  dropInputs(donor, (type) => type === 'ack');
  dropInputs(
    recipient,
    (type) => type === 'grant' && recipient.disk.register.estate.in[donor.member] !== before,
  );
  request(cluster, donor, recipient, 0);
  const [granted] = donor.disk.register.estate.outbox;
  if (granted === undefined) return setupFailed;
  const owner = nodeAt(cluster, 2).replica?.view.lookup(
    'default',
    granted.record.body.prefix,
  )?.owner;
  return owner === recipient.member ? undefined : 'an accepted grant is not published';
}

/** A block that a node opens never appears in its run directory. */
function neverOpens(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 1, 3);
  const node = nodeAt(cluster, 0);
  const stopDropping = dropInputs(node, (type) => type === 'published');
  node.take({ type: 'wanted', pool: 'default' });
  wait(cluster, 1_000);
  const isOpening = (): boolean =>
    [...(node.state?.blocks.values() ?? [])].some(({ phase }) => phase === 'opening');
  if (!isOpening()) return setupFailed;
  const stuck = [...(node.state?.blocks.values() ?? [])].find(({ phase }) => phase === 'opening');
  stopDropping();
  dropInputs(node, (_, input) => input.type === 'published' && input.prefix === stuck?.prefix);
  if (!cluster.runUntil(cluster.nowMs + minute, cluster.steps + 20_000))
    return 'a node steps without end';
  return isOpening() ? 'a node still counts on a block that does not open' : undefined;
}

/** Guardians move the register of an owner that is cut off. It returns, learns of no entry, and writes to the old guardians. */
function movedMeanwhile(sim: Simulator): string | undefined {
  const cluster = startCluster(sim, 4, 9);
  const owner = nodeAt(cluster, 0);
  const guardians = guardiansOf(owner).filter((node) => node !== owner);
  const before = countReconfigurations([owner]);
  for (const node of cluster.nodes) if (node !== owner) cutLink(cluster, owner, node);
  kill(sim, guardians[0] as SimNode);
  const untilMs = cluster.nowMs + 10 * minute;
  while (countReconfigurations([owner]) === before && cluster.nowMs < untilMs && !cluster.violation)
    cluster.runUntil(untilMs, cluster.steps + 1);
  if (countReconfigurations([owner]) === before) return setupFailed;
  // The old guardians must not learn that their value was decided.
  for (const node of cluster.nodes)
    dropInputs(node, (type) => type === 'gossip' || type.startsWith('sync'));
  owner.take({ type: 'wanted', pool: 'default' });
  cluster.links.mendAll();
  wait(cluster, minute);
  return cluster.violation?.message;
}

/** By name. */
export const lostMessages = {
  counterAhead,
  grantLost,
  ackLost,
  neverOpens,
  movedMeanwhile,
} as const;
