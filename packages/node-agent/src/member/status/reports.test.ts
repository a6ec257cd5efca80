import { createNode } from '@hedgerow/core/internal/cluster';
import { adviceFor, alarm, waiting } from '@hedgerow/core/internal/diagnostics';
import { firstEstate } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { describe, expect, it } from 'vitest';
import { readinessOf } from '../../containers/status/readiness.ts';
import { alarmsForNames } from '../../ipam/names/status.ts';
import { version } from '../../support/version.ts';
import { operatorAudience } from '../audience.ts';
import type { Parts } from '../runtime/parts.ts';
import { emptyReports } from '../runtime/taskReports.ts';
import { decodeSummary, encodeOwnSummary } from './nodeSummary.ts';
import { statusOf, withMemberNames } from './reports.ts';

const pools: readonly Pool[] = [
  { name: 'default', prefix: '10.0.0.0/16', blockLength: 26, subnet: 'pool' },
  { name: 'six', prefix: 'fd00::/48', blockLength: 64, subnet: 'pool' },
];
const genesis = { cluster: 't', nonce: '0'.repeat(32), pools, founders: [], authorities: ['Ka'] };
const ballot = { counter: 0, proposer: 'Ka', bootNonce: '' };
const register = { ballot, estate: firstEstate('Ka', []) };

/** The parts of alder (Ka), whose peers are birch (Kb) and cedar (Kc). `gone` lists those that have departed. */
function node({
  gone = [],
  connected = [],
  quarantined = false,
}: {
  gone?: string[];
  connected?: string[];
  quarantined?: boolean;
} = {}) {
  const members = new Map(
    Object.entries({ Ka: 'alder', Kb: 'birch', Kc: 'cedar' }).map(([id, name]) => [
      id,
      { name, nodeAddresses: [] },
    ]),
  );
  const state = createNode({ member: 'Ka', genesis, register, store: 's', tuning: {} });
  const peers = new Map(connected.map((id) => [id, { connected: true, lastHeardMs: 60 }]));
  return {
    options: { stateDir: '/nonexistent' },
    name: 'alder',
    pools,
    genesis,
    startedMs: 0,
    env: {
      nowMs: 100.4,
      replica: {
        members,
        present: new Map([...members].filter(([id]) => !gone.includes(id))),
        view: { shares: () => new Map() },
        fences: { of: () => new Map() },
        pins: { inForce: () => [], of: () => undefined },
        levels: { needed: 0, of: () => 0 },
        pools: { current: new Map() },
        registers: { isGone: (id: string) => gone.includes(id) },
        admissions: {
          roots: { founders: [] },
          isAdmitted: () => true,
          isRevoked: () => false,
          mayAdmit: () => true,
          mayOrder: () => true,
          authorities: { current: ['Kx', 'Ky', 'Kz'] },
        },
      },
    },
    shell: { state: { ...state, peers, quarantined } },
    state: { store: { identity: { network: 'sha256:00' } } },
    transport: { dials: () => [] },
    routeMode: {},
    runDirectory: { hasExpired: () => false, problems: () => [] },
    routeProblems: () => [],
    failedChecks: new Map(),
    features: [],
    findings: {
      addresses: [],
      localNetwork: { routers: [] },
      held: [],
      foreign: { machines: [], reports: [], warnings: [] },
    },
    reports: emptyReports(),
    audience: operatorAudience(),
  } as unknown as Parts;
}

const statusOfHost = (parts: Parts, only?: ReadonlySet<string>) =>
  statusOf({ ...parts, host: parts } as Parts, only);

