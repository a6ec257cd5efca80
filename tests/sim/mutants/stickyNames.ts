// Situations for addresses that follow names, with the files and the code of the plugin. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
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

const stickyMs = 10 * minute;
const lan = {
  name: 'default',
  prefix: '10.32.0.0/27',
  blockLength: 32,
  subnet: 'pool',
  stickyMs,
} as const;
const lan6 = { ...lan, name: 'six', prefix: 'fd00::/123', blockLength: 128 };
/** Of `lan`, without its first two and last two addresses. */
const usableAddresses = 28;
const lowWatermarks = { ...tuning, lowFree: 1, highFree: 1, withdrawAfterMs: 10_000 };

/** `vm` runs on the node `old`, which is not the first. */
function setUp(sim: Simulator, overrides: object = {}, size = 4) {
  const options = { pools: [lan], tuning: lowWatermarks, runDir: claimsRunDir, ...overrides };
  const cluster = startCluster(sim, 7, size, options);
  const [old, next] = [nodeAt(cluster, 2), nodeAt(cluster, 1)];
  return { cluster, old, next, address: startContainer(old, 'vm') };
}

/** The addresses that a new container has after this time, as a string; empty if it has none. */
export function startContainer(node: SimNode, name?: string, withinMs: number = 6_000): string {
  const before = new Set(node.containers.running);
  node.containers.add(name);
  wait(node.cluster, withinMs);
  return node.containers.running.find((each) => !before.has(each))?.addresses.join() ?? '';
}

/** Stops all containers of a name. */
export function stopContainers({ nodes }: Cluster, name: string): void {
  for (const { containers } of nodes) {
    for (const each of containers.running.filter((one) => one.name === name))
      containers.del(containers.running.indexOf(each));
  }
}

function isolate(node: SimNode): void {
  for (const other of node.cluster.nodes) if (other !== node) cutLink(node.cluster, node, other);
}

function reboot(node: SimNode): void {
  node.crash('reboot', true);
  node.containers.reboot();
  node.start();
  wait(node.cluster, minute);
}

/** Starts containers without a name until one gets no address, or so many run. */
function fill(node: SimNode, maxCount: number): readonly string[] {
  const allocated: string[] = [];
  while (allocated.length < maxCount) {
    const address = startContainer(node) || startContainer(node);
    if (address === '') break;
    allocated.push(address);
  }
  return allocated;
}

function movesAround(sim: Simulator): string | undefined {
  const { cluster, address } = setUp(sim, { pools: [lan, lan6] });
  for (const index of [1, 3, 2, 2, 0]) {
    stopContainers(cluster, 'vm');
    const allocated = startContainer(nodeAt(cluster, index), 'vm', 3_000);
    if (allocated !== address || allocated === '')
      return `the name has [${allocated}] on n${index}, not [${address}]`;
  }
  return cluster.violation?.message;
}

/** Most nodes are not connected to each other. */
function movesInLargeCluster(sim: Simulator): string | undefined {
  const tuned = { ...lowWatermarks, meshUpTo: 4, neighbours: 1, reserveBlocks: 0 };
  const { cluster, address } = setUp(
    sim,
    { pools: [{ ...lan, prefix: '10.32.0.0/25' }], tuning: tuned },
    20,
  );
  const unaware = cluster.nodes.find(({ state }) => state?.names?.kept.size !== 1);
  if (unaware !== undefined) return `${unaware.name} has not learned of the name`;
  stopContainers(cluster, 'vm');
  return startContainer(nodeAt(cluster, 17), 'vm') === address
    ? undefined
    : 'the address did not follow';
}

function startedTwice(sim: Simulator): string | undefined {
  const { cluster, next, address } = setUp(sim);
  if (startContainer(next, 'vm') !== '') return 'a name got an address while its container runs';
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  nodeAt(cluster, 3).containers.add('vm');
  startContainer(next, 'vm');
  const allocated = cluster.nodes.flatMap(({ containers }) =>
    containers.running.map((each) => each.addresses),
  );
  return allocated.join() === address ? undefined : `two containers of one name got [${allocated}]`;
}

function holderUnreachable(sim: Simulator): string | undefined {
  const { cluster, old, next, address } = setUp(sim);
  isolate(old);
  reboot(next);
  for (const other of [nodeAt(cluster, 0), nodeAt(cluster, 3)]) cutLink(cluster, next, other);
  next.crash('crash', false);
  next.start();
  wait(cluster, minute);
  if (startContainer(next, 'vm') !== '') return 'a restarted node forgot a name';
  if (startContainer(nodeAt(cluster, 3), 'new') === '')
    return 'an unreachable node blocks a new name';
  cluster.links.mendAll();
  reboot(old);
  return startContainer(next, 'vm') === address
    ? undefined
    : 'the address did not follow after a reboot';
}

