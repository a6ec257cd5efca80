import { beforeEach, expect, test } from 'vitest';
import { TestMachine } from './testMachine.ts';
import type { LeakCollector } from './types.ts';

const path = '/run/netns/web';

let machine: TestMachine;
let collector: LeakCollector;
let inode: string;
beforeEach(() => {
  machine = new TestMachine();
  collector = machine.collector();
  inode = machine.open(path);
  expect(machine.add('old', path)).toBe('10.1.0.16');
});

/** Runs the collector once a minute, and summarizes each report. */
async function looks(count: number): Promise<readonly string[]> {
  const told: string[] = [];
  for (let look = 0; look < count; look++) {
    machine.advanceClock(60_000);
    const reports = await collector.check(false);
    told.push(reports.map(({ state, reason }) => `${state}: ${reason}`).join());
  }
  return told;
}

/** `ip netns del web; ip netns add web`, and a container in it. */
function replace(as?: string): string {
  machine.advanceClock(1);
  if (as === undefined) machine.open(path);
  else machine.names.set(path, as);
  return machine.add('new', path);
}

test("the leak collector releases an address whose namespace was replaced by another container's at the same path", async () => {
  await looks(1);
  const next = replace();
  expect(await looks(2)).toEqual([
    expect.stringMatching(/^waiting: .*web is now a different namespace; it will be released/),
    'freed: /run/netns/web is now a different namespace',
  ]);
  expect(machine.held()).toEqual([next]);
  expect(await looks(3)).toEqual(['', '', '']);
});

test('the leak collector releases an address whose namespace was replaced by an empty one', async () => {
  await looks(1);
  machine.open(path);
  expect((await looks(2))[1]).toMatch(/^freed/);
  expect(machine.held()).toEqual([]);
});

test.each([
  ['another inode', () => undefined],
  ['the same inode', () => inode],
])(
  'the leak collector releases the address of a replaced namespace that it never saw, if the new one has %s',
  async (_, as) => {
    const next = replace(as());
    expect((await looks(2))[1]).toMatch(/^freed/);
    expect(machine.held()).toEqual([next]);
  },
);

test('a container that lives on in its namespace without a name keeps its address', async () => {
  machine.used.add(inode);
  await looks(1);
  replace();
  for (const told of (await looks(4)).slice(1)) expect(told).toMatch(/^kept: .*still in use/);
  expect(machine.held()).toContain('10.1.0.16');
});

test('a live container keeps its address if its namespace lost its name before the leak collector saw it', async () => {
  machine.used.add(inode);
  machine.liveAddresses.add('10.1.0.16');
  replace();
  for (const told of (await looks(4)).slice(1)) expect(told).toMatch(/^kept: .*has its address/);
  expect(machine.held()).toContain('10.1.0.16');
  machine.liveAddresses.clear();
  expect((await looks(1))[0]).toMatch(/^freed/);
});

test('an ADD into an occupied namespace, which the main plugin then refuses, releases no other address', async () => {
  await looks(1);
  for (const id of ['b', 'c', 'd']) {
    machine.advanceClock(1);
    machine.add(id, path);
    expect((await looks(1))[0]).toMatch(/^(waiting|kept)/);
    machine.del(id);
  }
  expect(machine.held()).toEqual(['10.1.0.16']);
});

test('the leak collector keeps library allocations that share a namespace', async () => {
  for (const containerId of ['a', 'b']) {
    machine.advanceClock(1);
    machine.addFor({ network: 'library', containerId, ifname: 'lib0' }, path);
  }
  machine.del('old');
  expect(await looks(3)).toEqual(['', '', '']);
  expect(machine.held()).toHaveLength(2);
});

test('an address that another container still has is kept, although its own namespace has ended', async () => {
  await looks(1);
  machine.liveAddresses.add('10.1.0.16');
  replace();
  expect((await looks(2))[1]).toMatch(/^kept: .*has its address/);
});

test('an address is kept while some container cannot be inspected', async () => {
  machine.addressError = 'Cannot inspect all containers.';
  replace();
  expect((await looks(2))[1]).toMatch(/^kept: .*Cannot inspect/);
});

test('a container whose namespace was never seen keeps its address after its successor ends and the agent restarts', async () => {
  machine.used.add(inode);
  machine.liveAddresses.add('10.1.0.16');
  replace();
  await looks(1);
  machine.del('new');
  machine.names.delete(path);
  collector = machine.collector();
  expect((await looks(2))[1]).toMatch(/^kept: .*has its address/);
});

test('the leak collector releases nothing for a namespace of the same name in a directory mounted over the first', async () => {
  await looks(1);
  machine.directories.set('/run/netns', '0:2');
  machine.open(path);
  expect((await looks(2))[1]).toMatch(/^kept: .*no longer the directory/);
});

test.each([
  ['the same container', { containerId: 'old', ifname: 'eth0' }],
  ['another interface', { containerId: 'other', ifname: 'net1' }],
])('a renamed namespace keeps its address after an ADD there for %s', async (_, attachment) => {
  await looks(1);
  machine.names.delete(path);
  machine.names.set('/run/netns/renamed', inode);
  machine.addFor({ network: 'second', ...attachment }, '/run/netns/renamed');
  expect((await looks(2))[1]).toMatch(/^kept: .*still in use/);
  expect(machine.held()).toHaveLength(2);
});