describe('the status of a node', () => {
  it('raises an alarm for an entry that the name log refused', () => {
    const parts = node();
    const invalidEntry = { member: 'Kb', detail: 'entry 4 follows entry 2' };
    const sharedNames = { status: () => ({ state: 'serving', voters: [], invalidEntry }) };
    parts.features.push({ alarms: () => alarmsForNames({ sharedNames } as never) });
    expect(statusOfHost(parts).alarms).toMatchObject([
      {
        code: 'names-invalid',
        message: expect.stringMatching(/birch.*entry 4 follows entry 2/),
        runbook: 'docs/runbooks/name-log.md#alarm-names-invalid',
      },
    ]);
  });

  it('shows a duplicate before other alarms, with its runbook', () => {
    const parts = node();
    const args = { address: '10.0.0.7', pool: 'default', container: 'web', member: 'Kb' };
    parts.reports.duplicates = [alarm('duplicate', 'member-host', args)];
    Object.assign(parts.shell.state, { alarms: new Map([['', alarm('revoked', 'revoked', {})]]) });
    expect(statusOfHost(parts).alarms).toMatchObject([
      {
        code: 'duplicate',
        message: expect.stringContaining('the host birch'),
        runbook: 'docs/runbooks/duplicate-address.md',
      },
      { code: 'revoked' },
    ]);
  });

  it('lists each pool with no holdings and no free addresses while the node is still joining', () => {
    const status = statusOfHost(node());
    expect(status).toMatchObject({ member: 'Ka', name: 'alder', state: 'joining', alarms: [] });
    expect(status.pools).toEqual([
      {
        name: 'default',
        prefix: '10.0.0.0/16',
        blockLength: 26,
        holdings: [],
        free: { committed: 0, reserve: 0 },
      },
      {
        name: 'six',
        prefix: 'fd00::/48',
        blockLength: 64,
        holdings: [],
        free: { committed: 0, reserve: 0 },
      },
    ]);
  });

  it.each([
    ['open', false, undefined],
    ['closed', false, true],
    ['withdrawing', false, undefined],
    ['withdrawing', true, true],
  ])('reports a block in phase %s, with isLeaving=%s, as closed=%s', (phase, isLeaving, closed) => {
    const parts = node();
    const { state } = parts.shell;
    const prefix = '10.0.0.0/26';
    const holding = { pool: 'default', prefix, version: 1, record: 'r', use: 'committed' } as const;
    const value = { ballot, estate: { ...firstEstate('Ka', []), holdings: [holding] } };
    const blocks = new Map([[`default ${prefix}`, { phase, used: 5, usable: 62 }]]);
    const register = { ...state.register, value };
    const shell = { state: { ...state, register, blocks, isLeaving, booted: true } };
    const [pool] = statusOfHost({ ...parts, shell } as unknown as Parts).pools;
    expect(pool?.holdings[0]?.closed).toBe(closed);
  });

  it('lists peers by name, and a departed member only while it is connected', () => {
    const birch = { member: 'Kb', name: 'birch', connected: true, lastHeardMs: 40 };
    const cedar = { member: 'Kc', name: 'cedar', connected: false, lastHeardMs: null };
    expect(statusOfHost(node({ connected: ['Kb'] })).peers).toEqual([birch, cedar]);
    expect(statusOfHost(node({ gone: ['Kb', 'Kc'], connected: ['Kb'] })).peers).toEqual([
      { ...birch, gone: true },
    ]);
  });

  it('lists connection, run directory and route problems last, with member names in the messages', () => {
    const refusal = { code: 'refused', message: 'nobody listens' };
    const parts = {
      ...node(),
      transport: {
        dials: () => [
          { member: 'Kb', addresses: ['/ip4/192.0.2.1/tcp/1'], connected: false, refusal },
          { member: undefined, addresses: ['/dns4/x/tcp/1'], connected: false, refusal },
          { member: 'Kc', addresses: [], connected: true, refusal },
          { member: 'Kc', addresses: [], connected: false, refusal: undefined },
        ],
      },
      runDirectory: {
        hasExpired: () => false,
        problems: () => [waiting('run-directory', 'records-lost', {})],
      },
      routeProblems: () => [
        { prefix: '10.0.1.0/24', reason: 'Kc has no address' },
        { prefix: '', reason: 'not permitted', isRefused: true },
      ],
    } as unknown as Parts;
    const told = statusOfHost(parts).waiting.slice(-5);
    expect(told).toMatchObject([
      { code: 'connection', args: { target: 'Kb', fault: 'refused' } },
      { code: 'connection', args: { target: '/dns4/x/tcp/1' } },
      { code: 'run-directory', cause: 'records-lost' },
      { code: 'route', args: { prefix: '10.0.1.0/24' } },
      { code: 'route-refused', cause: 'all' },
    ]);
    // Messages name members; arguments keep their ids.
    const named = { target: 'birch', fault: 'refused', detail: refusal.message };
    expect(told[0]).toMatchObject({
      ...adviceFor('waiting', 'connection'),
      message: waiting('connection', 'failed', named).message,
    });
  });
});

