// What each release stored opens whole in this build. If a test here fails, add a migration: a recording never changes.
// The state of 623671a is imported instead: see importV010.slow.test.ts.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { must, ok } from '@hedgerow/core';
import {
  type Agent,
  createAgent,
  joinCluster,
  type MemberReport,
  openIpam,
  openRanges,
  type Status,
} from '@hedgerow/node-agent';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { cordonedMembers } from '../../packages/core/src/entries/drainOrder.ts';
import { decodeMessage } from '../../packages/core/src/nameLog/wire.ts';
import { loadConfig } from '../../packages/node-agent/src/cli/config/index.ts';
import { recordedRoutes } from '../../packages/node-agent/src/cli/config/installedRoutes.ts';
import { RestoreCheck } from '../../packages/node-agent/src/containers/durable/restore.ts';
import { loadIsolationObstacle } from '../../packages/node-agent/src/containers/findings.ts';
import { silentLog } from '../../packages/node-agent/src/contract/log.ts';
import type { PoolMap } from '../../packages/node-agent/src/contract/status.ts';
import { readCopies, readCopiesInUse } from '../../packages/node-agent/src/dns/copiesFile.ts';
import { NameExchange } from '../../packages/node-agent/src/dns/exchange.ts';
import { readArchives } from '../../packages/node-agent/src/ipam/names/archivedNames.ts';
import {
  openTimers,
  readRoster,
} from '../../packages/node-agent/src/kubernetes/nodeLifecycle/rosterStore.ts';
import { applyIfEdited } from '../../packages/node-agent/src/library/edits/lastOptions.ts';
import { openReplicaNotes } from '../../packages/node-agent/src/library/replicas/notes.ts';
import {
  loadAuthorityKey,
  signerOf,
  verify,
} from '../../packages/node-agent/src/member/identity/keys/index.ts';
import { answerPoolQuestion } from '../../packages/node-agent/src/member/operations/poolPolls.ts';
import { VerifiedVoteCache } from '../../packages/node-agent/src/member/runtime/checkedVotes.ts';
import { loadContacts } from '../../packages/node-agent/src/member/runtime/latestToken.ts';
import { loadImportedRanges } from '../../packages/node-agent/src/member/runtime/namedRanges.ts';
import { Restrictions } from '../../packages/node-agent/src/member/runtime/restrictions.ts';
import {
  openReplicatedSet,
  storedGenesis,
} from '../../packages/node-agent/src/member/runtime/storedSet.ts';
import { queryHealth } from '../../packages/node-agent/src/member/status/nodeHealth.ts';
import { loadClones } from '../../packages/node-agent/src/member/store/clones.ts';
import { databasePath, openState } from '../../packages/node-agent/src/member/store/index.ts';
import { createTablesSql } from '../../packages/node-agent/src/member/store/schema.ts';
import { directProtocolVersions } from '../../packages/node-agent/src/member/transport/directVersions.ts';
import { withRemovedPools } from '../../packages/node-agent/src/network/agent/removedPools.ts';
import { readBridgeRestrictions } from '../../packages/node-agent/src/network/index.ts';
import { tunnelKeyOf } from '../../packages/node-agent/src/network/tunnel/tunnelKey.ts';
import { Allocations } from '../../packages/node-agent/src/ranges/allocations.ts';
import { findFormer } from '../../packages/node-agent/src/ranges/formerPeer.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import {
  addressesOf,
  holdRecordedAddresses,
  partsWithHealthReply,
  partsWithoutGuardians,
  partsWithPools,
  type RecordedNode,
  type Recording,
  recordedReleases,
  recordingOf,
  restoreNode,
} from './recording.ts';
import { unpackTree } from './storedTree.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());
afterEach(() => void vi.restoreAllMocks());

const recordings = recordedReleases().map(recordingOf);
const openable = recordings.filter(({ release }) => release !== '623671a');

