// These tests print the closing lines of `up` on birch, whose agent is a stub. The first host is alder.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok, refuse } from '@hedgerow/core';
import { recoveryStep, waiting, warning } from '@hedgerow/core/internal/diagnostics';
import { expect, it, onTestFinished } from 'vitest';
import type { AgentHandle } from '../../../api/index.ts';
import { startApi } from '../../../api/server.ts';
import { removalStep } from '../../../api/testAgent.ts';
import type { Runtime } from '../../../runtimes/setup/runtime.ts';
import type { Diagnosis } from '../../doctor/diagnose.ts';
import type { Finding } from '../../doctor/findings.ts';
import { agentFault } from '../../doctor/messages.ts';
import type { CallerContext } from '../types.ts';
import { explainFailure, printClosingLines } from './report.ts';
import type { UpRequest } from './request.ts';
import { FakeHost, refusalOf, token } from './testHost.ts';

async function serve({
  names = ['alder', 'birch'],
  dead = '',
  role = 'operator',
  json = false,
  pools = [] as object[],
  status = {},
  removed = [] as object[],
} = {}): Promise<CallerContext> {
  const folder = mkdtempSync(join(tmpdir(), 'hg-report-'));
  const members = names.map((name, at) => ({
    member: name,
    name,
    ...(at === 0 ? { role: 'operator' } : { role, by: names[0] }),
  }));
  const agent = {
    status: () => ({
      member: 'birch',
      name: 'birch',
      network: 'c1',
      routes: 'vxlan',
      peers: [],
      pools,
      ...status,
    }),
    members: () => [...members, ...removed],
    pools: () => [],
    nodes: async () =>
      names.map((member) => ({
        member,
        state: 'connected',
        told: member === dead ? undefined : {},
      })),
    planRemoval: () =>
      ok({
        steps: [
          names.length < 3
            ? removalStep('force-forget', [dead])
            : removalStep('forget', [dead], role === 'member' ? { runOn: 'alder' } : {}),
        ],
      }),
    tokens: () => ok([]),
    createToken: ({ role: wanted = 'member' }) => {
      const mayAdmit = wanted === 'member' ? role === 'operator' : names[0] === 'birch';
      return mayAdmit ? ok(`${wanted}-token`) : refuse('not-allowed', '');
    },
  };
  const server = must(await startApi(folder, agent as unknown as AgentHandle));
  onTestFinished(async () => {
    await server.close();
    rmSync(folder, { recursive: true });
  });
  return { config: { run: folder, state: folder, json }, io: new FakeHost().io } as CallerContext;
}

async function printed(
  { config }: CallerContext,
  state: 'new' | 'member' | 'repeated',
  request: Partial<UpRequest> = {},
  problems = 0,
  diagnosis: Partial<Diagnosis> = {},
): Promise<string> {
  const { io, out } = new FakeHost();
  const facts = {
    runtimes: [{ example: 'docker run busybox' } as Runtime],
    hasService: true,
    isRepeated: state === 'repeated',
    membership: { state: state === 'new' ? state : ('member' as const), hasAgentRun: true },
  };
  const doctor = { findings: [], problems, warnings: 0, ...diagnosis };
  expect((await printClosingLines({ config, io }, facts, request, doctor)).ok).toBe(problems === 0);
  return out.join('\n');
}

const three = ['alder', 'birch', 'cedar'];

it('up says whether it founded or joined the cluster, and names the hosts', async () => {
  expect(await printed(await serve({ names: ['birch'] }), 'new')).toMatch(
    /founded a new cluster, c1.*next host.*up operator-token/s,
  );
  expect(await printed(await serve(), 'new', { token })).toContain(
    'joined the cluster c1. Hosts: birch (this host), alder.',
  );
  expect(await printed(await serve(), 'member')).toMatch(/already a member.*first host, alder/s);
});

it('up says when a host has rejoined without its former role of operator', async () => {
  const removed = [{ member: 'old', name: 'birch', role: 'operator', by: 'alder', isGone: true }];
  const advice = /birch was an operator, .* a member\. .*--role operator --for birch /;
  const demoted = await serve({ role: 'member', removed });
  expect(await printed(demoted, 'new', { token })).toMatch(advice);
  expect(await printed(demoted, 'repeated')).toMatch(advice);
  expect(await printed(await serve({ removed }), 'new', { token })).not.toMatch(advice);
  expect(await printed(await serve({ role: 'member' }), 'new', { token })).not.toMatch(advice);
});

it('a repeated up omits the first steps, and prints only the token after its advice', async () => {
  const healthy = await serve({ names: three });
  expect(await printed(healthy, 'member')).toMatch(/keep authority\.key.*Start a container/s);
  expect(await printed(healthy, 'repeated')).toMatch(
    /no problems found\n\nOn the next host.*\n {2}hedgerow up member-token$/,
  );
  expect(await printed(await serve({ names: three, dead: 'alder' }), 'repeated')).toMatch(
    /hedgerow forget alder\n\nOn the next host.*\n {2}hedgerow up member-token/,
  );
  expect(await printed(await serve(), 'repeated')).toContain('add 1 more host');
  expect(await printed(healthy, 'repeated', {}, 1)).toMatch(/VXLAN.*1 problem.*problems above/s);
});

it('up says that the next host will not be an operator, and how to make it one', async () => {
  expect(await printed(await serve({ names: three, dead: 'alder' }), 'member')).toMatch(
    /new host will not be an operator.*\n {2}hedgerow token create --role operator --for HOST/,
  );
});

it('up fails if doctor has found a problem', async () => {
  expect(await printed(await serve(), 'member', {}, 1)).toContain('not ready for containers');
});

