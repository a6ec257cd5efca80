// Once two copies of a database have run together, no host moves its clients before their copy is removed.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import type { DockerContainer } from '../containers/rundir/dockerNames.ts';
import type { MemberNames } from './claims.ts';
import { copiesToSend } from './copies.ts';
import { readCopies, writeCopies } from './copiesFile.ts';
import { ownContainers } from './ownContainers.ts';
import { type NameTable, nameTable } from './table.ts';

/** `booting`: the container exists, but Docker has not started yet. */
type Database = 'running' | 'replica' | 'stopped' | 'booting' | 'removed';
/** `silent`: the host is off, but still seems reachable. */
type Link = 'up' | 'silent' | 'down';

const hourMs = 3_600_000;
const names = ['shop-db-1', 'db', 'db.shop'];

function temporaryDirectory(): string {
  const path = mkdtempSync(`${tmpdir()}/copies-`);
  onTestFinished(() => rmSync(path, { recursive: true }));
  return path;
}

/** An agent, whose copy has the host's name as its address. */
class Host {
  database: Database = 'removed';
  link: Link = 'up';
  /** The copies that this host serves, and its warnings. */
  served: readonly string[] = [];
  said = '';
  /** Each host's copy that this one has ever served. */
  readonly history = new Set<string>();
  readonly name: string;
  readonly #stateDir = temporaryDirectory();
  #table: NameTable | undefined;
  #served: NameTable['served'] = new Map();
  #lists = new Map<string, MemberNames>();

  constructor(name: string) {
    this.name = name;
  }

