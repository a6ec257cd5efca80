// Situations for addresses that follow names, with the files and the code of the plugin. Each says what is wrong, or nothing.
import type { Cluster, SimNode } from '@hedgerow/core/testing';
import { claimsRunDir } from '../../../packages/node-agent/src/testing/claimsRunDir.ts';
import { at, clusterOf, forget, minute, separate, type Testing, tuning, wait } from './stage.ts';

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
const usable = 28;
const small = { ...tuning, lowFree: 1, highFree: 1, withdrawAfterMs: 10_000 };

/** `vm` runs on the node `old`, which is not the first. */
function stage(all: Testing, more: object = {}, size = 4) {
  const options = { pools: [lan], tuning: small, runDir: claimsRunDir, ...more };
  const cluster = clusterOf(all, 7, size, options);
  const [old, next] = [at(cluster, 2), at(cluster, 1)];
  return { cluster, old, next, address: start(old, 'vm') };
}

/** The addresses that a new container has after this time, as a string; empty if it has none. */
export function start(node: SimNode, name?: string, withinMs: number = 6_000): string {
  const before = new Set(node.containers.running);
  node.containers.add(name);
  wait(node.cluster, withinMs);
  return node.containers.running.find((each) => !before.has(each))?.addresses.join() ?? '';
}

/** Stops all containers of a name. */
export function stop({ nodes }: Cluster, name: string): void {
  for (const { containers } of nodes) {
    for (const each of containers.running.filter((one) => one.name === name))
      containers.del(containers.running.indexOf(each));
  }
}

function isolate(node: SimNode): void {
  for (const other of node.cluster.nodes) if (other !== node) separate(node.cluster, node, other);
}

function reboot(node: SimNode): void {
  node.crash('reboot', true);
  node.containers.reboot();
  node.start();
  wait(node.cluster, minute);
}

/** Starts containers without a name until one gets no address, or so many run. */
function fill(node: SimNode, maxCount: number): readonly string[] {
  const got: string[] = [];
  while (got.length < maxCount) {
    const address = start(node) || start(node);
    if (address === '') break;
    got.push(address);
  }
  return got;
}

function movesAround(all: Testing): string | undefined {
  const { cluster, address } = stage(all, { pools: [lan, lan6] });
  for (const index of [1, 3, 2, 2, 0]) {
    stop(cluster, 'vm');
    const got = start(at(cluster, index), 'vm', 3_000);
    if (got !== address || got === '')
      return `the name has [${got}] on n${index}, not [${address}]`;
  }
  return cluster.violation?.message;
}

/** Most nodes are not connected to each other. */
function movesInCrowd(all: Testing): string | undefined {
  const tuned = { ...small, meshUpTo: 4, neighbours: 1, reserveBlocks: 0 };
  const { cluster, address } = stage(
    all,
    { pools: [{ ...lan, prefix: '10.32.0.0/25' }], tuning: tuned },
    20,
  );
  const unaware = cluster.nodes.find(({ state }) => state?.names?.kept.size !== 1);
  if (unaware !== undefined) return `${unaware.name} has not learned of the name`;
  stop(cluster, 'vm');
  return start(at(cluster, 17), 'vm') === address ? undefined : 'the address did not follow';
}

function startedTwice(all: Testing): string | undefined {
  const { cluster, next, address } = stage(all);
  if (start(next, 'vm') !== '') return 'a name got an address while its container runs';
  stop(cluster, 'vm');
  wait(cluster, minute);
  at(cluster, 3).containers.add('vm');
  start(next, 'vm');
  const got = cluster.nodes.flatMap(({ containers }) =>
    containers.running.map((each) => each.addresses),
  );
  return got.join() === address ? undefined : `two containers of one name got [${got}]`;
}

function holderUnreachable(all: Testing): string | undefined {
  const { cluster, old, next, address } = stage(all);
  isolate(old);
  reboot(next);
  for (const other of [at(cluster, 0), at(cluster, 3)]) separate(cluster, next, other);
  next.crash('crash', false);
  next.start();
  wait(cluster, minute);
  if (start(next, 'vm') !== '') return 'a restarted node forgot a name';
  if (start(at(cluster, 3), 'new') === '') return 'an unreachable node blocks a new name';
  cluster.links.mendAll();
  reboot(old);
  return start(next, 'vm') === address ? undefined : 'the address did not follow after a reboot';
}

/** The name starts while one node is down. */
function learnedLater(all: Testing): string | undefined {
  const { cluster, old, next } = stage(all);
  next.crash('crash', false);
  start(old, 'late');
  old.crash('crash', false);
  next.start();
  wait(cluster, 10_000);
  return start(next, 'late') === '' ? undefined : 'a node did not learn a name from third nodes';
}

