// What differs between a host, a replica and a peer, as their users see it.
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createAgent, joinCluster, must, openIpam } from '@hedgerow/node-agent';
import { expect, it } from 'vitest';
import { callAgent } from '../../packages/node-agent/src/api/client.ts';
import { fastTuning } from '../support/embedded.ts';
import { catalogueFor, missingCalls, recoveryFor } from '../support/libraryAdvice.ts';
import { listen, own, pods, refused, stop, useRangePeers } from '../support/rangePeers.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';

const { dirOf, open, found, add, warned } = useRangePeers();
const entry = fileURLToPath(new URL('../../packages/node-agent/src/index.ts', import.meta.url));

it.skipIf(requires({ binaries: ['strace'] })).each(['openRanges', 'openIpam'])(
  '%s writes only to its own directories, starts no program but flock, and loads no code of a host',
  async (name) => {
    const [stateDir, runDir, trace] = [dirOf('state'), dirOf('run'), dirOf('trace')];
    const options = { stateDir, runDir, listen, create: true, pools: ['vpn=10.213.0.0/20'] };
    const program = `import { must, ${name} as open } from ${JSON.stringify(entry)};
      for (const more of [{}, { runDir: undefined }]) {
        const handle = must(await open({ ...${JSON.stringify(options)}, ...more }));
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
    const flags = ['-f', '--seccomp-bpf', '-e', 'trace=%file', '-o', trace];
    // The test's own environment would make Node write a compile cache.
    await promisify(execFile)('strace', [...flags, ...node], {
      env: { PATH: process.env['PATH'] },
    });
    const calls = readFileSync(trace, 'utf8').split('\n');
    const isWrite =
      /O_WRONLY|O_RDWR|O_CREAT|^\d+ +(mkdir|rmdir|unlink|rename|symlink|link|f?chmod|utime)/;
    const writes = calls.filter((call) => isWrite.test(call));
    expect(writes.length).toBeGreaterThan(0);
    expect(
      writes.filter(
        (call) => ![stateDir, runDir, '"/dev/null"'].some((path) => call.includes(path)),
      ),
    ).toEqual([]);
    const programs = calls.filter((call) => call.includes('execve(') && !call.includes('/flock'));
    expect(programs).toHaveLength(1);
    expect(calls.some((call) => call.includes('/src/agent/createAgent.ts'))).toBe(true);
    expect(
      calls.filter((call) => /\/src\/host\/(?!machine).*\.ts|\/run\/hedgerow/.test(call)),
    ).toEqual([]);
  },
  120_000,
);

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
}, 120_000);

it('a host and a peer in one cluster both warn of it', async () => {
  const a = await found(pods);
  const stateDir = dirOf('host');
  must(await joinCluster({ stateDir, token: must(a.agent.createToken()) }));
  const host = must(
    await createAgent({ stateDir, runDir: dirOf('run'), name: 'h', listen, tuning: fastTuning }),
  );
  try {
    for (const [agent, cause, other] of [
      [a.agent, 'hosts', 'h'],
      [host, 'peers', 'a'],
    ] as const) {
      const notice = () => agent.status().notices?.find(({ code }) => code === 'mixed-kinds');
      await until(`the warning ${cause}`, () => notice() !== undefined);
      expect(notice()).toMatchObject({ cause, args: { members: [other] } });
    }
    await until('the process warning', () => warned('HEDGEROW_MIXED').length === 1);
  } finally {
    await host.stop();
  }
}, 120_000);

it('a peer without a quorum advises only calls that it has, and no hold-down, flag or container', async () => {
  const a = await found(pods);
  const others = [await add('b', a), await add('c', a)];
  await until('it has guardians', () => a.agent.status().guardians.members.length === 3);
  for (const other of others) await stop(other, a);
  await until('it advises a recovery', () => a.agent.status().recovery !== undefined);
  const recovery = [a.agent.status().recovery, recoveryFor('peer')];
  expect(
    JSON.stringify([recovery, a.agent.status().waiting], (key, value) =>
      key === 'args' ? undefined : value,
    ),
  ).not.toMatch(/hold-down|--peer|container|hedgerow /);
  const errors = [
    await a.remove('b', { signal: AbortSignal.timeout(2_000) }),
    await a.requestRange({ waitMs: 50 }),
    await a.remove('nobody'),
  ];
  expect(missingCalls(a, [a.agent.status(), recovery, errors, catalogueFor('peer')])).toEqual([]);
}, 120_000);

it('a replica without a quorum advises only calls that it has', async () => {
  const options = { listen, tuning: fastTuning };
  const a = must(
    await openIpam({
      ...options,
      stateDir: dirOf('a'),
      create: true,
      pools: ['vpn=10.213.0.0/20'],
    }),
  );
  try {
    const join = async (name: string) =>
      must(
        await openIpam({ ...options, stateDir: dirOf(name), name, join: must(await a.invite()) }),
      );
    const others = [await join('b'), await join('c')];
    await until('it has guardians', () => a.agent.status().guardians.members.length === 3);
    await Promise.all(others.map((each) => each.close()));
    await until('it advises a recovery', () => a.agent.status().recovery !== undefined);
    const errors = [await a.allocate('laptop', { waitMs: 1 }), await a.remove('nobody')];
    expect(missingCalls(a, [a.agent.status(), errors, catalogueFor('replica')])).toEqual([]);
  } finally {
    await a.close();
  }
}, 120_000);
