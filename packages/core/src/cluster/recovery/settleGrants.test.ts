import { assert, describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../../entries/types.ts';
import { type Estate, firstEstate, type OutboxEntry } from '../../estate/index.ts';
import { networkIdOf } from '../../membership/genesis.ts';
import { seedBallot } from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { dispatchEvent } from '../reducer/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode, sliceOf } from '../state/index.ts';
import { canSettleGrant, settleGrant } from './settleGrants.ts';

const donor = 'giver';
const gone = 'gone';
const authorities = [donor];
const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders: [], authorities };
const network = networkIdOf(genesis);

function entry(counter: number): OutboxEntry {
  const body: RecordBody = {
    network,
    pool: 'default',
    prefix: `10.0.${counter}.0/26`,
    version: 2,
    owner: gone,
    predecessors: ['0'.repeat(64)],
    kind: 'grant',
  };
  return { to: gone, counter, record: signRecord(fakeSigner(donor), body) };
}

const entries = [entry(1), entry(2), entry(3)] as const;
const estate: Estate = { ...firstEstate(donor, []), out: { [gone]: 3 }, outbox: [...entries] };

/** A donor whose set has these records, and that knows how many grants the departed member had accepted. */
function turnWith(told: readonly OutboxEntry[], accepted: number): Turn {
  const verify = fakeVerify;
  const ledger = createLedger({ network, roots: [], verify, trust: genesis });
  const replica = createPlainReplica({ network, member: donor, storeId: 's', verify, ledger });
  const ids = told.map(({ record }) => recordId(record.body));
  vi.spyOn(replica.view, 'status').mockImplementation((id) =>
    ids.includes(id) ? 'active' : undefined,
  );
  const register = { ballot: seedBallot, estate };
  const state = createNode({ member: donor, genesis, register, store: 's' });
  sliceOf(state, 'recovery').endedRegisters.set(gone, {
    in: { [donor]: accepted },
    certificate: Uint8Array.of(1),
  });
  const env = { nowMs: 0, random: () => 0.5, signer: fakeSigner(donor), verify, replica };
  return { state, env, effects: [], localMessages: [], emit: dispatchEvent };
}

const as = (record: SignedRecord): SignedRecord => record;

it('a donor drops the grants that a departed member had accepted only once all their records are in the set', () => {
  const turn = turnWith([entries[0]], 2);
  expect(settleGrant(turn, estate, entries[0], as)).toBe(undefined);
  expect(turn.state.queue).toEqual([{ kind: 'publish', entries: [entries[1].record] }]);
  const change = settleGrant(turnWith([entries[0], entries[1]], 2), estate, entries[0], as);
  expect(change).toEqual({ kind: 'acknowledged', to: gone, counter: 2 });
});

it('a donor takes back a grant that a departed member had not accepted', () => {
  const turn = turnWith([...entries], 2);
  expect(settleGrant(turn, estate, entries[2], as)).toBe(undefined);
  const [intent] = turn.state.queue;
  expect(intent).toMatchObject({
    kind: 'publish',
    entries: [{ body: { kind: 'take-back', owner: donor, prefix: '10.0.3.0/26', version: 3 } }],
  });
});

it('a donor completes a take-back whose record is in force, but only once the recipient is retired', () => {
  const turn = turnWith([...entries], 0);
  const { view } = turn.env.replica;
  settleGrant(turn, estate, entries[0], as);
  const [intent] = turn.state.queue;
  assert(intent?.kind === 'publish');
  const { body } = intent.entries[0] as SignedRecord;
  sliceOf(turn.state, 'recovery').endedRegisters.set(gone, {
    in: {},
    floor: 1,
    certificate: Uint8Array.of(1),
  });
  vi.spyOn(view, 'status').mockReturnValue('active');
  const shown = { ...body, record: recordId(body), disputed: false };
  const endWith = (piece: typeof shown) => {
    vi.spyOn(view, 'lookup').mockReturnValue(piece);
    return [canSettleGrant(turn, estate, entries[0]), settleGrant(turn, estate, entries[0], as)];
  };
  expect(endWith(shown)).toEqual([false, undefined]);
  const checkpoint = { base: { tombstones: new Set([gone]) } };
  vi.spyOn(turn.env.replica, 'checkpoint', 'get').mockReturnValue(checkpoint as never);
  expect(endWith(shown)).toMatchObject([true, { kind: 'takeBack', counter: 1, record: { body } }]);
  expect(endWith({ ...shown, disputed: true })).toEqual([false, undefined]);
  expect(endWith({ ...shown, record: '1'.repeat(64) })).toEqual([false, undefined]);
});

it("a donor does not take back a grant that is below the recipient's generation floor", () => {
  const below = (told: readonly OutboxEntry[]): Turn => {
    const turn = turnWith(told, 0);
    sliceOf(turn.state, 'recovery').endedRegisters.set(gone, {
      in: {},
      floor: 1,
      certificate: Uint8Array.of(1),
    });
    vi.spyOn(turn.env.replica.view, 'lookup').mockReturnValue(undefined);
    return turn;
  };
  const turn = below([entries[1]]);
  for (const each of entries) {
    expect(canSettleGrant(turn, estate, each)).toBe(false);
    expect(settleGrant(turn, estate, each, as)).toBe(undefined);
  }
  expect(turn.state.queue).toEqual([]);
  const change = settleGrant(below([entries[0]]), estate, entries[0], as);
  expect(change).toEqual({ kind: 'acknowledged', to: gone, counter: 1 });
});

describe('a guardian that has itself left', () => {
  function left(): Turn {
    const turn = turnWith([...entries], 2);
    sliceOf(turn.state, 'register').register.value = {
      ballot: seedBallot,
      estate: { ...firstEstate(donor, []), sealed: true },
    };
    vi.spyOn(turn.env.replica.registers, 'isGone').mockReturnValue(true);
    return turn;
  }

  it("can take back a dead donor's grant that a departed member never accepted", () => {
    expect(canSettleGrant(left(), estate, entries[2])).toBe(true);
  });

  it('leaves a take-back to other guardians if it would inherit the space', () => {
    const sealed = { ...estate, sealed: true as const };
    expect(canSettleGrant(left(), sealed, entries[2])).toBe(false);
    expect(canSettleGrant(turnWith([...entries], 2), sealed, entries[2])).toBe(false);
    // Its own register is sealed too, and one of its recipients may have died.
    const own = left();
    expect(settleGrant(own, sealed, entries[2], as)).toBe(undefined);
    expect(own.state.queue).toEqual([]);
    const turn = left();
    sliceOf(turn.state, 'recovery').accepted.set(gone, { [donor]: 2 });
    expect(canSettleGrant(turn, sealed, entries[1])).toBe(true);
  });
});
