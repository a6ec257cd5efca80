import { ok, refuse } from '@hedgerow/core';
import type { Effect, Env, Input, NodeState } from '@hedgerow/core/internal/cluster';
import { type Estate, firstEstate } from '@hedgerow/core/internal/estate';
import {
  type AcceptorRecord,
  enlistedRecord,
  type Versioned,
} from '@hedgerow/core/internal/register';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { Shell, type ShellPorts } from './shell.ts';

const world = vi.hoisted(() => ({ step: vi.fn() }));
vi.mock('@hedgerow/core/internal/cluster', () => ({ step: world.step }));

const guardian = { member: 'a', store: 's' };
const set = { epoch: 3, members: [guardian] };
const kept: AcceptorRecord<Estate> = enlistedRecord('x', guardian, set, { ...set, epoch: 2 });
const register: Versioned = {
  ballot: { counter: 1, proposer: 'a', bootNonce: '' },
  estate: firstEstate('a', []),
};

/** A shell whose reducer answers `tick` with these effects, with the reducer's inputs and the performed effects. */
function shellWith(
  effects: readonly Effect[],
  ports: Partial<ShellPorts> = {},
  beforeConnecting: (shell: Shell) => void = () => {},
) {
  const given: Input[] = [];
  const done: string[] = [];
  world.step.mockImplementation((state: NodeState, input: Input) => {
    given.push(input);
    return { state, effects: input.type === 'tick' ? effects : [] };
  });
  const shell = new Shell({} as NodeState, {} as Env);
  beforeConnecting(shell);
  shell.connect({
    persist: () => ok(undefined),
    persistOffline: () => ok(undefined),
    persistCheckpoint: () => ok(undefined),
    persistAcceptor: ({ owner }) => {
      done.push(`acceptor ${owner}`);
      // An input that arrives during a write is queued.
      shell.dispatch({ type: 'connected', peer: 'late' });
      return ok(undefined);
    },
    dropAcceptor: (owner, epoch) => done.push(`drop ${owner} ${epoch}`),
    storeLater: () => done.push('storeLater'),
    storeNow: () => true,
    send: (to) => done.push(`send ${to}`),
    gossip: () => done.push('gossip'),
    peers: () => done.push('peers'),
    block: () => done.push('block'),
    event: () => done.push('event'),
    idle: () => done.push('idle'),
    fail: (error) => {
      throw error;
    },
    ...ports,
  });
  return { shell, given, done };
}

const send: Effect = { type: 'send', to: 'b', message: { type: 'collect', owner: 'x' } };
const update = new Uint8Array([1]);

describe('the shell', () => {
  beforeEach(() => {
    world.step.mockReset();
    vi.useFakeTimers();
    return () => vi.useRealTimers();
  });

  it('processes further inputs before it tells the reducer that a slow write has stored a vote', () => {
    const persistAcceptor = () => ok(void vi.advanceTimersByTime(500));
    const { shell, given } = shellWith([{ type: 'persistAcceptor', record: kept }], {
      persistAcceptor,
    });
    shell.dispatch({ type: 'tick' });
    shell.dispatch({ type: 'connected', peer: 'x' });
    vi.advanceTimersByTime(50);
    expect(given.map(({ type }) => type)).toEqual(['tick', 'connected', 'acceptorPersisted']);
  });

  it("reports its work as routine if it only handled another member's write to that member's own register", () => {
    const reports: boolean[] = [];
    const { shell } = shellWith([], { idle: (isRoutine) => reports.push(isRoutine) });
    const message = { type: 'register', ask: { type: 'accept', owner: 'x' } };
    for (const from of ['x', 'y']) shell.dispatch({ type: 'message', from, message } as Input);
    shell.dispatch({ type: 'tick' });
    expect(reports).toEqual([false, true, false, false]);
  });

  it('reports gossip as routine work only in a large cluster, and only if it merely stored the update', () => {
    const idle = vi.fn();
    const { shell } = shellWith([], { idle });
    const isRoutine = (...effects: Effect[]): unknown => {
      world.step.mockReturnValue({ effects });
      shell.dispatch({ type: 'gossip', from: 'x', update });
      return idle.mock.lastCall?.[0];
    };
    expect(isRoutine({ type: 'storeLater', update })).toBe(false);
    Object.assign(shell.state, { stayConnectedTo: new Map() });
    expect(isRoutine({ type: 'storeLater', update })).toBe(true);
    expect(isRoutine({ type: 'storeLater', update }, send)).toBe(false);
  });

  it('stores registers in the order of the effects, and reports the writes before other queued inputs', () => {
    const { shell, given, done } = shellWith([
      { type: 'persistAcceptor', record: kept },
      send,
      { type: 'persist', write: 7, register },
      { type: 'persistAcceptor', record: { ...kept, owner: 'y' } },
    ]);
    shell.dispatch({ type: 'tick' });
    expect(done).toEqual(['idle', 'acceptor x', 'send b', 'acceptor y', 'idle']);
    expect(given).toEqual([
      { type: 'tick' },
      { type: 'acceptorPersisted', owner: 'x', epoch: 3 },
      { type: 'persisted', write: 7 },
      { type: 'acceptorPersisted', owner: 'y', epoch: 3 },
      { type: 'connected', peer: 'late' },
      { type: 'connected', peer: 'late' },
    ]);
  });

  it('reports failed writes to the reducer', () => {
    const full = (): ReturnType<ShellPorts['persist']> => refuse('storage-full', 'no room');
    const { shell, given } = shellWith(
      [
        { type: 'persistAcceptor', record: kept },
        { type: 'persist', write: 1, register },
      ],
      { persistAcceptor: full, persist: full },
    );
    shell.dispatch({ type: 'tick' });
    expect(given.slice(1)).toEqual([
      { type: 'acceptorPersistFailed', owner: 'x', epoch: 3 },
      { type: 'persistFailed', write: 1, reason: 'no room' },
    ]);
  });

  it('relays only gossip that the reducer has accepted', () => {
    const { shell } = shellWith([]);
    expect(shell.dispatchGossip(update, 'b')).toBe('accept');
    world.step.mockReturnValue({ effects: [{ type: 'reject', message: 'forged' }] });
    expect(shell.dispatchGossip(update, 'b')).toBe('reject');
    world.step.mockReturnValue({ effects: [{ type: 'ignore' }] });
    expect(shell.dispatchGossip(update, 'b')).toBe('ignore');
    world.step.mockReturnValue({ effects: [] });
    expect(shell.dispatchGossip(update, 'b')).toBe('accept');
    shell.stop();
    expect(shell.dispatchGossip(update, 'b')).toBe('ignore');
  });

  it('does not relay gossip that arrives before its ports are connected, but processes it afterwards', () => {
    const { shell, given } = shellWith([], {}, (early) => {
      expect(early.dispatchGossip(update, 'b')).toBe('ignore');
    });
    expect(given).toEqual([{ type: 'gossip', update, from: 'b' }]);
    expect(shell.dispatchGossip(update, 'c')).toBe('accept');
  });

  it('ignores gossip that makes the reducer throw, and all later gossip', () => {
    const broken = vi.fn();
    const { shell } = shellWith([], { fail: broken });
    world.step.mockImplementation(() => {
      throw new Error('an invariant broke');
    });
    expect(shell.dispatchGossip(update, 'b')).toBe('ignore');
    expect(broken).toHaveBeenCalledOnce();
    expect(shell.dispatchGossip(update, 'b')).toBe('ignore');
    expect(world.step).toHaveBeenCalledOnce();
  });
});