it('up that joined with a hidden token prints a new token only in its JSON output', async () => {
  const request = { token, hidesToken: true };
  expect(await printed(await serve({ names: three }), 'new', request)).not.toMatch(/secret|-token/);
  const json = await printed(await serve({ names: three, json: true }), 'new', request);
  expect(JSON.parse(json)).toMatchObject({
    outcome: 'joined',
    hosts: three,
    token: 'member-token',
  });
});

it('if the first of two hosts is dead, up names the missing authority key and both commands that replace the host', async () => {
  const caller = await serve({ dead: 'alder' });
  expect(await printed(caller, 'member')).toMatch(
    /no authority key.*was lost.*forget alder --unsafe --authority-key FILE\n.*up member-token/s,
  );
  writeFileSync(join(caller.config.state, 'authority.key'), '');
  const withKey = await printed(caller, 'member');
  expect(withKey).toContain('hedgerow forget alder --unsafe\n');
  expect(withKey).not.toContain('no authority key');
});

it('if one of three hosts is dead, up suggests an ordinary forget, even after a timeout', async () => {
  const caller = await serve({ names: three, dead: 'alder' });
  expect(await printed(caller, 'member')).toMatch(/forget alder\n.*up member-token/s);
  expect(refusalOf(await explainFailure(caller, { code: 'timeout', message: '' }))).toMatch(
    /forget alder$/,
  );
});

it('up says how to promote this host if no operator answers', async () => {
  expect(await printed(await serve({ dead: 'alder', role: 'member' }), 'member')).toContain(
    '--for birch',
  );
});

it('on a host that is not an operator, up says on which operator to run forget', async () => {
  const caller = await serve({ names: three, dead: 'cedar', role: 'member' });
  expect(await printed(caller, 'member')).toMatch(/run on alder.*\n {2}hedgerow forget cedar\n/);
});

it('up succeeds with a full pool, and names it', async () => {
  const pools = [
    { name: 'full', free: { committed: 0, reserve: 0 } },
    { name: 'roomy', free: { committed: 0, reserve: 64 } },
  ];
  const text = await printed(await serve({ pools }), 'new', { token });
  expect(text.match(/no free address of pool \w+/g)).toEqual(['no free address of pool full']);
});

it('up does not suggest down --force during an outage', async () => {
  const text = await printed(await serve({ dead: 'alder' }), 'member');
  expect(text).toContain('pass your saved copy');
  expect(text).not.toContain('down --force');
});

function outage(...more: readonly Finding[]): Partial<Diagnosis> {
  const context = { nameOf: String, isOperator: true, holdDownMs: 1000 };
  const findings = [
    agentFault('peer', 'isolated', {}),
    agentFault('peer', 'unreachable', { target: 'alder', detail: 'no answer' }),
    ...more,
  ];
  return {
    findings: findings.map((each) => ({ check: 'agent', ...each })),
    recovery: (['check-others', 'reconnect'] as const).map((action) =>
      recoveryStep({ action, members: ['alder'] }, context),
    ),
  };
}

it('up reports a dead host once, and keeps the whole diagnosis in JSON', async () => {
  const text = await printed(await serve({ dead: 'alder' }), 'member', {}, 0, outage());
  expect(text).toMatch(/No answer from alder.*can be duplicated.*hedgerow forget alder/s);
  expect(text).not.toMatch(/run "hedgerow up"|recovery steps|no problems/);
  const json = await printed(await serve({ dead: 'alder', json: true }), 'member', {}, 0, outage());
  expect(JSON.parse(json).doctor).toMatchObject(outage());
});

it('beside a dead host, up still prints another problem and the recovery steps that it refers to', async () => {
  const diagnosis = outage(agentFault('no-allocation', 'no-block', { hasPlan: true }));
  expect(await printed(await serve({ dead: 'alder' }), 'member', {}, 1, diagnosis)).toMatch(
    /doctor: 1 problem\n.*steps below.*\nrecovery steps\n/s,
  );
});

it.each([
  ['confirmation', 'This host is not ready. Start alder,'],
  ['copied', 'every reason'],
] as const)('after a timeout in the start phase %s, up says "%s"', async (cause, text) => {
  const entry = waiting('start', cause, { members: ['alder'] });
  const status = { state: 'joining', alarms: [], waiting: [entry] };
  const caller = await serve({ dead: 'alder', status });
  const failure = await explainFailure(caller, { code: 'timeout', message: 'every reason' });
  expect(refusalOf(failure)).toContain(text);
});

async function withMap(ui: string, status = {}): Promise<CallerContext> {
  const { config, io } = await serve({ status });
  writeFileSync(join(config.state, 'ui.token'), `${mapToken}\n`);
  return { config: { ...config, ui }, io };
}

const mapToken = 'm'.repeat(32);

it('up --ui prints the URL of the live map', async () => {
  expect(await printed(await withMap('127.0.0.1:4711'), 'member')).toContain(
    `The live map is at http://127.0.0.1:4711/${mapToken}/`,
  );
  expect(await printed(await serve(), 'member')).not.toContain('live map');
});

it('up --ui refers to the log if its output may be logged, or if the system chose the port', async () => {
  for (const [ui, hidesToken] of [
    ['127.0.0.1:4711', true],
    ['127.0.0.1:0', false],
  ] as const) {
    const text = await printed(await withMap(ui), 'member', { hidesToken });
    expect(text).toContain('The agent logs the URL of the live map');
    expect(text).not.toContain(mapToken);
  }
});

it('up --ui prints no URL if another program has the port', async () => {
  const notices = [warning('server-down', 'start', { option: 'ui', detail: 'EADDRINUSE' })];
  const text = await printed(await withMap('127.0.0.1:4711', { notices }), 'member');
  expect(text).toContain('EADDRINUSE');
  expect(text).not.toContain(mapToken);
});
