// Hosts and peers of `openRanges` in one cluster: each sees which member has which range, or the mix is refused.
import { existsSync } from 'node:fs';
import {
  type Agent,
  createAgent,
  initCluster,
  joinCluster,
  must,
  openIpam,
} from '@hedgerow/node-agent';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import * as mixedKinds from '../../packages/node-agent/src/ranges/mixedKinds.ts';
import { fastTuning } from '../support/embedded.ts';
import { listed, listen, own, pods, refused, useRangePeers } from '../support/rangePeers.ts';
import { until } from '../support/until.ts';

const { dirOf, found, open, tryOpen, warned } = useRangePeers();
const flat = 'flat=10.250.0.0/16,block=24,subnet=pool';
const hosts: Agent[] = [];

afterEach(async () => {
  vi.restoreAllMocks();
  await Promise.all(hosts.splice(0).map((host) => host.stop()));
});

async function startHost(ranges: readonly string[] = []) {
  const place = { stateDir: dirOf('h'), runDir: dirOf('run'), name: 'h', listen };
  const host = must(await createAgent({ ...place, ranges, tuning: fastTuning }));
  hosts.push(host);
  must(await host.untilReady());
  return host;
}

const joinHost = (sponsor: Agent) =>
  joinCluster({ stateDir: dirOf('h'), token: must(sponsor.createToken()) });
const notice = (agent: Agent, code: string) =>
  agent.status().notices?.find((each) => each.code === code);

it("a peer lists a host's ranges, also while the host is off, and gets none of them", async () => {
  const runDir = dirOf('peer-run');
  const pools = [pods, 'six=fd00:244::/56,block=64'];
  const a = await open('a', { create: true, pools, runDir, api: true });
  const watched: string[] = [];
  void (async () => {
    for await (const { type, range } of must(a.watch()))
      if (range.peer.name === 'h') watched.push(`${type} ${range.cidr}`);
  })();
  must(await joinHost(a.agent));
  const [four, six] = ['10.244.7.0/24', 'fd00:244:0:7::/64'];
  const host = await startHost([four, six]);
  await until('both ranges are watched', () => watched.length === 2);
  await until('the host knows the peer', () => host.map().pools[0]?.ranges?.length === 2);
  expect(host.map().pools[0]?.ranges?.toSorted((x, y) => x.name.localeCompare(y.name))).toEqual([
    { member: a.id, name: 'a', prefix: own(a)[0] },
    { member: host.member, name: 'h', prefix: four },
  ]);
  expect(host.status().pools[1]?.free.committed).toBe(Number.MAX_SAFE_INTEGER);

  const hedgerow = async (command: string) =>
    (await runCommand([command], { HEDGEROW_STATE: dirOf('a'), HEDGEROW_RUN: runDir })).out;
  const status = await hedgerow('status');
  expect(status).toContain('2 hosts, 0 IPv4 and 0 IPv6 addresses in use');
  expect(status).toContain(`range ${own(a)[0]}  0 of 253 in use`);
  expect(host.status().pools.map(({ ranges }) => ranges)).toEqual([[four], [six]]);
  expect(status).toMatch(/h +connected .* 0 of 253 +0 of 2\^53 or more/);

  await host.stop();
  expect(listed(a)).toEqual([...own(a), four, six].sort());
  expect(await hedgerow('map')).toMatch(
    /2 taken, 254 free\n.*h +10.244.7.0\/24 +un.*h +fd00:244:0:7::\/64 +un/s,
  );
  expect(await a.requestRange({ cidr: four })).toMatchObject({
    error: { code: 'taken', message: expect.stringContaining('a range of host h') },
  });
  expect(await a.setPool(flat)).toMatchObject(refused('bad-pool'));
  expect(watched.toSorted()).toEqual([`added ${four}`, `added ${six}`]);
  expect(warned('HEDGEROW_MIXED')).toEqual([]);
});

it('the map of a host leaves a partly excluded block unassigned, but no wholly withheld one', async () => {
  const pool =
    'default=10.244.0.0/22,block=24,subnet=block,exclude=10.244.1.9,static=10.244.2.0/23';
  must(initCluster({ stateDir: dirOf('h'), cluster: 'lab', pools: [pool] }));
  const host = await startHost(['10.244.0.0/24']);
  await until('the range is listed', () => host.map().pools[0]?.ranges?.length === 1);
  expect(host.map().pools[0]?.unassigned).toEqual(['10.244.1.0/24']);
});

it('a host with more ranges than it can announce is reported on both sides', async () => {
  const a = await found('pods=10.244.0.0/16,block=29');
  must(await joinHost(a.agent));
  const host = await startHost(Array.from({ length: 66 }, (_, at) => `10.244.${at + 100}.0/29`));
  await until('the peer warns', () => warned('HEDGEROW_MIXED').length === 1);
  for (const agent of [a.agent, host]) {
    expect(notice(agent, 'unlisted-ranges')).toMatchObject({ args: { members: ['h'] } });
    expect(agent.map().pools[0]?.shares).toContainEqual(
      expect.objectContaining({ name: 'h', mayHaveMoreRanges: true }),
    );
  }
});

it('a peer warns of a replica that serves containers, until it runs as a host', async () => {
  const a = await found(pods);
  const place = { stateDir: dirOf('h'), runDir: dirOf('run'), name: 'h', listen };
  const replica = must(await openIpam({ ...place, join: must(a.agent.createToken()) }));
  onTestFinished(async () => void (await replica.close()));
  expect(await until('the warning', () => notice(a.agent, 'mixed-kinds'))).toMatchObject({
    cause: 'hosts',
    args: { members: ['h'] },
  });
  await replica.close();
  await startHost();
  await until('the warning ends', () => notice(a.agent, 'mixed-kinds') === undefined);
});

it('a host cannot join peers whose pool gives hosts no ranges', async () => {
  const a = await found(pods, flat);
  expect(await joinHost(a.agent)).toMatchObject({
    error: {
      code: 'bad-pool',
      message: expect.stringContaining('pool flat gives hosts no ranges'),
    },
  });
  expect(existsSync(dirOf('h'))).toBe(false);
  expect(a.agent.members()).toHaveLength(1);
});

it('a peer cannot join hosts whose pool gives them no ranges', async () => {
  must(initCluster({ stateDir: dirOf('h'), cluster: 'lab', pools: ['default=10.244.0.0/16'] }));
  const host = await startHost();
  expect(await tryOpen('b', { join: must(host.createToken()) })).toMatchObject(refused('bad-pool'));
  expect(host.members()).toHaveLength(1);
});

it('a cluster that is already mixed in such a pool starts, and both sides warn', async () => {
  const a = await found(flat);
  vi.spyOn(mixedKinds, 'checkJoinerKind').mockReturnValueOnce({ ok: true, value: undefined });
  must(await joinHost(a.agent));
  await (await startHost()).stop();
  const host = await startHost();
  for (const [agent, cause, other] of [
    [a.agent, 'pool', 'h'],
    [host, 'peers', 'a'],
  ] as const)
    expect(await until('the warning', () => notice(agent, 'mixed-kinds'))).toMatchObject({
      cause,
      args: { members: [other], pool: 'flat' },
    });
  expect(warned('HEDGEROW_MIXED')).toHaveLength(1);
});