/** The name starts while one node is down. */
function learnedLater(sim: Simulator): string | undefined {
  const { cluster, old, next } = setUp(sim);
  next.crash('crash', false);
  startContainer(old, 'late');
  old.crash('crash', false);
  next.start();
  wait(cluster, 10_000);
  return startContainer(next, 'late') === ''
    ? undefined
    : 'a node did not learn a name from third nodes';
}

function holderForgotten(sim: Simulator): string | undefined {
  const { cluster, old, next, address } = setUp(sim, { pools: [{ ...lan, stickyMs: 3 * minute }] });
  sim.bury(old, 'die');
  wait(cluster, 5_000);
  forget(cluster, old, false);
  wait(cluster, 4 * minute);
  if (startContainer(next, 'vm') !== '') return 'a name got an address during the hold-down';
  wait(cluster, 90_000);
  const others = Array.from({ length: usableAddresses - 1 }, () =>
    startContainer(nodeAt(cluster, 0), undefined, 1_500),
  );
  const block = `${lan.name} ${cluster.space.prefixOf(Number(address) >> 8)}`;
  if (cluster.nodes.some(({ state }) => state?.blocks.has(block)))
    return 'a node opened a kept address that no container had requested';
  if (others.includes(address)) return 'the heir gave the address to another container';
  return startContainer(next, 'vm') === address
    ? cluster.violation?.message
    : 'the address was lost';
}

function holderLeft(sim: Simulator): string | undefined {
  const { cluster, old, next, address } = setUp(sim);
  stopContainers(cluster, 'vm');
  old.isLeaving = true;
  old.take({ type: 'leave' });
  wait(cluster, 3 * minute);
  if (old.isUp) return 'the situation does not come about: the node has not left';
  return startContainer(next, 'vm') === address
    ? cluster.violation?.message
    : 'the address was lost';
}

/** The address stays with its name until no other is free. */
function stickyUntilFull(sim: Simulator): string | undefined {
  const { cluster, old, next, address } = setUp(sim, {
    pools: [{ ...lan, stickyMs: 600 * minute }],
  });
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  const allocated = [...fill(old, 6), ...fill(next, 12)];
  if (allocated.includes(address)) return 'a kept address was given away while others are free';
  fill(next, usableAddresses);
  const used = cluster.nodes.flatMap(({ containers }) =>
    containers.running.map((each) => each.addresses.join()),
  );
  return used.includes(address)
    ? cluster.violation?.message
    : 'a full pool withholds a kept address';
}

/** A plugin gives up as soon as a survey has a result, so there must be none while the kept address is fetched. */
function lastResortAwaited(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute };
  const { cluster, next } = setUp(sim, { pools: [pool], linkMs: 60 });
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  if (fill(next, 4).length < 4) return 'the situation does not come about: the pool is not used up';
  next.containers.add();
  for (let ms = 0; ms < 5_000 && next.containers.running.length < 5; ms += 10) {
    wait(cluster, 10);
    const [{ shortage } = { shortage: undefined }] = next.state?.searches?.values() ?? [];
    if (shortage !== undefined) return `the pool is called ${shortage.kind} before the last resort`;
  }
  return next.containers.running.length === 5 ? undefined : 'a full pool withholds a kept address';
}

/** The only free address is in cooldown on another node. A container waits for it, and the name keeps its address. */
function stickyDuringCooldown(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute, restMs: minute };
  const { cluster, next, address } = setUp(sim, { pools: [pool] });
  stopContainers(cluster, 'vm');
  wait(cluster, 2 * minute);
  const [released, ...others] = fill(next, 4);
  if (others.length < 3) return 'the situation does not come about: the pool is not used up';
  next.containers.del(0);
  const third = nodeAt(cluster, 3);
  if (startContainer(third) === address)
    return 'a name loses its address while a free one is in cooldown';
  wait(cluster, minute);
  return startContainer(third) === released
    ? cluster.violation?.message
    : 'the free address does not move';
}

/** Only a kept address is left, and no block is in cooldown. L8 applies, because the faults ended long ago. */
function stickyAfterCooldown(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute };
  const { cluster, next, address } = setUp(sim, { pools: [pool] });
  stopContainers(cluster, 'vm');
  cluster.heal();
  wait(cluster, 3 * minute);
  if (fill(next, 4).length < 4) return 'the situation does not come about: the pool is not used up';
  const allocated = startContainer(next);
  if (cluster.violation) return cluster.violation.message;
  return allocated === address ? undefined : 'a full pool withholds a kept address';
}