/** The version, and each table with its columns, indexes and number of rows. */
function contentsOf(database: DatabaseSync) {
  const all = (sql: string) => database.prepare(sql).all();
  const tables = all(
    `SELECT name, wr, strict FROM pragma_table_list WHERE name NOT LIKE 'sqlite%' ORDER BY name`,
  );
  const layout = tables.map((table) => ({
    ...table,
    columns: all(`SELECT * FROM pragma_table_xinfo('${table['name']}')`),
    indexes: all(`SELECT name, "unique" FROM pragma_index_list('${table['name']}') ORDER BY name`),
  }));
  const rows = Object.fromEntries(
    tables.map(({ name }) => [name, all(`SELECT 1 FROM ${name}`).length]),
  );
  const version = Number(all('PRAGMA user_version')[0]?.['user_version']);
  database.close();
  return { layout, version, rows };
}

function contentsIn(stateDir: string) {
  return contentsOf(new DatabaseSync(databasePath(stateDir)));
}

function load(text: string) {
  const file = join(createHome(cleanup), 'config.yaml');
  writeFileSync(file, text);
  return must(loadConfig({ flags: {}, env: {}, file }));
}

async function startRecorded(recording: Recording, node: RecordedNode, home: string) {
  return must(
    await createAgent({
      ...restoreNode(recording, node, home),
      name: node.name,
      listen: [node.listen],
      ranges: node.namedRanges ?? [],
      // The same boot of the same machine, wherever the test runs.
      bootId: recording.bootId,
      machine: {},
      leakCollection: 'off',
      tuning: { heartbeatMs: 1000, lowFree: 2, highFree: 16 },
    }),
  );
}

/** The value of a library's option that these notes remember. */
async function lastOption(notes: object, option: 'pools' | 'ranges') {
  const apply = vi.fn(async (_last: unknown) => ok(undefined));
  await applyIfEdited({ notes } as never, option, ['edited'], apply);
  return apply.mock.lastCall?.[0];
}

/** Without what a process or the clock decides. Pins end, because the agents here start without offline blocks. */
function lasting(answer: unknown): unknown {
  const passing = new Set(['since', 'connected', 'lastHeardMs', 'state', 'pinned']);
  return JSON.parse(JSON.stringify(answer, (key, value) => (passing.has(key) ? undefined : value)));
}

it.each(openable)('the configuration file of $release keeps its meaning', ({ config }) => {
  expect(load(config.text)).toMatchObject({ config: config.read, warnings: [] });
});

it('the configuration file of 0.1.0 yields the same settings, under their current names', () => {
  const { text, read } = recordingOf('0.1.0').config;
  const { tuning, ...same } = read as { tuning: Record<string, number> };
  const { restMs: forgetRestMs, ...others } = tuning;
  const config = { ...same, tuning: { ...others, forgetRestMs } };
  expect(load(text)).toMatchObject({ config, warnings: [] });
});

const versionOf = ({ direct }: Pick<Recording, 'direct'>) =>
  directProtocolVersions.find(({ version }) => version === direct?.version);

it.each(openable.filter(versionOf))(
  'the peer messages of $release round-trip byte for byte',
  (recording) => {
    const { direct } = recording;
    const spoken = versionOf(recording);
    expect(direct?.messages.length).toBeGreaterThan(60);
    for (const text of direct?.messages ?? []) {
      const read = spoken?.decode(new Uint8Array(Buffer.from(text, 'base64')));
      const again = read?.ok ? spoken?.encode(read.value) : undefined;
      expect(again && Buffer.from(again).toString('base64'), JSON.stringify(read?.ok || read)).toBe(
        text,
      );
    }
  },
);

for (const { release, direct, replies } of recordings) {
  const spoken = direct && versionOf({ direct });
  if (spoken !== undefined && direct?.cordoned !== undefined)
    it(`the drain orders of ${release} cordon the same members`, () => {
      const cordoned = direct.messages.flatMap((text) => {
        const read = spoken.decode(new Uint8Array(Buffer.from(text, 'base64')));
        return read.ok && read.value.type === 'drains' ? cordonedMembers(read.value.order) : [];
      });
      expect(cordoned).toEqual(direct.cordoned);
    });

  if (replies !== undefined)
    it(`this build reads every field of the replies of ${release} about names and health`, async () => {
      const { member, names, health } = replies;
      const exchange = new NameExchange({
        self: 'self',
        claims: () => [],
        copies: () => [],
        onChange: () => undefined,
        ownerOf: () => member,
        query: async () => Buffer.from(names.reply, 'base64'),
      });
      exchange.setMembers([member], () => new Map());
      await exchange.refresh(member);
      exchange.stop();
      expect(exchange.byMember().get(member)).toMatchObject(names.sample);
      const parts = partsWithHealthReply(member, health.reply);
      expect(await queryHealth(parts as never, member)).toMatchObject(health.sample);
    });
}