it("a node's report to other members has its version, its clock and its pool usage", () => {
  const unused = { used: 0, free: 0, blocks: [] };
  expect(decodeSummary(encodeOwnSummary(node(), 1_700_000_000_000))).toEqual({
    version,
    upMs: expect.any(Number),
    wallMs: 1_700_000_000_000,
    pools: [
      { pool: 'default', ...unused },
      { pool: 'six', ...unused },
    ],
  });
});

it('withMemberNames replaces member ids with names, where it knows them', () => {
  const parts = node();
  expect(withMemberNames(parts, 'Kb asked Kc, then Kb again, and Kd')).toBe(
    'birch asked cedar, then birch again, and Kd',
  );
});

it('withMemberNames keeps the member id in a multiaddr', () => {
  const address = '/ip4/192.0.2.1/tcp/4001/p2p/Kb';
  expect(withMemberNames(node(), `Kb is at ${address}`)).toBe(`birch is at ${address}`);
});

it('advice about membership is among the notices, with the severity info', () => {
  const parts = node();
  Object.assign(parts.env.replica.admissions, {
    authorities: { current: ['Kx'] },
    roots: { founders: [{ member: 'Ka' }] },
    mayOrder: (member: string) => member === 'Ka',
  });
  expect(statusOfHost(parts).notices).toMatchObject([
    { severity: 'info', message: expect.stringContaining('alder is the only operator') },
    { severity: 'info', message: expect.stringContaining('only one authority key') },
  ]);
});

it.each(['n2;date', '$(date)', 'a`date`', '--now', 'a"b', '*'])(
  'withMemberNames keeps the id of a member whose name %s is unsafe in a shell command',
  (name) => {
    const parts = node();
    (parts.env.replica.members as Map<string, unknown>).set('Kb', { name });
    expect(withMemberNames(parts, 'run `hedgerow forget Kb`')).toBe('run `hedgerow forget Kb`');
  },
);

it('a command with --now has the id of a member whose name another has taken', () => {
  const parts = node();
  (parts.env.replica.members as Map<string, unknown>).set('Knew', { name: 'birch' });
  expect(withMemberNames(parts, 'Kc: `hedgerow forget Kb --now`')).toBe(
    'cedar: `hedgerow forget Kb --now`',
  );
});

