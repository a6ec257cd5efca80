/** How a node reacts to an authority's resolution of a dispute. */
import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { recordId } from '../../entries/idsAndSignatures.ts';
import { signRuling } from '../../entries/index.ts';
import type { RulingBody, SignedRecord, SignedRuling } from '../../entries/types.ts';
import { settlementOf } from '../../replica/settlement.ts';
import { founder, grantRecord, network, pool, root } from '../reducer/testEntries.ts';
import { bootedNode, TestNode } from '../reducer/testNode.ts';

const block = '10.0.4.0/26';
const mine = grantRecord(block, 'b');
const theirs = grantRecord(block, 'c');

/** A member that accepted this block and has it open. */
function holder(record: SignedRecord): TestNode {
  const { body } = record;
  const held = { pool: pool.name, prefix: block, version: 2, record: recordId(body) };
  const past = { holdings: [{ ...held, use: 'committed' as const }], in: { [founder]: 1 } };
  const node = bootedNode({ member: body.owner, past });
  node.receiveGossip(record);
  return node;
}

function ruling(stands: SignedRecord, ...yields: readonly MemberId[]): RulingBody {
  return { network, sequence: 1, stands: [recordId(stands.body)], yields };
}

const signed = (body: RulingBody, by: MemberId = founder): SignedRuling =>
  signRuling(fakeSigner(by), body);

describe('in a dispute between two members over a block', () => {
  it('the upheld member reopens it once the other has signed the resolution', () => {
    const node = holder(mine);
    expect(node.blocks).toEqual([`${block} open`]);
    node.receiveGossip(theirs);
    expect([node.blocks, node.alarms]).toEqual([[`${block} closed`], ['dispute']]);
    const body = ruling(mine, 'c');
    expect(node.receiveGossip(signed(body))).not.toContain(`reopenBlock ${block}`);
    expect([node.blocks, node.alarms]).toEqual([[`${block} closed`], ['dispute']]);
    expect(node.receiveGossip(signed(body, 'c'))).toContain(`reopenBlock ${block}`);
    expect([node.blocks, node.alarms]).toEqual([[`${block} open`], []]);
    node.receiveGossip(grantRecord('10.0.0.0/16', 'z'));
    expect([node.blocks, node.alarms]).toEqual([[`${block} open`], []]);
  });

  it('a member keeps the block closed and the alarm raised after a restart', () => {
    const node = holder(mine);
    node.receiveGossip(theirs);
    node.start({ isAlone: true });
    expect([node.blocks, node.alarms]).toEqual([[`${block} closed`], ['dispute']]);
  });

  it('the yielding member does not sign before it has the upheld record', () => {
    const node = holder(theirs);
    node.receiveGossip(signed(ruling(mine, 'c')));
    expect(node.replica.rulings.waiting).toMatchObject([{ missing: ['c'] }]);
    expect(node.receiveGossip(mine)).toContain(`withdrawBlock ${block}`);
    expect(node.replica.rulings.waiting).toMatchObject([{ missing: ['c'] }]);
  });

  it('the yielding member does not sign before it has its own record of the block', () => {
    const held = { pool: pool.name, prefix: block, version: 2, record: recordId(theirs.body) };
    const past = { holdings: [{ ...held, use: 'committed' as const }], in: { [founder]: 1 } };
    const node = bootedNode({ member: 'c', past });
    node.receiveGossip(mine, signed(ruling(mine, 'c')));
    expect(node.replica.rulings.waiting).toMatchObject([{ missing: ['c'] }]);
    expect(node.receiveGossip(theirs)).toContain(`withdrawBlock ${block}`);
  });

  it('the yielding member reports orphaned allocations, and signs once the block is empty and withdrawn', () => {
    const node = holder(theirs);
    const used = (count: number): readonly string[] =>
      node.apply({
        type: 'usage',
        blocks: count === 0 ? [] : [{ pool: pool.name, prefix: block, used: count }],
      });
    used(2);
    node.receiveGossip(mine);
    const body = ruling(mine, 'c');
    expect(node.receiveGossip(signed(body))).toContain(`withdrawBlock ${block}`);
    expect(node.alarms).toEqual(['dispute', 'strays']);
    expect(node.replica.rulings.waiting).toMatchObject([{ missing: ['c'] }]);
    expect(node.holdings).toEqual([`${block} committed`]);
    used(0);
    node.apply({ type: 'withdrawn', pool: pool.name, prefix: block });
    expect([node.holdings, node.blocks]).toEqual([[], []]);
    expect(node.replica.rulings.standing).toEqual(body.stands);
    expect(node.alarms).toEqual([]);
  });
});

