// What differs between a host, a replica and a peer, as their users see it.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { dnsHostsPath } from '@hedgerow/core/internal/claims';
import { initCluster, loadAuthority, must, openIpam } from '@hedgerow/node-agent';
import { expect, it, vi } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/client.ts';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import * as routing from '../../packages/node-agent/src/network/agent/routing.ts';
import { addPool } from '../support/authorityActions.ts';
import { fastTuning } from '../support/embedded.ts';
import { listen, own, pods, refused, useRangePeers } from '../support/rangePeers.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';

const { dirOf, open, add, warned } = useRangePeers();
const entry = fileURLToPath(new URL('../../packages/node-agent/src/index.ts', import.meta.url));

/** The files that inspect or change the machine. */
const hostCode =
  /\/src\/((network|dns|runtimes|containers\/(lan|leaks|networks))\/.*|containers\/createHost)\.ts/;

const lacksStrace = requires({ binaries: ['strace'] });

/** Opens a member once with each of these options, and returns the system calls on files. */
async function traceOpening(name: string, starts: readonly object[]) {
  const options = { stateDir: dirOf('state'), listen, create: true, pools: ['vpn=10.213.0.0/20'] };
  const program = `import { must, ${name} as open } from ${JSON.stringify(entry)};
    for (const more of ${JSON.stringify(starts)}) {
      const handle = must(await open({ ...${JSON.stringify(options)}, ...more }));
      must(await handle.agent.untilReady());
      must(await handle.allocate('web'));
      await handle.close();
    }`;
  const node = [
    process.execPath,
    '--conditions=hedgerow-source',
    '--input-type=module',
    '-e',
    program,
  ];
  const flags = ['-f', '--seccomp-bpf', '-e', 'trace=%file', '-o', dirOf('trace')];
  // The test's own environment would make Node write a compile cache.
  await promisify(execFile)('strace', [...flags, ...node], { env: { PATH: process.env['PATH'] } });
  return readFileSync(dirOf('trace'), 'utf8').split('\n');
}

function writesOutside(calls: readonly string[]) {
  const isWrite =
    /O_WRONLY|O_RDWR|O_CREAT|^\d+ +(mkdir|rmdir|unlink|rename|symlink|link|f?chmod|utime)/;
  const writes = calls.filter((call) => isWrite.test(call));
  expect(writes.length).toBeGreaterThan(0);
  const allowed = [dirOf('state'), dirOf('run'), '"/dev/null"'];
  return writes.filter((call) => !allowed.some((path) => call.includes(path)));
}

/** The programs that Node started or looked for, other than flock. */
function programsOf(calls: readonly string[]) {
  return calls.filter((call) => call.includes('execve(') && !call.includes('/flock')).slice(1);
}

it.skipIf(lacksStrace).each(['openRanges', 'openIpam'])(
  '%s writes only to its own directories, starts no program but flock, and loads no code of a host',
  async (name) => {
    const calls = await traceOpening(name, [{ runDir: dirOf('run') }, {}]);
    expect(writesOutside(calls)).toEqual([]);
    expect(programsOf(calls)).toEqual([]);
    expect(calls.some((call) => call.includes('/src/member/startMember.ts'))).toBe(true);
    expect(calls.filter((call) => hostCode.test(call) || call.includes('/run/hedgerow'))).toEqual(
      [],
    );
  },
  120_000,
);

function initMixedCluster() {
  const pools = ['vpn=10.213.0.0/20,durable=only', pods];
  must(initCluster({ stateDir: dirOf('state'), cluster: 'mixed', pools }));
}

it.skipIf(lacksStrace)(
  'openIpam without a runDir is no host in a cluster with pools for containers',
  async () => {
    initMixedCluster();
    const calls = await traceOpening('openIpam', [{}, {}]);
    expect(writesOutside(calls)).toEqual([]);
    expect(programsOf(calls)).toEqual([]);
    expect(calls.filter((call) => call.includes('/run/hedgerow'))).toEqual([]);
  },
  120_000,
);

it.skipIf(lacksStrace)(
  'openIpam with a runDir serves containers there, and leaves the firewall and the DNS names alone',
  async () => {
    initMixedCluster();
    const names = join(dnsHostsPath(dirOf('run')), 'hosts');
    mkdirSync(dirname(names), { recursive: true, mode: 0o755 });
    writeFileSync(names, '10.244.0.2 web');
    const calls = await traceOpening('openIpam', [{ runDir: dirOf('run') }]);
    expect(existsSync(dirOf('run/agent.json'))).toBe(true);
    expect(existsSync(names)).toBe(true);
    expect(calls.some((call) => hostCode.test(call))).toBe(true);
    // `mkdir -p` also tries the parent, which exists.
    expect(writesOutside(calls).filter((call) => !call.includes(`"${dirOf('')}"`))).toEqual([]);
    expect(programsOf(calls).filter((call) => /nft|tables|-batch/.test(call))).toEqual([]);
  },
  120_000,
);

