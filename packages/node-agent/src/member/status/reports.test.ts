import { adviceFor, alarm, waiting } from '@hedgerow/core/internal/diagnostics';
import { firstEstate } from '@hedgerow/core/internal/estate';
import { describe, expect, it } from 'vitest';
import { alarmsForNames } from '../../ipam/names/status.ts';
import { waitingForRoute } from '../../network/agent/hostNetwork.ts';
import { version } from '../../support/version.ts';
import type { Parts } from '../runtime/parts.ts';
import { decodeSummary, encodeOwnSummary } from './nodeSummary.ts';
import { statusOf, withMemberNames } from './reports.ts';
import { ballot, node } from './testParts.ts';

describe('the status of a node', () => {
  it('raises an alarm for an entry that the name log refused', () => {
    const parts = node();
    const invalidEntry = { member: 'Kb', detail: 'entry 4 follows entry 2' };
    const sharedNames = { status: () => ({ state: 'serving', voters: [], invalidEntry }) };
    parts.features.push({ alarms: () => alarmsForNames({ sharedNames } as never) });
    expect(statusOf(parts).alarms).toMatchObject([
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
    parts.features.push({ alarms: () => [alarm('duplicate', 'member-host', args)] });
    Object.assign(parts.shell.state, { alarms: new Map([['', alarm('revoked', 'revoked', {})]]) });
    expect(statusOf(parts).alarms).toMatchObject([
      {
        code: 'duplicate',
        message: expect.stringContaining('the host birch'),
        runbook: 'docs/runbooks/duplicate-address.md',
      },
      { code: 'revoked' },
    ]);
  });

  it('lists each pool with no holdings and no free addresses while the node is still joining', () => {
    const status = statusOf(node());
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
    const [pool] = statusOf({ ...parts, shell } as unknown as Parts).pools;
    expect(pool?.holdings[0]?.closed).toBe(closed);
  });

  it('lists peers by name, and a departed member only while it is connected', () => {
    const birch = { member: 'Kb', name: 'birch', connected: true, lastHeardMs: 40 };
    const cedar = { member: 'Kc', name: 'cedar', connected: false, lastHeardMs: null };
    expect(statusOf(node({ connected: ['Kb'] })).peers).toEqual([birch, cedar]);
    expect(statusOf(node({ gone: ['Kb', 'Kc'], connected: ['Kb'] })).peers).toEqual([
      { ...birch, gone: true },
    ]);
  });

  it('lists connection, run directory and route problems last, with member names in the messages', () => {
    const refusal = { code: 'refused', message: 'nobody listens' };
    const routeProblems = [
      { prefix: '10.0.1.0/24', reason: 'Kc has no address' },
      { prefix: '', reason: 'not permitted', isRefused: true as const },
    ];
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
      features: [
        { waiting: () => [waiting('run-directory', 'records-lost', {})] },
        { waiting: () => routeProblems.map(waitingForRoute) },
      ],
    } as unknown as Parts;
    const told = statusOf(parts).waiting.slice(-5);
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
  expect(statusOf(parts).notices).toMatchObject([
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
