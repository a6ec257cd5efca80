import { EventEmitter } from 'node:events';
import { must, ok } from '@hedgerow/core';
import { createNode, type Input } from '@hedgerow/core/internal/cluster';
import { firstEstate } from '@hedgerow/core/internal/estate';
import { describe, expect, it } from 'vitest';
import { operatorAudience } from '../audience.ts';
import { noBlockUser } from '../feature.ts';
import { checkNotLeft, onLeft } from '../runtime/memberEnd.ts';
import type { Parts } from '../runtime/parts.ts';
import { idleTasks } from '../status/testParts.ts';
import {
  describeForget,
  forget,
  leave,
  leaveReport,
  onForgotten,
  resumeLeave,
} from './departures.ts';

const revoked: string[] = [];
const member = 'Kself';
const authorities = [member];
const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders: [], authorities };
const ballot = { counter: 0, proposer: member, bootNonce: '' };
const register = { ballot, estate: firstEstate(member, []) };

/** A node whose peer `birch` owns a prefix and was last in contact 70 ms ago, and the inputs of its reducer. */
function node(gone: readonly string[] = []) {
  const told: Input[] = [];
  const notes = new Map<string, string | undefined>();
  const members = new Map([
    ['Kself', { name: 'alder' }],
    ['Kb', { name: 'birch' }],
  ]);
  const parts = {
    options: {},
    transport: { dials: () => [], runsOtherVersion: () => false },
    env: {
      nowMs: 100,
      replica: {
        pins: { inForce: () => [], of: () => undefined, unconfirmedWith: () => [] },
        members,
        pools: { current: new Map() },
        present: members,
        registers: { isGone: (member: string) => gone.includes(member), latest: () => undefined },
        admissions: {
          members: () => [...members.keys()],
          isAdmitted: () => true,
          roots: { founders: [] },
          wasAdmitted: () => false,
          isRevoked: (member: string) => revoked.includes(member),
        },
        view: { ownedBy: () => [{ pool: 'default', prefix: '10.0.0.0/24', version: 2 }] },
      },
    },
    state: {
      key: { member: 'Kself' },
      store: {
        note: (name: string) => ok(notes.get(name)),
        putNotes: (more: Record<string, string>) => {
          for (const [name, value] of Object.entries(more)) notes.set(name, value);
          return ok(undefined);
        },
      },
    },
    shell: {
      state: {
        ...createNode({ member, genesis, register, store: 's', tuning: { forgetRestMs: 5000 } }),
        peers: new Map([['Kb', { connected: false, lastHeardMs: 30 }]]),
      },
      dispatch: (input: Input) => told.push(input),
    },
    events: new EventEmitter(),
    features: [],
    blocks: noBlockUser,
    departures: { forgets: new Map(), leaveState: 'no' },
    tasks: idleTasks(),
    log: { info: () => {} },
    register,
    pools: [{ name: 'default' }],
    runDirectory: { discoverBlocks: () => ok([]), problems: () => [], setReadiness: () => {} },
    audience: operatorAudience(),
  } as unknown as Parts;
  return { parts, told };
}

it('the plan to forget a revoked member shows when that member last tried to connect', () => {
  revoked.push('Kb');
  const { parts } = node();
  (parts.shell.state.refusedDialsAtMs as Map<string, number>).set('Kb', 60);
  expect(must(describeForget(parts, 'birch'))).toMatchObject({ triedMs: 40, isRevoked: true });
  revoked.length = 0;
});

describe('a forget', () => {
  it("is reported as running from the operator's command until the reducer's forgotten event", () => {
    const { parts, told } = node();
    const plan = {
      member: 'Kb',
      name: 'birch',
      isGone: false,
      isConnected: false,
      lastHeardMs: 70,
      owned: [{ pool: 'default', prefix: '10.0.0.0/24', size: 256 }],
      restMs: 5000,
      state: 'none',
    };
    expect(describeForget(parts, 'birch')).toMatchObject(ok(plan));
    expect(told).toEqual([]);
    expect(forget(parts, 'Kb', true)).toEqual(ok({ ...plan, state: 'running' }));
    expect(told).toEqual([{ type: 'forget', member: 'Kb', now: true }]);
    const outcomes: unknown[] = [];
    parts.events.on('forgotten', (outcome) => outcomes.push(outcome));
    const end = { type: 'forgotten', member: 'Kb', outcome: 'done', heir: 'Kself' } as const;
    onForgotten(parts, { ...end, message: 'Kself has the addresses of Kb' });
    expect(outcomes).toMatchObject([end]);
    expect(describeForget(parts, 'birch')).toMatchObject(
      ok({
        ...plan,
        state: 'done',
        message: 'alder has the addresses of birch',
        heir: { member: 'Kself', name: 'alder' },
      }),
    );
    expect(forget(parts, 'Kb', false)).toMatchObject({ value: { state: 'running' } });
  });

  it('is refused while this node is aware of a running member that it does not know yet', () => {
    const { parts, told } = node();
    parts.tasks.contacts.unknownMembers = () => ['Knew'];
    expect(forget(parts, 'birch', false)).toMatchObject({ error: { code: 'refused' } });
    expect(told).toEqual([]);
  });

  it('of this node or an unknown member is refused before it reaches the reducer', () => {
    const { parts, told } = node();
    expect(forget(parts, 'alder', false)).toMatchObject({ error: { code: 'self' } });
    expect(forget(parts, 'cedar', false)).toMatchObject({ error: { code: 'unknown-member' } });
    expect(told).toEqual([]);
  });
});

describe('leaving', () => {
  it('is refused for the last member, and in quarantine', () => {
    const alone = node(['Kb']);
    expect(leave(alone.parts)).toMatchObject({ error: { code: 'alone' } });
    const suspect = node();
    Object.assign(suspect.parts.shell.state, { quarantined: true });
    expect(leave(suspect.parts)).toMatchObject({
      error: { code: 'quarantined' },
    });
    expect([...alone.told, ...suspect.told]).toEqual([]);
  });

  it('ends with the left event, after which the node may not start again', async () => {
    const { parts } = node();
    expect(await checkNotLeft(parts)).toEqual(ok(undefined));
    let left = 0;
    parts.events.on('left', () => {
      left += 1;
    });
    onLeft(parts);
    expect(left).toBe(1);
    expect(leaveReport(parts)).toEqual({ state: 'left', waiting: [] });
    expect(await checkNotLeft(parts)).toMatchObject({ error: { code: 'left' } });
  });

  it('resumes after a restart', () => {
    const { parts } = node();
    expect(resumeLeave(parts)).toBe(false);
    expect(parts.departures.leaveState).toBe('no');
    parts.state.store.putNotes({ leaving: 'yes' });
    expect(resumeLeave(parts)).toBe(true);
    expect(parts.departures.leaveState).toBe('leaving');
  });

  it('fails if the node is forgotten meanwhile, and reports that and the addresses still in use', () => {
    const { parts } = node();
    parts.departures.leaveState = 'leaving';
    const message = 'this node was forgotten by Kb';
    Object.assign(parts.shell.state, {
      alarms: new Map([['forgotten ', { code: 'forgotten', message, countsLive: true }]]),
      blocks: new Map([['one', { used: 3 }]]),
      quarantined: true,
    });
    const why = expect.stringMatching(
      /has not left: .* forgotten by birch.* 3 addresses are still/,
    );
    expect(leaveReport(parts)).toEqual({ state: 'quarantined', waiting: [], message: why });
    expect(leave(parts)).toMatchObject({
      error: { code: 'quarantined', message: why },
    });
  });
});