it('openIpam with a runDir serves a pool for containers that its cluster gains, without a restart', async () => {
  const [stateDir, runDir] = [dirOf('a'), dirOf('run')];
  const options = { stateDir, runDir, listen, tuning: fastTuning };
  // That would remove the routes, the tunnel and the rules of an agent of the same cluster on this machine.
  const endRouting = vi.spyOn(routing, 'endRouting');
  const before = must(await openIpam({ ...options, create: true, pools: ['vpn=10.213.0.0/20'] }));
  let first: string;
  try {
    await addPool(before.agent, must(loadAuthority(join(stateDir, 'authority.key'))), pods);
    await until('it has opened a block', () => before.agent.status().pools[0]?.free.committed);
    first = must(await before.agent.allocate({ pool: 'pods', attachment: 'one' })).address;
    expect(before.agent.status()).toMatchObject({ state: 'ready', waiting: [] });
    must(await before.allocate('laptop'));
  } finally {
    await before.close();
  }
  const after = must(await openIpam(options));
  try {
    must(await after.agent.untilReady());
    expect(after.agent.status().alarms).toEqual([]);
    expect(endRouting).not.toHaveBeenCalled();
    expect(await after.agent.listAddresses()).toContainEqual(
      expect.objectContaining({ address: first }),
    );
  } finally {
    endRouting.mockRestore();
    await after.close();
  }
}, 120_000);

it('a replica without a runDir can leave after it has inherited blocks of a pool for containers', async () => {
  initMixedCluster();
  const tuning = { ...fastTuning, heartbeatMs: 1_000, forgetRestMs: 2_000 };
  const a = must(await openIpam({ stateDir: dirOf('state'), name: 'a', listen, tuning }));
  const replicas = [a];
  try {
    for (const name of ['b', 'c', 'd']) {
      const options = { stateDir: dirOf(name), name, listen, tuning };
      replicas.push(must(await openIpam({ ...options, join: must(await a.invite()) })));
    }
    await until('d owns space', () => must(a.agent.aboutForget('d')).owned.length > 0);
    await replicas[3]?.close();
    must(await a.remove('d'));
    must(await a.remove(a.id));
  } finally {
    await Promise.all(replicas.map((each) => each.close()));
  }
}, 120_000);

it("the reports of every peer show a peer's ranges and allocations, also in a /64", async () => {
  const runDir = dirOf('run');
  const a = await open('a', {
    create: true,
    pools: [pods, 'six=fd00:244::/48,block=64'],
    api: true,
    runDir,
  });
  const b = await add('b', a);
  const allocations = must(await a.allocate('web'));
  expect(a.agent.map().pools.map(({ name }) => name)).toEqual(['pods', 'six']);
  await until('b knows the ranges of a', () => must(b.list()).length === 4);
  for (const { address, pool, range } of allocations) {
    expect(a.agent.status().pools.find(({ name }) => name === pool)?.holdings).toContainEqual(
      expect.objectContaining({ prefix: range, used: 1 }),
    );
    expect(must(a.agent.showBlock(range)).addresses).toMatchObject([{ address, state: 'used' }]);
    expect(must(await b.agent.showClusterAddress(address)).holder).toMatchObject({ pod: 'web' });
  }
  expect(await a.agent.listAddresses()).toHaveLength(2);
  expect(must(await b.agent.listClusterAddresses()).addresses).toHaveLength(2);
  const counted = { inUse: '1', unknown: '0' };
  await expect.poll(async () => must(await b.agent.poolTotals())).toMatchObject([counted, counted]);
  const unallocated = own(a)[0]?.replace(/0\/24$/, '77') ?? '';
  expect(must(a.agent.showAddress(unallocated)).reserved).toContain('program may use it');
  expect(await callAgent(runDir, 'POST /v1/gc', {})).toMatchObject(refused('not-applicable'));
  expect(warned('HEDGEROW_MIXED')).toEqual([]);

  const env = { HEDGEROW_STATE: dirOf('a'), HEDGEROW_RUN: runDir };
  const hedgerow = (command: string) => runCommand(command.split(' '), env);
  for (const [command, code, advice] of [
    ['leave b --yes --force', 1, 'program must call leave()'],
    ['forget b --yes', 1, 'program must call leave()'],
    ['pool set pods isolated=true', 2, '"isolated" has no effect on ranges'],
    ['pool add more=10.245.0.0/16,sticky=10m --yes', 2, '"sticky" has no effect on ranges'],
  ] as const)
    expect(await hedgerow(command)).toMatchObject({
      code,
      err: expect.stringContaining(advice),
    });
  expect(await hedgerow('pool set pods static=10.244.200.0/24')).toMatchObject({ code: 0 });
}, 120_000);
