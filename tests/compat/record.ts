// Records what a release stores: `node -C hedgerow-source tests/compat/record.ts COMMIT VERSION`, as root, once for each release. It builds that commit,
// runs three of its agents and its library on loopback and two agents in network namespaces, and writes tests/compat/releases/VERSION.json.
// A recording is never changed afterwards. The recorders load the release's internal modules by path and name, so they fit only the release that is being made.

import { copyFileSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Status } from '@hedgerow/node-agent';
import { type AgentProcess, callLocalApi } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { type ReleaseBuild, releaseBuild } from '../support/releases.ts';
import { mustRun } from '../support/run.ts';
import { createHome, createNode, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { recordBackup } from './recordBackup.ts';
import { recordEncrypted } from './recordEncrypted.ts';
import {
  currentBootId,
  holdRecordedAddresses,
  type RecordedContainer,
  type Recording,
  recordedAddress,
  recordingsDir,
} from './recording.ts';
import { recordNotes } from './recordNotes.ts';
import { recordRanges } from './recordRanges.ts';
import { recordReplies } from './recordReplies.ts';
import { cordoned, sampleMessages } from './sampleMessages.ts';
import { packTree } from './storedTree.ts';

const [release = '', version = ''] = process.argv.slice(2);

const pools = [
  'default=10.45.0.0/24,block=29',
  'six=fd00:45::/116,block=124,subnet=block',
  // Its ranges need feature level 8. The static area keeps the named range from the other hosts.
  'wide=10.50.0.0/16,block=22,subnet=block,static=10.50.0.0/20',
];
const namedRangesByNode: Readonly<Record<string, readonly string[]>> = { birch: ['10.50.8.0/22'] };
const paths = ['status', 'map', 'addresses', 'members', 'pools', 'tokens', 'authorities'];
const agentFlags = ['--leak-collection', 'off', '--low-free', '2', '--high-free', '16'];
/** So that the databases hold a checkpoint and pinned offline blocks. */
const checkpointAndPinFlags = [
  '--checkpoint-entries=20',
  '--checkpoint-interval=1s',
  '--offline-blocks=1',
  '--pin-blocks=on',
];

/** A value that is not the default for each key of the configuration file. */
const settings: Readonly<Record<string, unknown>> = {
  state: '/srv/hedgerow',
  run: '/run/addresses',
  'log-level': 'warn',
  json: true,
  pool: pools,
  cluster: 'recorded',
  founders: '/etc/hedgerow/founders.yaml',
  members: 12,
  authority: [],
  listen: ['/ip4/0.0.0.0/tcp/4800'],
  advertise: ['/ip4/192.0.2.7/tcp/4800'],
  name: 'birch',
  ephemeral: true,
  zone: 'rack-2',
  'node-address': ['192.0.2.7'],
  peer: ['/ip4/192.0.2.8/tcp/4800'],
  routes: 'wireguard',
  'tunnel-port': 4803,
  'tunnel-mtu': 1400,
  'export-table': 120,
  'hold-down-probe': 'off',
  'preserve-source': 'on',
  forwarding: 'accept',
  'masquerade-network': '/etc/cni/net.d/10-hedgerow.conflist',
  dns: 'on',
  'leak-collection': 'off',
  'probe-addresses': 'on',
  'container-node': 'on',
  http: '127.0.0.1:4801',
  ui: '127.0.0.1:4802',
  'low-free': 5,
  'high-free': 50,
  'reserve-blocks': 3,
  range: ['10.50.8.0/22'],
  'offline-blocks': 2,
  'pin-blocks': 'on',
  rejoin: '/etc/hedgerow/token',
  heartbeat: '7s',
  'reclaim-delay': '20m',
  'forget-after': '3h',
  'hold-down': '36h',
  rest: '36h',
  'checkpoint-entries': 500,
  'checkpoint-interval': '2h',
};

async function recordConfig({ tree }: ReleaseBuild, home: string): Promise<Recording['config']> {
  const source = join(tree, 'packages/node-agent/dist/cli/config');
  const { allOptions } = await import(join(source, 'options.js'));
  const { loadConfig } = await import(join(source, 'load.js'));
  const lines = allOptions.map(({ key }: { key: string }) => {
    if (!(key in settings)) throw new Error(`Give the new key "${key}" a value in record.ts.`);
    return `${key}: ${JSON.stringify(settings[key])}\n`;
  });
  const file = join(home, 'config.yaml');
  writeFileSync(file, lines.join(''));
  const loaded = loadConfig({ flags: {}, env: {}, file });
  if (!loaded.ok) throw new Error(loaded.error.message);
  return { text: lines.join(''), read: loaded.value.config };
}

/** The samples, and three of different lengths from each of the codec's generators. */
async function recordMessages({ tree }: ReleaseBuild): Promise<NonNullable<Recording['direct']>> {
  const codec = join(tree, 'packages/core/src/codec');
  const { messages } = await import(join(codec, 'messages.fixture.ts'));
  const { decodeMessage, encodeMessage } = await import(join(codec, 'message.ts'));
  const { sample } = createRequire(join(codec, 'message.ts'))('fast-check');
  const protocols = await import(
    join(tree, 'packages/node-agent/dist/member/transport/protocols.js')
  );
  const drawn: unknown[][] = await Promise.all(
    messages.map(([, arbitrary]: readonly unknown[]) =>
      sample(arbitrary, { seed: 1, numRuns: 30 }),
    ),
  );
  const encoded = drawn.flatMap((samples) =>
    samples
      .map((message) => Buffer.from(encodeMessage(message)).toString('base64'))
      .sort((one, other) => one.length - other.length)
      .filter((_, at) => at % 10 === 0),
  );
  for (const message of sampleMessages) {
    const bytes = encodeMessage(message);
    const read = decodeMessage(bytes);
    if (!read.ok) throw new Error(`Correct sampleMessages.ts: ${read.error.message}`);
    encoded.push(Buffer.from(bytes).toString('base64'));
  }
  const version = Number(protocols.directProtocol('').split('/').at(-1));
  return { version, messages: encoded, cordoned };
}

/** The longest message of each type that the release's replicas send in a few simulated runs, with and without a conditional release, and one with `mustSuspend`. */
async function recordNameLogMessages({ tree }: ReleaseBuild): Promise<readonly string[]> {
  const { World } = await import(join(tree, 'tests/sim/nameLog/world.ts'));
  const { simulateNameLog } = await import(join(tree, 'tests/sim/nameLog/simulate.ts'));
  const { decodeMessage, encodeMessage } = await import(
    join(tree, 'packages/core/src/nameLog/wire.ts')
  );
  const longestByKind = new Map<string, Uint8Array>();
  const { transmit } = World.prototype;
  World.prototype.transmit = function (from: unknown, to: string, bytes: Uint8Array) {
    const { type } = decodeMessage(bytes);
    const kind = `${type} ${Buffer.from(bytes).includes('"conditional"')}`;
    if (bytes.length > (longestByKind.get(kind)?.length ?? 0)) longestByKind.set(kind, bytes);
    transmit.call(this, from, to, bytes);
  };
  for (const seed of [2, 4, 5]) simulateNameLog(seed);
  const suspending = { ...decodeMessage(longestByKind.get('state false')), mustSuspend: true };
  return [...longestByKind.values(), encodeMessage(suspending)].map((bytes) =>
    Buffer.from(bytes).toString('base64'),
  );
}

/** The pools other than `default`, by the number of the container that uses one. */
const poolByContainer: Readonly<Record<number, string>> = { 2: 'added', 3: 'lan', 4: 'wide' };

/** Two pools at once, a pod's name, a sticky name, and an address in cooldown. */
async function startContainers(
  build: ReleaseBuild,
  { place }: TestNode,
): Promise<readonly RecordedContainer[]> {
  const containers: RecordedContainer[] = [];
  for (let count = 0; count < 11; count++) {
    const id = `${place.name}-${count}`;
    const single = poolByContainer[count] ?? 'default';
    const poolNames = count < 2 ? ['default', 'six'] : [single];
    const ipam = { type: 'hedgerow-ipam', pools: poolNames, runDir: place.runDir, waitMs: 30_000 };
    const config = { cniVersion: '1.0.0', name: 'pods', ipam };
    const args = `IgnoreUnknown=1;K8S_POD_NAMESPACE=shop;K8S_POD_NAME=${id}`;
    const call = { plugin: build.hedgerowIpam, containerId: id, config, args };
    const added = await callCni({ ...call, verb: 'ADD' });
    addressOf(added);
    if (count === 5) await callCni({ ...call, verb: 'DEL' });
    else containers.push({ id, pools: poolNames, result: added.answer as never });
  }
  return containers;
}

/** What an operator does that leaves signed entries and rows behind. */
async function runOperatorCommands(first: TestNode, home: string, { hedgerow }: ReleaseBuild) {
  await first.json('pool', 'add', 'added=10.46.0.0/24,block=28,sticky=1h', '--yes');
  await first.json('pool', 'set', 'default', 'exclude=10.45.0.240/29');
  const lan = 'lan=10.47.0.0/25,range=10.47.0.16-10.47.0.47,static=10.47.0.8/30,sticky=1d';
  await first.json('pool', 'add', lan, '--yes');
  await first.json('pool', 'grow', 'lan', '10.47.0.0/24', '--yes');
  await first.json('token', 'create', '--uses', '1');
  const unused = (await first.json<{ id: string; used: number }[]>('token', 'ls')).at(-1);
  const folder = join(home, 'sealed');
  const [key, file] = [join(folder, 'authority.key'), join(home, 'passphrase')];
  const passphrase = 'only for tests';
  mkdirSync(folder);
  copyFileSync(join(first.place.stateDir, 'authority.key'), key);
  writeFileSync(file, passphrase);
  await mustRun(hedgerow, ['authority', 'seal', key, '--new-passphrase-file', file]);
  await first.json('token', 'revoke', unused?.id ?? '');
  return { passphrase, files: packTree(folder) };
}

/** Allocates durable addresses in an ordinary pool and in the name log. Returns what the second node lists afterwards. */
async function allocateDurable(first: TestNode, second: TestNode): Promise<Recording['durable']> {
  await first.json('pool', 'add', 'shared=10.48.0.0/24,durable=only', '--yes');
  for (const name of ['laptop', 'released', 'phone'])
    await until(`${name} has an address`, () => first.json('addr', 'add', name, '--pool=shared'));
  await first.json('addr', 'rm', 'released');
  await callLocalApi(first.place, '/v1/durable/update', { name: 'phone', value: { owner: 'ada' } });
  await until('the VM has an address', () => second.json('addr', 'add', 'vm', '--pool=added'));
  const { stdout } = await second.cli('addr', 'export');
  return JSON.parse(stdout, (key, value) => (key === 'poolDefinitions' ? undefined : value));
}

async function fetchApiResponses(agent: AgentProcess): Promise<Record<string, unknown>> {
  const answers = paths.map(async (name) => [`/v1/${name}`, await agent.ask(`/v1/${name}`)]);
  const find = '/v1/durable/find';
  const shared = { [find]: await agent.ask(find, { pools: ['shared'] }) };
  return { ...Object.fromEntries(await Promise.all(answers)), ...shared };
}

async function startCluster(build: ReleaseBuild, home: string) {
  const nodes: { node: TestNode; agent: AgentProcess }[] = [];
  let token = '';
  for (const [index, name] of ['alder', 'birch', 'cedar'].entries()) {
    const node = await createNode(cleanup, home, name, [], recordedAddress(index));
    node.install(build);
    if (index === 0) token = await node.init(...pools, '--cluster=recorded');
    else await until(`${name} has joined`, () => node.json('join', token));
    const rangeFlags = (namedRangesByNode[name] ?? []).map((range) => `--range=${range}`);
    const agent = node.start(...agentFlags, ...checkpointAndPinFlags, ...rangeFlags);
    await agent.untilReady();
    nodes.push({ node, agent });
  }
  for (const { agent } of nodes)
    await until('there are guardians', async () => (await agent.status()).guardians.reachable >= 3);
  return nodes;
}

async function record(): Promise<object> {
  const build = await releaseBuild(release);
  await holdRecordedAddresses(cleanup);
  const home = createHome(cleanup);
  const cluster = await startCluster(build, home);
  const first = cluster[0]?.node as TestNode;
  const extras = {
    sealedAuthority: await runOperatorCommands(first, home, build),
    direct: await recordMessages(build),
    nameLogMessages: await recordNameLogMessages(build),
    encrypted: await recordEncrypted(build, cleanup),
    notes: await recordNotes(build, createHome(cleanup)),
    replies: await recordReplies(build),
    rangePeers: await recordRanges(build, cleanup),
    backup: await recordBackup(build, createHome(cleanup)),
  };
  const durable = await allocateDurable(first, cluster[1]?.node as TestNode);
  const containers = await Promise.all(cluster.map(({ node }) => startContainers(build, node)));
  // These agents write no firewall rules, so they allocate nothing in the pool afterwards.
  await first.json('pool', 'set', 'added', 'isolated=true');
  for (const { agent } of cluster)
    await until('there are a checkpoint and pinned blocks', async () => {
      const { checkpoint, offline } = await agent.ask<Status>('/v1/status');
      return !!checkpoint?.id && !!offline?.pinned?.length;
    });
  const { token } = await first.json<{ token: string }>('token', 'create');
  const answers = await until('all have the same map', async () => {
    const all = await Promise.all(cluster.map(({ agent }) => fetchApiResponses(agent)));
    const maps = all.map((each) => JSON.stringify((each['/v1/map'] as { pools: unknown }).pools));
    return new Set(maps).size === 1 && all;
  });
  // The last one is killed, so that a part of its database is still in the write-ahead log.
  await Promise.all(cluster.map(({ agent }, at) => (at === 2 ? agent.kill() : agent.stop())));
  const nodes = cluster.map(({ node: { place, address } }, at) => ({
    name: place.name,
    listen: address,
    namedRanges: namedRangesByNode[place.name],
    containers: containers[at],
    answers: answers[at],
    state: packTree(place.stateDir),
    run: packTree(place.runDir),
  }));
  const config = await recordConfig(build, home);
  const bootId = currentBootId();
  return {
    release,
    recordedAtMs: Date.now(),
    bootId,
    token,
    config,
    ...extras,
    durable,
    nodes,
  };
}

const cleanup = createCleanup();
const target = join(recordingsDir, `${version}.json`);
if (version === '') throw new Error('Name the commit and the version of the release.');
if (existsSync(target)) throw new Error(`${target} exists, and a recording is never replaced.`);
try {
  writeFileSync(target, `${JSON.stringify(await record(), undefined, 2)}\n`);
} finally {
  await cleanup.run();
}
