import { beforeEach, describe, expect, it, vi } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import type { RecordBody, SignedRecord } from '../../entries/types.ts';
import { firstEstate } from '../../estate/index.ts';
import { networkIdOf } from '../../membership/genesis.ts';
import { seedBallot } from '../../register/index.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { dispatchEvent } from '../reducer/index.ts';
import type { Turn } from '../state/index.ts';
import { createNode } from '../state/index.ts';
import { ensureInReplica } from './acceptTransfers.ts';

const heir = 'heir';
const authorities = [heir];
const genesis = { cluster: 't', nonce: '0'.repeat(32), pools: [], founders: [], authorities };
const network = networkIdOf(genesis);
const body: RecordBody = {
  network,
  pool: 'default',
  prefix: '10.0.0.0/26',
  version: 2,
  owner: heir,
  predecessors: [recordId({ ...bodyOf('10.0.0.0/16'), kind: 'genesis' })],
  kind: 'reclaim',
};

function bodyOf(prefix: RecordBody['prefix']): RecordBody {
  const before = { network, pool: 'default', version: 1, owner: 'dead', predecessors: [] };
  return { ...before, prefix, kind: 'grant' };
}

/** The same record from the dead member's register, with the votes of one particular read. */
function look(votes: number): SignedRecord {
  return { ...signRecord(fakeSigner(heir), body), certificate: Uint8Array.of(votes) };
}

let turn: Turn;
let vouched: readonly SignedRecord[];

beforeEach(() => {
  const register = { ballot: seedBallot, estate: firstEstate(heir, []) };
  const verify = fakeVerify;
  const ledger = createLedger({ network, roots: [], verify, trust: genesis });
  const replica = createPlainReplica({ network, member: heir, storeId: 's', verify, ledger });
  vouched = [];
  vi.spyOn(replica.view, 'status').mockReturnValue('pending');
  vi.spyOn(replica.view, 'isVouched').mockImplementation((record) =>
    vouched.some((known) => recordId(known.body) === recordId(record.body)),
  );
  const env = { nowMs: 0, random: () => 0.5, signer: fakeSigner(heir), verify, replica };
  turn = {
    state: createNode({ member: heir, genesis, register, store: 's' }),
    env,
    effects: [],
    localMessages: [],
    emit: dispatchEvent,
  };
});

describe("a reclaim record from a dead member's register", () => {
  it('is queued for publication only once', () => {
    expect(ensureInReplica(turn, look(1))).toBe(false);
    expect(ensureInReplica(turn, look(1))).toBe(false);
    expect(turn.state.queue).toEqual([{ kind: 'publish', entries: [look(1)] }]);
  });

  it('is not published again with the votes of a later read while it is pending', () => {
    vouched = [look(1)];
    expect(ensureInReplica(turn, look(2))).toBe(true);
    expect(turn.state.queue).toEqual([]);
  });

  it('is not published without votes', () => {
    expect(ensureInReplica(turn, signRecord(fakeSigner(heir), body))).toBe(false);
    expect(turn.state.queue).toEqual([]);
  });
});

it('a record that lost a dispute is not published again with other votes', () => {
  vi.spyOn(turn.env.replica.view, 'status').mockReturnValue('fallen');
  expect(ensureInReplica(turn, look(2))).toBe(true);
  expect(turn.state.queue).toEqual([]);
});