function holderForgotten(all: Testing): string | undefined {
  const { cluster, old, next, address } = stage(all, { pools: [{ ...lan, stickyMs: 3 * minute }] });
  all.bury(old, 'die');
  wait(cluster, 5_000);
  forget(cluster, old, false);
  wait(cluster, 4 * minute);
  if (start(next, 'vm') !== '') return 'a name got an address during the hold-down';
  wait(cluster, 90_000);
  const others = Array.from({ length: usable - 1 }, () => start(at(cluster, 0), undefined, 1_500));
  const block = `${lan.name} ${cluster.space.prefixOf(Number(address) >> 8)}`;
  if (cluster.nodes.some(({ state }) => state?.blocks.has(block)))
    return 'a node opened a kept address that no container had requested';
  if (others.includes(address)) return 'the heir gave the address to another container';
  return start(next, 'vm') === address ? cluster.violation?.message : 'the address was lost';
}

function holderLeft(all: Testing): string | undefined {
  const { cluster, old, next, address } = stage(all);
  stop(cluster, 'vm');
  old.isLeaving = true;
  old.take({ type: 'leave' });
  wait(cluster, 3 * minute);
  if (old.isUp) return 'the situation does not come about: the node has not left';
  return start(next, 'vm') === address ? cluster.violation?.message : 'the address was lost';
}

/** The address stays with its name until no other is free. */
function keptUntilFull(all: Testing): string | undefined {
  const { cluster, old, next, address } = stage(all, {
    pools: [{ ...lan, stickyMs: 600 * minute }],
  });
  stop(cluster, 'vm');
  wait(cluster, minute);
  const got = [...fill(old, 6), ...fill(next, 12)];
  if (got.includes(address)) return 'a kept address was given away while others are free';
  fill(next, usable);
  const used = cluster.nodes.flatMap(({ containers }) =>
    containers.running.map((each) => each.addresses.join()),
  );
  return used.includes(address)
    ? cluster.violation?.message
    : 'a full pool withholds a kept address';
}

/** A plugin gives up as soon as a survey has a result, so there must be none while the kept address is fetched. */
function lastResortAwaited(all: Testing): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute };
  const { cluster, next } = stage(all, { pools: [pool], linkMs: 60 });
  stop(cluster, 'vm');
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
function keptDuringCooldown(all: Testing): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute, restMs: minute };
  const { cluster, next, address } = stage(all, { pools: [pool] });
  stop(cluster, 'vm');
  wait(cluster, 2 * minute);
  const [released, ...others] = fill(next, 4);
  if (others.length < 3) return 'the situation does not come about: the pool is not used up';
  next.containers.del(0);
  const third = at(cluster, 3);
  if (start(third) === address) return 'a name loses its address while a free one is in cooldown';
  wait(cluster, minute);
  return start(third) === released ? cluster.violation?.message : 'the free address does not move';
}

/** Only a kept address is left, and no block is in cooldown. L8 applies, because the faults ended long ago. */
function keptAfterCooldown(all: Testing): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/29', stickyMs: 600 * minute };
  const { cluster, next, address } = stage(all, { pools: [pool] });
  stop(cluster, 'vm');
  cluster.heal();
  wait(cluster, 3 * minute);
  if (fill(next, 4).length < 4) return 'the situation does not come about: the pool is not used up';
  const got = start(next);
  if (cluster.violation) return cluster.violation.message;
  return got === address ? undefined : 'a full pool withholds a kept address';
}

/** On slow links a free address of another node takes longer than the wait before the last resort. */
function freeAddressIsSlow(all: Testing): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old } = stage(all, { pools: [pool], linkMs: 300 });
  wait(cluster, minute);
  const stickyAddress = old.containers.running[0]?.addresses.join() ?? '';
  stop(cluster, 'vm');
  wait(cluster, minute);
  // Each pair has one container for the node's spare address, and one that waits for another node.
  for (let pair = 0; pair < 4; pair++) {
    old.containers.add();
    start(old, undefined, minute);
  }
  const got = old.containers.running.map(({ addresses }) => addresses.join());
  if (stickyAddress === '' || got.length < 8)
    return 'the situation does not come about: an ADD failed';
  return got.includes(stickyAddress)
    ? 'a kept address was given away while a free one was on its way'
    : cluster.violation?.message;
}

