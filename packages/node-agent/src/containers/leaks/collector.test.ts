import { beforeEach, describe, expect, test } from 'vitest';
import { minCheckGapMs } from './collector.ts';
import { TestMachine } from './testMachine.ts';
import type { LeakCollector } from './types.ts';

const minuteMs = 60_000;
const path = '/run/netns/cni-1';

let machine: TestMachine;
let collector: LeakCollector;
let inode: string;
beforeEach(() => {
  machine = new TestMachine();
  collector = machine.collector();
  inode = machine.open(path);
  machine.add('c1', path);
});

/** Runs the collector once a minute, and summarizes its last report. */
async function looks(count: number, dry = false): Promise<readonly string[]> {
  let told: readonly string[] = [];
  for (let look = 0; look < count; look++) {
    machine.advanceClock(minuteMs);
    told = (await collector.check(dry)).map(({ state, reason }) => `${state}: ${reason}`);
  }
  return told;
}

describe('an attachment whose namespace is gone', () => {
  test("is released at the leak collector's second check, with all its files", async () => {
    expect(await looks(3)).toEqual([]);
    machine.names.delete(path);
    expect(await looks(1)).toEqual([
      expect.stringMatching(/^waiting: .*is gone; it will be released/),
    ]);
    expect(machine.held()).toHaveLength(1);
    machine.advanceClock(minuteMs);
    expect(await collector.check(false)).toEqual([
      {
        address: '10.1.0.16',
        pool: 'default',
        network: 'pods',
        container: 'c1',
        interface: 'eth0',
        netns: path,
        state: 'freed',
        reason: `${path} is gone`,
      },
    ]);
    expect(machine.held()).toEqual([]);
    expect(machine.files.tree().filter((name) => name.includes('c1:eth0'))).toEqual([]);
    expect(await looks(2)).toEqual([]);
  });

  // A broken runtime can fill a node by restarting a short-lived container without ever sending a DEL.
  test('is released if only its ADD, and never the leak collector, saw the namespace', async () => {
    machine.isSeenByAdd = true;
    machine.open('/run/netns/short');
    machine.add('c2', '/run/netns/short');
    machine.names.delete('/run/netns/short');
    expect(await looks(1)).toEqual([expect.stringMatching(/^waiting: /)]);
    expect(await looks(1)).toEqual([expect.stringMatching(/^freed: /)]);
    expect(machine.held()).toHaveLength(1);
  });

  test('is not released by checks in quick succession', async () => {
    await looks(1);
    machine.names.delete(path);
    for (let look = 0; look < 10; look++) {
      machine.advanceClock(minCheckGapMs / 10 - 1);
      expect((await collector.check(false))[0]?.state).toBe('waiting');
    }
    expect(machine.held()).toHaveLength(1);
  });

  test('is reported but not released by a dry run', async () => {
    await looks(1);
    machine.names.delete(path);
    expect(await looks(5, true)).toEqual([`due: ${path} is gone`]);
    expect(machine.held()).toHaveLength(1);
  });

  test('is released after a restart of the agent, which needs two new checks', async () => {
    await looks(1);
    machine.names.delete(path);
    await looks(1);
    collector = machine.collector();
    expect((await looks(1))[0]).toMatch(/^waiting/);
    expect((await looks(1))[0]).toMatch(/^freed/);
  });

  test('is released although a new namespace reuses the inode', async () => {
    await looks(1);
    machine.names.delete(path);
    await looks(1);
    machine.used.add(inode);
    expect((await looks(1))[0]).toMatch(/^freed/);
  });

  test('is released although a new container reused the inode before the next check', async () => {
    await looks(1);
    machine.names.clear();
    machine.names.set('/run/netns/cni-2', inode);
    const next = machine.add('c2', '/run/netns/cni-2');
    expect((await looks(1))[0]).toMatch(/^waiting/);
    expect((await looks(1))[0]).toMatch(/^freed/);
    expect(machine.held()).toEqual([next]);
  });

  test('is released although its ADD never finished', async () => {
    const [address] = machine.held();
    const entry = machine.files.tree().find((name) => name.includes(`/${address}/`)) ?? '';
    machine.files.unlink(entry.split(' ')[0] ?? '');
    await looks(1);
    machine.names.delete(path);
    await looks(2);
    expect(machine.files.tree().filter((name) => name.includes('c1:eth0'))).toEqual([]);
  });
});