it.each(recordings.filter(({ nameLogMessages }) => nameLogMessages))(
  'this build reads every field of the name log messages of $release',
  ({ nameLogMessages = [] }) => {
    expect(nameLogMessages.length).toBeGreaterThanOrEqual(11);
    for (const text of nameLogMessages) {
      const bytes = Buffer.from(text, 'base64');
      const json = bytes.subarray(bytes.indexOf('{"')).toString();
      expect(decodeMessage(new Uint8Array(bytes))).toMatchObject(JSON.parse(json));
    }
  },
);

describe.each(openable)('the stored state of release $release', (recording) => {
  it.each(recording.nodes)(
    'the database of $name gets the schema of a new one, and keeps its rows',
    (node) => {
      const before = contentsIn(restoreNode(recording, node, createHome(cleanup)).stateDir);
      const { stateDir } = restoreNode(recording, node, createHome(cleanup));
      const { store } = must(openState(stateDir));
      expect(must(store.loadAcceptors())).toHaveLength(before.rows['acceptors']);
      store.close();
      const fresh = new DatabaseSync(':memory:');
      fresh.exec(createTablesSql);
      const { layout, version } = contentsOf(fresh);
      expect(contentsIn(stateDir)).toEqual({
        layout,
        // A feature level raises the version, which keeps older releases out.
        version: Math.max(version, before.version),
        rows: expect.objectContaining(before.rows),
      });
    },
  );

  const { encrypted, notes, rangePeers, backup } = recording;
  if (encrypted !== undefined)
    it('keeps the rows and the tunnel keys of a node that encrypts', () => {
      const [untouched, stateDir] = [createHome(cleanup), createHome(cleanup)];
      for (const dir of [untouched, stateDir]) unpackTree(encrypted.state, dir);
      const { store, key } = must(openState(stateDir));
      const { genesis, network } = store.identity;
      const log = { ...silentLog, warn: vi.fn() };
      const votes = new VerifiedVoteCache(verify, store, log);
      const node = { store, signer: signerOf(key), verify };
      const { replica } = must(
        openReplicatedSet(node, storedGenesis(genesis, network), votes, log),
      );
      expect(log.warn).not.toHaveBeenCalled();
      for (const [member, tunnelKey] of Object.entries(encrypted.tunnelKeys))
        expect(replica.members.get(member)).toMatchObject({ tunnelKey });
      expect(tunnelKeyOf(key, network).publicKey).toBe(encrypted.tunnelKeys[key.member]);
      store.close();
      const { rows, version } = contentsIn(stateDir);
      expect(rows).toMatchObject(contentsIn(untouched).rows);
      expect(version).toBeGreaterThanOrEqual(12);
    });

  if (notes !== undefined)
    it('has auxiliary files and database notes whose every field this build reads', async () => {
      const folder = createHome(cleanup);
      unpackTree(notes.files, folder);
      const client = {
        namespace: 'hedgerow',
        request: async <T>() => ok(notes.rosterSecret as T),
        watch: vi.fn(),
      };
      const store = {
        note: (name: string) => ok(notes.rows[name]),
        notes: () => ok(new Map<string, string>()),
        putNotes: () => ok(undefined),
      };
      const poll = Buffer.from(notes.poolPoll ?? '');
      const poolAnswer = answerPoolQuestion(partsWithPools(store) as never, poll);
      const { roster, isOfThisCluster } = must(await readRoster(client, 'roster'));
      expect(isOfThisCluster).toBe(true);
      const removals = [{ prefix: '10.51.0.0/16' }, { prefix: '10.52.0.0/16' }];
      const node = { state: { store }, env: { replica: { members: [], pools: { removals } } } };
      const restoreCheck = new RestoreCheck(partsWithoutGuardians(store, false) as never);
      must(restoreCheck.load());
      expect({
        replicas: must(openReplicaNotes(folder)).value,
        archives: must(readArchives(folder)),
        closedBridges: readBridgeRestrictions(folder),
        clones: must(loadClones(store)),
        roster,
        timers: must(await openTimers(client, 'roster').read()),
        installedRoutes: recordedRoutes(folder, {}),
        latestToken: loadContacts(store as never),
        serviceCopies: readCopies(folder),
        copiesInUse: readCopiesInUse(folder),
        importedRanges: must(loadImportedRanges({ store } as never)),
        lastOptions: {
          pools: await lastOption(store, 'pools'),
          ranges: await lastOption(store, 'ranges'),
        },
        isRestoreUnconfirmed: must(Allocations.open(store)).isSuspended,
        poolAnswer: poolAnswer && JSON.parse(Buffer.from(poolAnswer).toString()),
        restriction: must(Restrictions.load(store as never)).byPool.get('default'),
        isolationObstacle: loadIsolationObstacle({ store } as never),
        formerPeer: must(findFormer({ ranges: { node } } as never, 'elm')),
        uncleanedPools: withRemovedPools({} as never, node as never).removedPools,
        isDurableUnverified: !restoreCheck.checkChoice().ok,
      }).toMatchObject(notes.samples);
    });

  if (rangePeers !== undefined)
    it('keeps the ranges, values, allocations and cursors of its peers', {
      timeout: 400_000,
    }, async ({ onTestFinished }) => {
      const own = createCleanup();
      onTestFinished(() => own.run());
      await holdRecordedAddresses(own);
      const allRanges = rangePeers.flatMap((each) => each.own).sort();
      // They start together, because each confirms the other's register.
      const checks = rangePeers.map(async ({ name, listen, value, state, ...recorded }) => {
        const stateDir = createHome(cleanup);
        unpackTree(state, stateDir);
        // `adopt` accepts the id of whichever machine runs the test.
        const peer = must(
          await openRanges({ stateDir, name, listen: [listen], value, adopt: true }),
        );
        own.add(name, () => peer.close());
        expect(must(peer.own()).map(({ cidr }) => cidr)).toEqual(recorded.own);
        expect(
          must(peer.list())
            .map(({ cidr }) => cidr)
            .sort(),
        ).toEqual(allRanges);
        for (const { peer: listed } of must(peer.list())) {
          const same = rangePeers.find((each) => each.name === listed.name);
          expect([listed.value, listed.ephemeral]).toEqual([same?.value, same?.ephemeral]);
        }
        if (recorded.pools !== undefined)
          expect(must(peer.pools()).map(({ cidr }) => cidr)).toEqual(recorded.pools);
        expect(must(peer.allocations())).toEqual(expect.arrayContaining([...recorded.allocations]));
        // Without its cursor, the peer would reuse the released address, which precedes the last one.
        const last = recorded.allocations.findLast(({ pool }) => pool === 'pods')?.address ?? '';
        const [next] = must(await peer.allocate('new', { pools: ['pods'] }));
        expect(next?.address).toBe(last.replace(/\d+$/, (host) => String(Number(host) + 1)));
      });
      await Promise.all(checks);
    });

  if (backup !== undefined)
    it('has a backup that restores its name, and keeps an added pool as a fallback', async () => {
      const pools = JSON.parse(backup.text)[0].poolDefinitions;
      const stateDir = createHome(cleanup);
      const ipam = must(await openIpam({ stateDir, pools, create: true, listen: [] }));
      cleanup.add('restored', () => ipam.close());
      must(await ipam.import(backup.text, { adopt: true, complete: true }));
      const restored = must(await ipam.lookup(backup.name));
      expect(restored.map(({ address }) => address)).toEqual(backup.addresses);
      expect(pools).toHaveLength(2);
      expect(must(await ipam.allocate('new'))).toMatchObject([{ pool: restored[0]?.pool }]);
    });

  const { offline } = recording.nodes[1].answers['/v1/status'] as Status;
  if (offline?.pinned !== undefined)
    it('keeps the pins of a member that is off', { timeout: 400_000 }, async ({
      onTestFinished,
    }) => {
      const own = createCleanup();
      onTestFinished(() => own.run());
      await holdRecordedAddresses(own);
      const [node, absent] = recording.nodes;
      const agent = await startRecorded(recording, node, createHome(cleanup));
      own.add(node.name, () => agent.stop());
      expect(must(agent.aboutForget(absent.name)).pinnedBlocks).toBe(offline.pinned?.length);
      const pinsIn = (members: readonly MemberReport[]) =>
        members.find(({ name }) => name === absent.name)?.pinned;
      // Releases before 0.5.0 did not list them.
      const listed = pinsIn(node.answers['/v1/members'] as MemberReport[]);
      if (listed !== undefined) expect(pinsIn(agent.members())).toEqual(listed);
    });

  describe('its cluster, restarted with this build', () => {
    const agents: Agent[] = [];
    const own = createCleanup();
    const home = createHome(cleanup);
    const [first] = recording.nodes;
    afterAll(() => own.run());

    beforeAll(async () => {
      await holdRecordedAddresses(own);
      for (const node of recording.nodes) {
        const agent = await startRecorded(recording, node, home);
        own.add(node.name, () => agent.stop());
        agents.push(agent);
      }
      await until('all are ready', () => agents.every((each) => each.status().state === 'ready'));
    }, 400_000);

    it('has the same addresses, members, pools, authorities and tokens on each node', () => {
      for (const [at, agent] of agents.entries()) {
        const now = {
          '/v1/addresses': agent.addresses(),
          '/v1/members': agent.members(),
          '/v1/pools': agent.pools(),
          '/v1/authorities': agent.authorities(),
          '/v1/tokens': must(agent.tokens()),
        };
        for (const [path, answer] of Object.entries(now))
          expect(answer, path).toMatchObject(lasting(recording.nodes[at]?.answers[path]) as object);
        expect(agent.status().alarms).toEqual([]);
      }
    });

    const { pools } = first.answers['/v1/map'] as { pools: readonly PoolMap[] };
    if (pools.some(({ ranges }) => ranges))
      it('lists the same ranges of hosts on each node', () => {
        const rangesIn = (all: readonly PoolMap[]) => all.flatMap(({ ranges = [] }) => ranges);
        for (const agent of agents)
          expect(rangesIn(agent.map().pools)).toMatchObject(lasting(rangesIn(pools)) as object);
      });

    if (recording.durable !== undefined)
      it('has the same durable addresses, in an ordinary pool and in the name log', async () => {
        const found = await until('a quorum answers', async () =>
          must(await (agents[1] as Agent).findDurable()),
        );
        expect(found.allocations).toHaveLength(3);
        for (const each of recording.durable ?? [])
          expect(found.allocations).toContainEqual(expect.objectContaining(each));
      });

    it('agrees on every node who owns each live address', () => {
      for (const { name, containers } of recording.nodes) {
        const owners = containers
          .flatMap(addressesOf)
          .flatMap((address) =>
            agents.map((agent) => must(agent.showAddress(address)).owner?.name),
          );
        expect(new Set(owners)).toEqual(new Set([name]));
      }
    });

    it('allocates more than its open blocks hold, and no live address', async () => {
      const live = recording.nodes.flatMap(({ containers }) => containers.flatMap(addressesOf));
      for (const agent of agents) {
        for (let count = 0; count < 20; count++) {
          const wish = { pool: 'default', attachment: `new-${count}`, waitMs: 60_000 };
          live.push(must(await agent.allocate(wish)).address);
        }
      }
      expect(new Set(live).size).toBe(live.length);
    });

    it('accepts its stored authority key, both plain and encrypted', () => {
      const { files = {}, passphrase } = recording.sealedAuthority ?? {};
      unpackTree(files, join(home, 'sealed'));
      const plain = must(loadAuthorityKey(join(home, first.name, 'state', 'authority.key')));
      const sealed = must(loadAuthorityKey(join(home, 'sealed', 'authority.key'), passphrase));
      expect(sealed.member).toBe(plain.member);
      expect(agents[0]?.planPool('default', ['rest=1m'], plain.member).ok).toBe(true);
    });

    it('admits a node with the recorded token, with the clock set to before its expiry', async () => {
      vi.spyOn(Date, 'now').mockReturnValue(recording.recordedAtMs);
      const joining = { stateDir: join(home, 'joiner'), token: recording.token };
      const { member } = await until('it has joined', async () => must(await joinCluster(joining)));
      expect(agents[0]?.members().map((each) => each.member)).toContain(member);
    });
  });
});