/** In a full pool a container takes a kept address. Then a free one appears on another node, and the next container must wait for that. */
function freeAfterLastResort(all: Testing, linkMs: number, count: number): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old, next } = stage(all, { pools: [pool], linkMs });
  const names = Array.from({ length: 9 }, (_, index) => `vm${index}`);
  for (const name of names) start(old, name);
  fill(old, 13);
  for (const name of names) stop(cluster, name);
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
function waitAfterPause(all: Testing): string | undefined {
  const { cluster, old } = stage(all);
  stop(cluster, 'vm');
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
function lastResortBehindOffline(all: Testing, isInReserve: boolean): string | undefined {
  const pool = { ...lan, stickyMs: 600 * minute };
  const { cluster, old, next, address } = stage(all, { pools: [pool] }, 5);
  const edge = at(cluster, 3);
  edge.offlineBlocks = 20;
  reboot(edge);
  const names = Array.from({ length: 20 }, (_, index) => `edge${index}`);
  for (const name of names) start(edge, name, 1_000);
  fill(edge, usable);
  for (const name of names) stop(cluster, name);
  wait(cluster, minute);
  stop(cluster, 'vm');
  if (isInReserve) {
    old.isLeaving = true;
    old.take({ type: 'leave' });
  }
  wait(cluster, 3 * minute);
  const got = start(next);
  return got === address
    ? cluster.violation?.message
    : `the container got [${got}], not [${address}]`;
}

/** Containers on six nodes want the same kept address first. Each must get one within its wait. */
function lastResortContended(all: Testing): string | undefined {
  const pool = { ...lan, prefix: '10.32.0.0/28', stickyMs: 600 * minute };
  const { cluster, old } = stage(all, { pools: [pool] }, 7);
  const others = cluster.nodes.filter((node) => node !== old);
  for (const { name } of others) start(old, name);
  fill(old, 13);
  for (const { name } of others) stop(cluster, name);
  wait(cluster, minute);
  for (const { containers } of others) containers.add();
  wait(cluster, 6_000);
  const starved = others.find(({ containers }) => containers.running.length === 0);
  return starved ? `the container on ${starved.name} got no address` : cluster.violation?.message;
}

/** The owner's announcement of the release, and no timer, makes the waiting node ask again. That request is enough. */
function movesOnRelease(all: Testing): string | undefined {
  const { cluster, old, next } = stage(all);
  start(next, 'vm', 1_100);
  old.pollSoon(0);
  stop(cluster, 'vm');
  wait(cluster, 190);
  return next.containers.running.length === 1
    ? cluster.violation?.message
    : 'a move waits for a timer';
}

/** More addresses move than the donor's rate limit allows for other waiting containers. */
function nodeDrained(all: Testing): string | undefined {
  const tuned = { ...small, grantBurst: 4, grantsPerMinute: 24 };
  const { cluster, old, next } = stage(all, { pools: [lan, lan6], tuning: tuned });
  const names = Array.from({ length: 20 }, (_, index) => `web${index}`);
  const had = names.map((name) => start(old, name));
  wait(cluster, minute);
  for (const name of names) stop(cluster, name);
  for (const name of names) next.containers.add(name);
  wait(cluster, 6_000);
  const moved = next.containers.running.filter(
    ({ name = '', addresses }) => addresses.join() === had[names.indexOf(name)],
  );
  return moved.length === names.length
    ? cluster.violation?.message
    : `only ${moved.length} names moved`;
}

function expiredOrDropped(all: Testing): string | undefined {
  const { cluster, old, next, address } = stage(all);
  const other = start(old, 'other');
  stop(cluster, 'vm');
  wait(cluster, 5_000);
  old.crash('crash', false);
  if (start(next, 'vm') !== '') return 'a name lost its address before its time';
  wait(cluster, stickyMs);
  if (next.state?.names?.kept.size !== 1) return 'an expired name still keeps its address';
  if ([address, ''].includes(start(next, 'vm'))) return 'an expired name is still blocked';
  const prefix = cluster.space.prefixOf(Number(other) >> 8);
  at(cluster, 0).take({ type: 'dropName', pool: lan.name, prefix });
  wait(cluster, 1_000);
  const fresh = start(next, 'other');
  if (fresh === '') return 'a dropped name is still blocked';
  old.start();
  wait(cluster, minute);
  stop(cluster, 'other');
  return start(at(cluster, 3), 'other') === fresh
    ? undefined
    : 'the name went back to its old address';
}

export const following = {
  movesAround,
  movesInCrowd,
  startedTwice,
  holderUnreachable,
  learnedLater,
  holderForgotten,
  holderLeft,
  keptUntilFull,
  lastResortAwaited,
  keptDuringCooldown,
  keptAfterCooldown,
  freeAfterSlowLastResort: (all: Testing) => freeAfterLastResort(all, 60, 1),
  freeAfterLastResorts: (all: Testing) => freeAfterLastResort(all, 10, 7),
  freeAddressIsSlow,
  waitAfterPause,
  openBehindOffline: (all: Testing) => lastResortBehindOffline(all, false),
  reserveBehindOffline: (all: Testing) => lastResortBehindOffline(all, true),
  lastResortContended,
  movesOnRelease,
  nodeDrained,
  expiredOrDropped,
};