describe('the leak collector keeps an attachment', () => {
  async function expectKept(reason: RegExp): Promise<void> {
    for (const told of await looks(5)) expect(told).toMatch(reason);
    expect(machine.held()).toContain('10.1.0.16');
  }

  test('when its namespace was never seen: another mount namespace may have it', async () => {
    machine.names.delete(path);
    await expectKept(/^kept: .*never seen here/);
  });
  test('when its namespace path was only ever a plain file', async () => {
    machine.names.set(path, '');
    await expectKept(/^kept: .*no namespace is visible/);
    machine.names.delete(path);
    await expectKept(/^kept: .*never seen here/);
  });
  test('while the directory of namespaces is missing as a whole', async () => {
    await looks(1);
    machine.directories.clear();
    machine.names.clear();
    await expectKept(/^kept: .*ENOENT/);
  });
  test('while the directory of namespaces cannot be read', async () => {
    await looks(1);
    machine.names.delete(path);
    machine.directoryError = '/run/netns cannot be read (EACCES)';
    await expectKept(/^kept: .*EACCES/);
  });
  test('when another directory is mounted over the one that held its namespace', async () => {
    await looks(1);
    machine.names.clear();
    machine.directories.set('/run/netns', '7:1');
    await expectKept(/^kept: .*no longer the directory/);
  });
  test('while a process is in its namespace, also when all names are gone at once', async () => {
    machine.used.add(inode);
    await looks(1);
    machine.names.clear();
    await expectKept(/^(waiting|kept: .*still in use)/);
    machine.used.clear();
    expect((await looks(1))[0]).toMatch(/^freed/);
  });
  test('while its namespace exists under another path, where other containers are added and deleted', async () => {
    await looks(1);
    machine.names.clear();
    machine.names.set('/run/other', inode);
    machine.directories.set('/run', '0:2');
    for (const container of ['c2', 'c3', 'c4']) {
      machine.add(container, '/run/other');
      expect((await looks(1)).at(-1)).toMatch(/^(waiting|kept: .*still in use)/);
      machine.del(container);
    }
    expect(machine.held()).toEqual(['10.1.0.16']);
  });
  test('while it cannot read which namespaces processes are in', async () => {
    await looks(1);
    machine.names.clear();
    machine.procError = 'run as root';
    await expectKept(/^(waiting|kept: run as root)/);
  });
  test('when its namespace comes back at the last moment', async () => {
    await looks(1);
    machine.names.clear();
    await looks(1);
    machine.beforeFinalCheck = () => machine.open(path);
    expect(await looks(1)).toEqual([`kept: ${path} exists again`]);
    expect(machine.held()).toEqual(['10.1.0.16']);
    expect(machine.add('c1', path)).toBe('held');
  });
  test('when a check failed between the two that found its namespace gone', async () => {
    await looks(1);
    machine.names.clear();
    await looks(1);
    machine.directoryError = 'EIO';
    await looks(1);
    machine.directoryError = undefined;
    expect((await looks(1))[0]).toMatch(/^waiting/);
  });
  test('when it was added again in another namespace without a DEL', async () => {
    await looks(1);
    machine.names.clear();
    await looks(1);
    machine.open('/run/netns/cni-2');
    let address = '';
    machine.beforeFinalCheck = () => {
      address = machine.add('c1', '/run/netns/cni-2');
    };
    await looks(1);
    machine.beforeFinalCheck = () => {};
    expect(await looks(3)).toEqual([]);
    expect(machine.held()).toEqual([address]);
  });
  test('when a write to the run directory fails, and releases it at the next check', async () => {
    await looks(1);
    machine.names.clear();
    await looks(1);
    const broken = { ...machine.files, unlink: () => 'EIO' as const };
    const before = machine.files.tree();
    const spoilt = machine.collector(broken);
    await spoilt.check(false);
    machine.advanceClock(minuteMs);
    expect((await spoilt.check(false))[0]?.reason).toMatch(/EIO/);
    expect(machine.held()).toEqual(['10.1.0.16']);
    expect(before.filter((name) => !machine.files.tree().includes(name))).toEqual([]);
    expect((await looks(1))[0]).toMatch(/^freed/);
  });
  test.each([
    ['', /specified no namespace/],
    ['netns/a', /not a plain absolute path/],
    ['/run/netns/../netns/a', /not a plain absolute path/],
    ['/run/netns/', /not a plain absolute path/],
    ['/proc/4711/ns/net', /refers to a process/],
  ])('when its namespace path is "%s"', async (netns, reason) => {
    machine = new TestMachine();
    collector = machine.collector();
    machine.add('c1', netns);
    expect((await looks(4))[0]).toMatch(reason);
    expect(machine.held()).toHaveLength(1);
  });
});
