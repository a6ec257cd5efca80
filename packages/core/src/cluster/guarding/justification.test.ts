import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signOrder } from '../../entries/order.ts';
import type { Change } from '../../estate/index.ts';
import { setOf } from '../../register/fixtures.ts';
import type { Ask, Step } from '../../register/index.ts';
import { TestCluster } from '../reducer/testCluster.ts';
import { grantRecord, network, sealProof } from '../reducer/testEntries.ts';
import { latestAcceptor } from './acceptors.ts';
import { isUnjustified } from './justification.ts';

const minute = 60_000;
const tuning = { heartbeatMs: 10_000, reclaimMs: 5 * minute };

/** Whether `b` refuses a change that `c` proposes for the register of `a`, after `silentMs` without contact with `a`. */
function isRefused(
  step: Partial<Step<Change>>,
  {
    silentMs = 0,
    gone = '',
    down = '',
  }: Partial<{ silentMs: number; gone: string; down: string }> = {},
): boolean {
  const cluster = new TestCluster(['a', 'b', 'c', 'd', 'e'], tuning);
  const node = cluster.node('b');
  if (gone !== '') node.receiveGossip(sealProof(gone));
  for (const member of `a${down}`) cluster.down(member);
  cluster.advance(silentMs);
  const turn = node.turn();
  const kept = latestAcceptor(turn.state, 'a');
  if (kept === undefined) throw new Error('b does not keep the register of a');
  const { epoch } = kept.record.set;
  const ballot = { counter: 9, proposer: 'c', bootNonce: 'n' };
  const body = { kind: 'step' as const, parent: '', step: { changes: [], mark: '', ...step } };
  const signature = new Uint8Array(64);
  const ask: Ask<never, Change> = {
    type: 'accept',
    owner: 'a',
    epoch,
    ballot,
    digest: '',
    signature,
    body,
  };
  return isUnjustified(turn, 'c', ask as never, kept as never);
}

describe("a guardian refuses another guardian's proposal", () => {
  const seal = { kind: 'seal', to: 'c', counter: 1, records: [] } as const;

  it("to seal a register without an operator's valid order", () => {
    const order = signOrder(network, fakeSigner('a'), 'a');
    const forged = { by: 'a', signature: fakeSigner('c').sign(new Uint8Array(1)) };
    const other = signOrder(network, fakeSigner('a'), 'd');
    const nobodys = signOrder(network, fakeSigner('stranger'), 'a');
    const orders = [undefined, forged, other, nobodys, order];
    const refused = orders.map((each) =>
      isRefused({ changes: [each === undefined ? seal : { ...seal, order: each }] }),
    );
    expect(refused).toEqual([true, true, true, true, false]);
  });

  it('to reclaim the reserve of a member that was recently in contact', () => {
    const changes = [{ ...seal, kind: 'reclaim' as const }];
    expect([isRefused({ changes }), isRefused({ changes }, { silentMs: 6 * minute })]).toEqual([
      true,
      false,
    ]);
  });

  it('to take back a grant whose recipient has not departed', () => {
    const record = grantRecord('10.0.1.0/26', 'd');
    const changes = [{ kind: 'takeBack' as const, to: 'd', counter: 1, record }];
    expect([isRefused({ changes }), isRefused({ changes }, { gone: 'd' })]).toEqual([true, false]);
  });

  it('that contains a record with an invalid signature', () => {
    const record = grantRecord('10.0.1.0/26', 'd');
    const forged = { ...record, signature: new Uint8Array(64) };
    const refused = [record, forged].map((each) =>
      isRefused(
        { changes: [{ kind: 'takeBack', to: 'd', counter: 1, record: each }] },
        { gone: 'd' },
      ),
    );
    expect(refused).toEqual([false, true]);
  });

  it.each([
    ['bcex', 'd', 25_000, false],
    ['bcex', 'd', 15_000, true],
    ['bcex', '', 25_000, true],
    ['bcdx', 'd', 25_000, true],
    ['bce', 'd', 25_000, true],
    ['bcec', 'd', 25_000, true],
    ['bcexyz', 'd', 25_000, true],
    ['bcxy', 'de', 25_000, true],
  ])(
    'to change the guardians to %s while "%s" has been down for %i ms (refused: %s)',
    (members, down, silentMs, expected) => {
      const next = {
        epoch: 9,
        members: [...members].map((member) => ({ member, store: `s${member}` })),
      };
      expect(isRefused({ next }, { down, silentMs })).toBe(expected);
    },
  );

  it('to move the register to other guardians while none of the current ones has departed', () => {
    const next = setOf(9, 'x', 'y', 'z');
    expect([isRefused({ next }), isRefused({ next }, { gone: 'd' })]).toEqual([true, false]);
  });
});
