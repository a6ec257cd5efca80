import { ok, refuse } from '@hedgerow/core';
import type { Input } from '@hedgerow/core/internal/cluster';
import { fakeSigner } from '@hedgerow/core/internal/crypto';
import { signRevocation } from '@hedgerow/core/internal/entries';
import { firstEstate } from '@hedgerow/core/internal/estate';
import { describe, expect, it, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { noBlockUser } from '../feature.ts';
import { updateTransportPeers } from '../runtime/network.ts';
import type { Parts } from '../runtime/parts.ts';
import { startReducer } from '../tasks/effects.ts';
import { buildStartInput } from './start.ts';

const register = {
  ballot: { counter: 3, proposer: 'Ka', bootNonce: 'n1' },
  estate: { ...firstEstate('Ka', []), bootNonce: 'n1' },
};

const body = { network: 'n', member: 'Kd', sequence: 1 };
const revocation = signRevocation(fakeSigner('authority'), body);

/** The parts of alder (Ka), and the calls that they receive. Kb is a member, Kc has departed, and Kd is revoked. */
function node(
  options: Partial<Parts['options']> = {},
  notes: Record<string, string> = {},
  stayConnectedTo?: ReadonlyMap<string, number>,
) {
  const told: Input[] = [];
  const peers: unknown[] = [];
  const cutOff: string[] = [];
  const toldOut: string[] = [];
  const members = ['Ka', 'Kb', 'Kc', 'Kd'].map((member) => [
    member,
    { member, dial: [`/at/${member}`] },
  ]);
  const parts = {
    options: { machine: {}, ...options },
    name: 'alder',
    log: silentLog,
    register,
    departures: { forgets: new Map(), leaveState: 'no' },
    failedChecks: new Map(),
    env: {
      replica: {
        members: new Map(members as []),
        registers: { isGone: (id: string) => id === 'Kc' || id === 'Kretired' },
        admissions: {
          isAdmitted: (id: string) => id !== 'Kd',
          isEphemeral: () => false,
          isRevoked: (id: string) => id === 'Kd',
          proofOfEnd: (id: string) => (id === 'Kd' ? [revocation] : []),
        },
      },
    },
    state: {
      key: { member: 'Ka' },
      store: {
        storeId: 's1',
        identity: { bootstrap: [] },
        note: (name: string) => ok(notes[name]),
        putNotes: (more: Record<string, string>) => ok(void Object.assign(notes, more)),
        loadAcceptors: () => ok([]),
      },
    },
    shell: { dispatch: (input: Input) => told.push(input), state: { stayConnectedTo } },
    transport: {
      addresses: () => ['/ip4/127.0.0.1/tcp/4710/p2p/Ka'],
      setPeers: (...given: unknown[]) => peers.push(given),
      remoteAddresses: () => new Map(['Kb', 'Kd'].map((member) => [member, []])),
      orderLeave: async (member: string) => toldOut.push(member),
      disconnect: async (member: string) => cutOff.push(member),
    },
    features: [],
    blocks: { ...noBlockUser, pools: () => [{ name: 'default' }] },
  } as unknown as Parts;
  return { parts, told, peers, cutOff, toldOut, notes };
}

it('a node dials only current members, and notifies a revoked member before it disconnects it', () => {
  const { parts, peers, cutOff, toldOut } = node();
  vi.useFakeTimers();
  updateTransportPeers(parts);
  expect([toldOut, cutOff]).toEqual([['Kd'], []]);
  vi.runAllTimers();
  vi.useRealTimers();
  expect(peers).toEqual([
    [[{ member: 'Kb', dial: ['/at/Kb'], dialsBack: false }], new Set(['Kc', 'Kd']), false],
  ]);
  expect(cutOff).toEqual(['Kd']);
});

it('a node of a large cluster does not dial members that the reducer has not chosen', () => {
  const { parts, peers } = node({}, {}, new Map([['Kc', 1]]));
  updateTransportPeers(parts);
  expect(peers).toEqual([[[], new Set(['Kc']), false]]);
});

it('does not dial a retired member that the configuration still names', () => {
  const { parts, peers } = node({ peers: ['/at/x/p2p/Kretired', '/at/y/p2p/Kb'] }, {}, new Map());
  updateTransportPeers(parts);
  expect(peers).toEqual([[[], new Set(['Kretired']), false]]);
});

describe('a start', () => {
  it('has a new boot nonce, which is stored before it is used', () => {
    const { parts, notes } = node();
    const first = buildStartInput(parts);
    expect(first).toMatchObject({
      value: { type: 'start', register, acceptors: [], nonces: ['n1'] },
    });
    const nonce = first.ok ? first.value.bootNonce : '';
    expect(nonce).toMatch(/^[0-9a-f]{32}$/);
    expect(notes['boot nonces']).toBe(nonce);
    expect(buildStartInput(parts)).toMatchObject({ value: { nonces: ['n1', nonce] } });
  });

  it('assumes that no other member is left only if the option `alone` is set', () => {
    expect(buildStartInput(node().parts)).not.toHaveProperty('value.isAlone');
    expect(buildStartInput(node({ alone: true }).parts)).toHaveProperty('value.isAlone', true);
  });

  it('is refused when the registers of others cannot be read', () => {
    const { parts, notes } = node();
    const broken = refuse('storage-corrupt', 'the sum is wrong');
    Object.assign(parts.state.store, { loadAcceptors: () => broken });
    expect(buildStartInput(parts)).toEqual(broken);
    expect(notes).toEqual({});
  });
});

describe("the reducer's start input", () => {
  const found = [{ pool: 'default', prefix: '10.0.1.0/26', used: 1 }];
  const start = { type: 'start', register, bootNonce: 'n2', acceptors: [], nonces: [] } as const;

  it('lists the blocks that were found in the run directory', () => {
    const { parts, told } = node();
    startReducer(parts, start, found);
    expect(told).toEqual([{ ...start, isLeaving: false, found }]);
  });

  it('resumes an interrupted leave', () => {
    const { parts, told } = node({}, { leaving: 'yes' });
    startReducer(parts, start, found);
    expect(told[0]).toMatchObject({ type: 'start', isLeaving: true });
  });
});