/** On slow links a free address of another node takes longer than the wait before the last resort. */
function freeAddressIsSlow(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old } = setUp(sim, { pools: [pool], linkMs: 300 });
  wait(cluster, minute);
  const stickyAddress = old.containers.running[0]?.addresses.join() ?? '';
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  // Each pair has one container for the node's spare address, and one that waits for another node.
  for (let pair = 0; pair < 4; pair++) {
    old.containers.add();
    startContainer(old, undefined, minute);
  }
  const allocated = old.containers.running.map(({ addresses }) => addresses.join());
  if (stickyAddress === '' || allocated.length < 8)
    return 'the situation does not come about: an ADD failed';
  return allocated.includes(stickyAddress)
    ? 'a kept address was given away while a free one was on its way'
    : cluster.violation?.message;
}

/** In a full pool a container takes a kept address. Then a free one appears on another node, and the next container must wait for that. */
function freeAfterLastResort(sim: Simulator, linkMs: number, count: number): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old, next } = setUp(sim, { pools: [pool], linkMs });
  const names = Array.from({ length: 9 }, (_, index) => `vm${index}`);
  for (const name of names) startContainer(old, name);
  fill(old, 13);
  for (const name of names) stopContainers(cluster, name);
  wait(cluster, minute);
  const startNow = (): string | undefined => {
    const before = next.containers.running.length;
    next.containers.add();
    for (let ms = 0; ms < 5_000 && next.containers.running.length === before; ms += 10)
      wait(cluster, 10);
    return next.containers.running[before]?.addresses.join();
  };
  for (let each = 0; each < count; each += 1)
    if (startNow() === undefined) return 'a full pool withholds a kept address';
  const free = old.containers.running.at(-1)?.addresses.join();
  old.containers.del(old.containers.running.length - 1);
  return (startNow() ?? free) === free
    ? cluster.violation?.message
    : 'a name lost its address although one was free';
}

/** One container is served, and the next starts 1.4 s later. That pause is not part of its wait. */
function waitAfterPause(sim: Simulator): string | undefined {
  const { cluster, old } = setUp(sim);
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  // Without a quorum no other block opens.
  isolate(old);
  const fetchesAfter = (ms: number): boolean => {
    wait(cluster, ms);
    old.take({ type: 'wanted', pool: lan.name });
    return old.state?.names?.awaited.size === 1;
  };
  fetchesAfter(0);
  for (const { pool, prefix } of old.state?.blocks.values() ?? [])
    old.take({ type: 'published', pool, prefix });
  if ([1_400, 900, 900].some(fetchesAfter)) return 'a kept address is fetched within 2 s';
  return fetchesAfter(400) ? undefined : 'no kept address is fetched after 2 s';
}

/** The kept addresses that were released first are offline blocks. The container must get the one that is not, within one wait. */
function lastResortBehindOffline(sim: Simulator, isInReserve: boolean): string | undefined {
  const pool = { ...lan, stickyMs: 600 * minute };
  const { cluster, old, next, address } = setUp(sim, { pools: [pool] }, 5);
  const edge = nodeAt(cluster, 3);
  edge.offlineBlocks = 20;
  reboot(edge);
  const names = Array.from({ length: 20 }, (_, index) => `edge${index}`);
  for (const name of names) startContainer(edge, name, 1_000);
  fill(edge, usableAddresses);
  for (const name of names) stopContainers(cluster, name);
  wait(cluster, minute);
  stopContainers(cluster, 'vm');
  if (isInReserve) {
    old.isLeaving = true;
    old.take({ type: 'leave' });
  }
  wait(cluster, 3 * minute);
  const allocated = startContainer(next);
  return allocated === address
    ? cluster.violation?.message
    : `the container got [${allocated}], not [${address}]`;
}

/** Containers on six nodes want the same kept address first. Each must get one within its wait. */
function lastResortContended(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old } = setUp(sim, { pools: [pool] }, 7);
  const others = cluster.nodes.filter((node) => node !== old);
  for (const { name } of others) startContainer(old, name);
  fill(old, 13);
  for (const { name } of others) stopContainers(cluster, name);
  wait(cluster, minute);
  for (const { containers } of others) containers.add();
  wait(cluster, 6_000);
  const starved = others.find(({ containers }) => containers.running.length === 0);
  return starved ? `the container on ${starved.name} got no address` : cluster.violation?.message;
}

/**
 * Dual-stack containers on one node wait for a full pool, and so never claim the kept address that their node has for
 * them. That node must not offer the address as free space, nor keep it from a container that can use it.
 */