describe('the readiness report for plugins', () => {
  const status = { ...statusOfHost(node()), waiting: [], alarms: [] };
  const space = { code: 'space', pool: 'six', message: 'for a block of six' } as const;

  it("separates a pool's lack of space from the node's other problems", () => {
    const both = [space, { code: 'storage', message: 'for the disk' } as const];
    expect(readinessOf(node(), { ...status, state: 'ready', waiting: both })).toEqual({
      ready: true,
      confirmed: true,
      reasons: ['for the disk'],
      pools: { default: {}, six: { reason: 'for a block of six' } },
    });
  });

  it('marks a pool as blocked if the reason is a missing quorum', () => {
    const cutOff = waiting('space', 'no-quorum', { pool: 'six', free: 0 });
    const { pools } = readinessOf(node(), { ...status, state: 'isolated', waiting: [cutOff] });
    expect(pools.six).toEqual({ reason: cutOff.message, isBlocked: true });
  });

  describe('while other hosts are off', () => {
    const failed = (target: string, fault = 'no-answer') =>
      waiting('connection', 'failed', { target, fault, detail: fault });
    const start = waiting('start', 'confirmation', { members: ['Kb'] });
    function told(...entries: ReturnType<typeof statusOf>['waiting']) {
      const parts = node();
      const members = parts.env.replica.members as Map<string, unknown>;
      members.set('Kb', { name: 'h1', dial: ['/ip4/192.0.2.1/tcp/4710'] });
      members.set('Kc', { name: 'h3', dial: [] });
      return readinessOf(parts, { ...status, state: 'joining', waiting: entries });
    }

    it('names the unreachable host, and suggests no forget while the recovery plan has none', () => {
      const { reasons, pools } = told(
        waiting('start', 'offline-expired', { time: 'noon' }),
        start,
        waiting('space', 'no-quorum', { pool: 'six', free: 0 }),
        waiting('connection', 'all-moved', {}),
        failed('/ip4/192.0.2.1/tcp/4710'),
        failed('Kb'),
      );
      expect(reasons).toEqual([
        'this host cannot reach h1 (192.0.2.1). Start h1. If it runs or is permanently off, run `hedgerow doctor`',
      ]);
      expect(pools.six).toEqual({ reason: reasons[0], isBlocked: true });
    });

    it('names the missing host if a running node has no reachable donor', () => {
      const parts = node();
      (parts.env.replica.members as Map<string, unknown>).set('Kb', { name: 'h1', dial: [] });
      const args = { pool: 'six', free: 0, donors: 'unreachable', answers: [] } as const;
      const entries = [waiting('space', 'requesting', args), failed('Kb')];
      const { pools } = readinessOf(parts, { ...status, state: 'isolated', waiting: entries });
      expect(pools.six?.reason).toMatch(/^this host cannot reach h1\. Start h1\./);
    });

    it('names several unreachable hosts without suggesting a forget, and keeps unrelated reasons', () => {
      const clock = waiting('start', 'offline-clock', { time: 'noon' });
      expect(told(clock, start, failed('Kb'), failed('Kc')).reasons).toEqual([
        expect.stringMatching(/h1 \(192.0.2.1\), h3\. Start them.*`hedgerow doctor`$/),
        clock.message,
      ]);
    });

    it('suggests no forget for a host that answers, or that this node does not need', () => {
      expect(told(start, failed('Kb', 'wrong-key')).reasons.join()).not.toContain('forget');
      expect(told(failed('Kb')).reasons.join()).not.toContain('forget');
    });
  });

  it('shows a leaving node as not ready, and an isolated node as ready', () => {
    expect(readinessOf(node(), { ...status, state: 'leaving' })).toMatchObject({
      ready: false,
      confirmed: true,
      reasons: ['leaving'],
    });
    expect(readinessOf(node(), { ...status, state: 'isolated' }).ready).toBe(true);
  });

  it("gives the alarm as each pool's reason while the node is in quarantine", () => {
    const alarms = [{ code: 'clone', message: 'a copy runs' } as const];
    const told = (state: 'quarantined' | 'ready') =>
      readinessOf(node({ quarantined: true }), { ...status, state, alarms, waiting: [space] });
    const stopped = {
      ready: false,
      confirmed: true,
      reasons: ['a copy runs', 'quarantined'],
      pools: { default: { reason: 'a copy runs' }, six: { reason: 'a copy runs' } },
    };
    expect(told('quarantined')).toEqual(stopped);
    // Its run directory was wiped, and it goes on with other blocks until these are full.
    expect(told('ready')).toEqual({ ...stopped, ready: true, reasons: ['a copy runs'] });
  });
});