  restartAgent(): void {
    this.#table = undefined;
    const stored = [...this.#served].map(([member, records]): [string, MemberNames] => [
      member,
      { records, projects: undefined },
    ]);
    this.#lists = new Map(stored);
  }

  reboot(): void {
    this.#served = new Map();
    this.restartAgent();
  }

  /** Asks one host for its names, and computes the table. */
  ask(other: Host, all: readonly Host[], nowMs: number): void {
    const replies = (this.#lists.get(other.name)?.replies ?? 0) + 1;
    const copies = copiesToSend(other.#copies(), other.name);
    if (other !== this && other.link === 'up')
      this.#lists.set(other.name, { ...other.#list(), copies, replies });
    this.#lists.set(this.name, this.#list());
    const unknown = { records: [], projects: undefined };
    this.#table = nameTable({
      byMember: new Map(all.map(({ name }) => [name, this.#lists.get(name) ?? unknown])),
      claims: [],
      received: [],
      containers: [],
      own: ownContainers(this.#containers(), []),
      self: this.name,
      servedBefore: this.#served,
      copiesBefore: this.#copies(),
      inUseBefore: [],
      isInPool: () => true,
      nowMs,
      isReachable: (member) => all.find(({ name }) => name === member)?.link !== 'down',
      hostOf: String,
    });
    this.#served = this.#table.served;
    const records = [...this.#served.values()].flat();
    this.served = records.flatMap(([name, address]) => (name === 'db.shop' ? address : []));
    this.said = this.#table.warnings.map((each) => `${each.message}. ${each.remedy}`).join('\n');
    for (const each of this.served) this.history.add(each);
  }

  store(): void {
    writeCopies(this.#stateDir, this.#copies());
  }

  #copies(): NameTable['copies'] {
    return this.#table?.copies ?? readCopies(this.#stateDir);
  }

  #addresses(): readonly string[] {
    return ['running', 'replica'].includes(this.database) ? [this.name] : [];
  }

  #list(): MemberNames {
    if (['booting', 'removed'].includes(this.database)) return { records: [], projects: [] };
    const addresses = this.#addresses();
    const stateful = this.database === 'running' ? addresses : [];
    const stopped = this.database === 'stopped' ? names : [];
    return {
      records: addresses.flatMap((address) => names.map((name) => [name, address] as const)),
      projects: [{ name: 'shop', addresses, stateful, stopped }],
    };
  }

  #containers(): readonly DockerContainer[] | undefined {
    if (this.database === 'booting') return undefined;
    if (this.database === 'removed') return [];
    const networks = [{ name: 'hedgerow', names, addresses: this.#addresses() }];
    const settings = { dependsOn: [], links: [], searchesDomain: false, isStateful: true };
    return [{ name: 'shop-db-1', project: 'shop', service: 'db', networks, ...settings }];
  }
}

/** birch runs the database, and cedar has its clients. alder has the lowest id, and is asked first. */
function createCluster() {
  const hosts = ['alder', 'birch', 'cedar'].map((name) => new Host(name));
  const [alder, birch, cedar] = hosts as [Host, Host, Host];
  let nowMs = 0;
  const settle = (laterMs = 0): void => {
    nowMs += laterMs;
    const running = hosts.filter(({ link }) => link === 'up');
    for (let round = 0; round < 3; round++)
      for (const host of running) for (const other of hosts) host.ask(other, hosts, nowMs);
    for (const host of running) host.store();
  };
  const change = (host: Host, changes: Partial<Pick<Host, 'database' | 'link'>>): void => {
    Object.assign(host, changes);
    settle();
  };
  change(birch, { database: 'running' });
  return { hosts, alder, birch, cedar, settle, change };
}

/** alder runs a leftover copy too. */
function withLeftover(): ReturnType<typeof createCluster> {
  const cluster = createCluster();
  cluster.change(cluster.alder, { database: 'running' });
  return cluster;
}

it('DNS does not switch to a second copy of a database until the stopped first one is removed', () => {
  const { birch, cedar, change } = withLeftover();
  expect(cedar.said).toMatch(
    /^[^\n]*Compare the data of shop-db-1 on alder, shop-db-1 on birch[^\n]*$/,
  );
  change(birch, { database: 'stopped' });
  expect(cedar.served).toEqual([]);
  expect(cedar.said).toMatch(
    /^db\.shop[^\n]*On birch, run "docker start shop-db-1".*"docker rm shop-db-1"[^\n]*$/,
  );
  change(birch, { database: 'running' });
  expect([cedar.served, [...cedar.history]]).toEqual([['birch'], ['birch']]);
  change(birch, { database: 'removed' });
  expect(cedar).toMatchObject({ served: ['alder'], said: '' });
});

it('DNS keeps serving the same one of two database copies through reboots of all hosts', () => {
  const { hosts, birch, cedar, change, settle } = withLeftover();
  change(birch, { link: 'down' });
  expect(cedar).toMatchObject({
    served: ['birch'],
    said: expect.stringContaining('forget birch'),
  });
  for (const host of hosts) host.reboot();
  settle(hourMs);
  change(birch, { link: 'up', database: 'booting' });
  cedar.restartAgent();
  settle(hourMs);
  change(birch, { database: 'running' });
  for (const host of [birch, cedar])
    expect([host.served, [...host.history]]).toEqual([['birch'], ['birch']]);
});

it('DNS keeps its copy of a database if that host reboots before it seems unreachable', () => {
  const { birch, cedar, change } = withLeftover();
  change(birch, { link: 'silent' });
  change(birch, { link: 'up', database: 'booting' });
  change(birch, { database: 'running' });
  expect([cedar.served, [...cedar.history]]).toEqual([['birch'], ['birch']]);
});

it('DNS waits without a limit for Docker to start a database copy', () => {
  const { birch, cedar, change, settle } = withLeftover();
  change(birch, { link: 'down' });
  change(birch, { link: 'up', database: 'booting' });
  settle(hourMs);
  expect(cedar.served).toEqual([]);
});

it('a host that joins while the served copy of a database is stopped does not serve the other copy', () => {
  const { hosts, birch, change, settle } = withLeftover();
  change(birch, { database: 'stopped' });
  const dogwood = new Host('dogwood');
  hosts.push(dogwood);
  settle();
  expect(dogwood.said).toContain('On birch, run "docker start shop-db-1"');
  change(birch, { database: 'running' });
  expect([...dogwood.history]).toEqual(['birch']);
});

it('DNS serves a redeployed database despite a stopped leftover copy, and does not switch when that copy starts', () => {
  const { alder, birch, cedar, change } = withLeftover();
  change(alder, { database: 'stopped' });
  expect(cedar).toMatchObject({ served: ['birch'], said: '' });
  change(birch, { database: 'removed' });
  change(birch, { database: 'running' });
  expect(cedar.served).toEqual(['birch']);
  change(birch, { database: 'stopped' });
  change(alder, { database: 'running' });
  expect([...cedar.history]).toEqual(['birch']);
});

it('DNS switches to the other copy of a database when the host of the served copy is forgotten', () => {
  const { hosts, birch, cedar, change, settle } = withLeftover();
  change(birch, { link: 'down' });
  hosts.splice(hosts.indexOf(birch), 1);
  settle();
  expect(cedar).toMatchObject({ served: ['alder'], said: '' });
});

it('DNS follows a database to a host on which a leftover copy once ran, after that copy was removed', () => {
  const { hosts, alder, birch, change } = withLeftover();
  change(alder, { database: 'removed' });
  change(birch, { database: 'stopped' });
  change(alder, { database: 'running' });
  for (const host of hosts) expect(host).toMatchObject({ served: ['alder'], said: '' });
});

it("DNS switches to a new copy of a database that started while the old copy's host was off but seemed reachable", () => {
  const { hosts, alder, birch, cedar, change } = createCluster();
  change(birch, { link: 'silent' });
  change(alder, { database: 'running' });
  change(birch, { link: 'down' });
  expect(cedar).toMatchObject({ served: ['alder'], said: '' });
  birch.reboot();
  change(birch, { link: 'up', database: 'stopped' });
  for (const host of hosts) expect(host).toMatchObject({ served: ['alder'], said: '' });
});

it("DNS follows a database that moved to another host while this host's agent was down", () => {
  const { alder, birch, cedar, change } = createCluster();
  change(cedar, { link: 'down' });
  change(birch, { database: 'stopped' });
  change(alder, { database: 'running' });
  cedar.restartAgent();
  change(cedar, { link: 'up' });
  expect(cedar).toMatchObject({ served: ['alder'], said: '' });
});

it('DNS serves all copies of a database once they are declared as replicas', () => {
  const { hosts, alder, birch, change } = withLeftover();
  for (const host of [alder, birch]) change(host, { database: 'replica' });
  for (const host of hosts) expect(host).toMatchObject({ served: ['alder', 'birch'], said: '' });
});

it("a Podman container counts as stopped for as long as Podman's storage has it", () => {
  const storage = temporaryDirectory();
  mkdirSync(`${storage}/overlay-containers/1d/userdata`, { recursive: true });
  const service = { name: 'db', project: 'shop' };
  const attached = [{ id: '1d', name: 'shop_db_1', project: 'shop', address: '10.0.0.1' }];
  const running = ownContainers(undefined, attached, storage);
  const container = running.runningAt('10.0.0.1');
  expect(container).toMatchObject({ container: 'shop_db_1', runtime: 'podman' });
  expect(running.findStopped(service, container)).toBeUndefined();
  const idle = ownContainers(undefined, [], storage);
  expect(idle.findStopped(service, container)).toEqual(container);
  rmSync(`${storage}/overlay-containers/1d`, { recursive: true });
  expect(idle.findStopped(service, container)).toBeUndefined();
});