function lastResortUnclaimed(sim: Simulator): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old, next } = setUp(sim, { pools: [pool] });
  fill(old, 16);
  stopContainers(cluster, 'vm');
  wait(cluster, minute);
  const [{ prefix: block = '' } = {}] = old.state?.names?.kept.values() ?? [];
  const answers: string[] = [];
  const take = next.take.bind(next);
  next.take = (input) => {
    const message = input.type === 'message' ? input.message : undefined;
    if (message?.type === 'stock' && message.idle.includes(block)) answers.push('offered');
    if (message?.type === 'grant') answers.push('granted');
    take(input);
  };
  for (let ms = 0; ms < 10_000 && !old.state?.names?.awaited.size; ms += 250) {
    old.take({ type: 'wanted', pool: pool.name });
    wait(cluster, 250);
  }
  if (!old.state?.names?.awaited.size) return 'the situation does not come about';
  const survey = { type: 'survey', pool: pool.name, id: 1, excluded: [] } as const;
  old.take({ type: 'message', from: next.member, message: survey });
  wait(cluster, 100);
  const inCounter = next.disk.register.estate.in[old.member] ?? 0;
  const request = { type: 'request', pool: pool.name, length: 32, needed: true } as const;
  const message = { ...request, block, inCounter, isWaiting: true } as const;
  old.take({ type: 'message', from: next.member, message });
  wait(cluster, 500);
  if (answers.includes('offered')) return 'a kept address is offered as free space';
  if (!answers.includes('granted')) return 'a node keeps an address that no container there claims';
  return cluster.violation?.message;
}

/** The owner's announcement of the release, and no timer, makes the waiting node ask again. That request is enough. */
function movesOnRelease(sim: Simulator): string | undefined {
  const { cluster, old, next } = setUp(sim);
  startContainer(next, 'vm', 1_100);
  old.pollSoon(0);
  stopContainers(cluster, 'vm');
  wait(cluster, 190);
  return next.containers.running.length === 1
    ? cluster.violation?.message
    : 'a move waits for a timer';
}

/** More addresses move than the donor's rate limit allows for other waiting containers. */
function nodeDrained(sim: Simulator): string | undefined {
  const tuned = { ...lowWatermarks, grantBurst: 4, grantsPerMinute: 24 };
  const { cluster, old, next } = setUp(sim, { pools: [lan, lan6], tuning: tuned });
  const names = Array.from({ length: 20 }, (_, index) => `web${index}`);
  const oldAddresses = names.map((name) => startContainer(old, name));
  wait(cluster, minute);
  for (const name of names) stopContainers(cluster, name);
  for (const name of names) next.containers.add(name);
  wait(cluster, 6_000);
  const moved = next.containers.running.filter(
    ({ name = '', addresses }) => addresses.join() === oldAddresses[names.indexOf(name)],
  );
  return moved.length === names.length
    ? cluster.violation?.message
    : `only ${moved.length} names moved`;
}

function expiredOrDropped(sim: Simulator): string | undefined {
  const { cluster, old, next, address } = setUp(sim);
  const other = startContainer(old, 'other');
  stopContainers(cluster, 'vm');
  wait(cluster, 5_000);
  old.crash('crash', false);
  if (startContainer(next, 'vm') !== '') return 'a name lost its address before its time';
  wait(cluster, stickyMs);
  if (next.state?.names?.kept.size !== 1) return 'an expired name still keeps its address';
  if ([address, ''].includes(startContainer(next, 'vm'))) return 'an expired name is still blocked';
  const prefix = cluster.space.prefixOf(Number(other) >> 8);
  nodeAt(cluster, 0).take({ type: 'dropName', pool: lan.name, prefix });
  wait(cluster, 1_000);
  const fresh = startContainer(next, 'other');
  if (fresh === '') return 'a dropped name is still blocked';
  old.start();
  wait(cluster, minute);
  stopContainers(cluster, 'other');
  return startContainer(nodeAt(cluster, 3), 'other') === fresh
    ? undefined
    : 'the name went back to its old address';
}

export const stickyNameSituations = {
  movesAround,
  movesInLargeCluster,
  startedTwice,
  holderUnreachable,
  learnedLater,
  holderForgotten,
  holderLeft,
  stickyUntilFull,
  lastResortAwaited,
  stickyDuringCooldown,
  stickyAfterCooldown,
  freeAfterSlowLastResort: (sim: Simulator) => freeAfterLastResort(sim, 60, 1),
  freeAfterLastResorts: (sim: Simulator) => freeAfterLastResort(sim, 10, 7),
  freeAddressIsSlow,
  waitAfterPause,
  openBehindOffline: (sim: Simulator) => lastResortBehindOffline(sim, false),
  reserveBehindOffline: (sim: Simulator) => lastResortBehindOffline(sim, true),
  lastResortContended,
  lastResortUnclaimed,
  movesOnRelease,
  nodeDrained,
  expiredOrDropped,
};