describe('a block whose commit is waiting for the disk', () => {
  /** Its one open block is full, so it is about to open the next. */
  function committing(): TestNode {
    const held = { pool: pool.name, version: 2, record: recordId(theirs.body) };
    const holdings = [
      { ...held, prefix: '10.0.5.0/26', use: 'committed' as const },
      { ...held, prefix: block, use: 'reserve' as const },
    ];
    const node = new TestNode({ member: 'c', past: { holdings }, tuning: { lowFree: 1 } });
    node.receiveGossip(theirs);
    node.start({ isAlone: true });
    node.isDiskSlow = true;
    node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix: '10.0.5.0/26', used: 64 }] });
    return node;
  }

  it('is opened if no dispute resolution arrives', () => {
    expect(committing().store()).toContain(`publishBlock ${block}`);
  });

  it('is never opened, and leaves the register, if a dispute resolution assigns it to another member', () => {
    const node = committing();
    node.receiveGossip(mine, signed(ruling(mine, 'c')));
    const done = [...node.store(), ...node.store(), ...node.store()];
    expect(done).not.toContain(`publishBlock ${block}`);
    expect(node.holdings).toEqual(['10.0.5.0/26 committed']);
    expect(node.replica.rulings.standing).toEqual([recordId(mine.body)]);
  });
});

it('a member that holds none of the disputed space signs the resolution at once, and only for itself', () => {
  const body = ruling(mine, 'c', 'd');
  const node = bootedNode({ member: 'd' });
  node.receiveGossip(mine, theirs, signed(body));
  expect(node.replica.rulings.waiting).toMatchObject([{ missing: ['c'] }]);
});

it('a node drops a block whose record a resolution voids, even if it was not asked to yield', () => {
  const node = holder(theirs);
  node.receiveGossip(mine, signed(ruling(mine)));
  expect(node.blocks).toEqual([`${block} lost`]);
  node.apply({ type: 'withdrawn', pool: pool.name, prefix: block });
  expect(node.holdings).toEqual([]);
});

describe('a proposed dispute resolution', () => {
  const settle = (node: TestNode, ...against: readonly MemberId[]) =>
    settlementOf(node.replica, { network, against: new Set(against), isInReach: () => false });

  it('upholds the accepted grant, and asks only members that may also hold the space to yield', () => {
    const node = holder(mine);
    node.receiveGossip(grantRecord('10.0.0.0/16', 'c'));
    expect(settle(node).rulings).toEqual([]);
    const { replica } = node;
    const update = replica.republish(replica.ids());
    if (update !== undefined) replica.receive(update);
    const { rulings, undecided } = settle(node);
    expect(undecided).toEqual([]);
    expect(rulings).toEqual([{ ...ruling(mine, founder) }]);
  });

  it("needs the operator's choice if two members accepted the same block", () => {
    const node = holder(mine);
    const other = holder(theirs);
    for (const { replica } of [node, other]) {
      const update = replica.republish(replica.ids());
      if (update === undefined) throw new Error('nothing to publish');
      replica.receive(update);
      if (replica !== node.replica) node.replica.receive(update);
    }
    const owners = settle(node).undecided.flatMap((pair) => pair.map(({ owner }) => owner));
    expect(owners.sort()).toEqual(['b', 'c']);
    expect(settle(node, 'c')).toMatchObject({
      undecided: [],
      rulings: [ruling(mine, founder, 'c')],
    });
    expect(settle(node, 'b').rulings).toEqual([ruling(theirs, founder, 'b')]);
    expect(node.replica.view.status(recordId(root))).toBe('active');
  });
});
