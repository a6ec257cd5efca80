// Any member may force-forget another, but only with an authority's order.
import { describe, expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { type GiveUpOrder, signGiveUp } from '../../entries/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import {
  destroyMachines,
  forceForget,
  ownershipProblems,
  settledCluster,
} from '../../testing/run/lossFixtures.ts';
import type { Message } from '../contract/index.ts';
import { network } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

/** The key of `a` is the authority. The heir `b` force-forgets `x`. */
const order = signGiveUp(network, fakeSigner('a'), { member: 'x', heir: 'b' });

function asked(node: TestNode, from: string, ...orders: readonly GiveUpOrder[]): readonly string[] {
  node.connect(from);
  const owners = orders.map(({ member }) => member);
  const question: Message = { type: 'census', owners, stuck: [], orders };
  return node.receive(from, question);
}

describe('a census', () => {
  it("can be run by any member with an authority's order, even if the founder is lost", () => {
    const cluster = settledCluster(5);
    const [first, second, third, ...others] = cluster.nodes as [SimNode, SimNode, SimNode];
    const lost = [first, ...others] as readonly SimNode[];
    destroyMachines(cluster, lost);
    expect(forceForget(third, lost)).toEqual(
      lost.map(() => 'done: this host now owns its addresses'),
    );
    expect(ownershipProblems(cluster, [second, third])).toEqual([]);
    expect(cluster.violation).toBeUndefined();
  });

  it("with an authority's order makes the polled member bar the force-forgotten one", () => {
    const node = bootedNode();
    asked(node, 'b', order);
    expect(node.estate.shut).toEqual(['x']);
  });

  it.each<[string, readonly GiveUpOrder[]]>([
    ['no order', []],
    [
      'an order that the heir signed itself',
      [signGiveUp(network, fakeSigner('b'), { member: 'x', heir: 'b' })],
    ],
    [
      'an order for another heir',
      [signGiveUp(network, fakeSigner('a'), { member: 'x', heir: 'c' })],
    ],
    ['an order that names another member', [{ ...order, member: 'y' }]],
  ])('is not answered with %s, and nothing changes', (_name, orders) => {
    const node = bootedNode();
    const before = node.estate;
    node.connect('b');
    const said = node.receive('b', { type: 'census', owners: ['x'], stuck: [], orders });
    expect(said).toEqual([]);
    expect(node.estate).toBe(before);
  });
});

it('a node ignores a census with a forged statement that a member has lost its quorum', () => {
  const node = bootedNode();
  node.connect('b');
  const stuck = [{ member: 'y', epoch: 9, store: 'sy', signature: order.signature }];
  expect(node.receive('b', { type: 'census', owners: ['x'], stuck, orders: [order] })).toEqual([]);
  expect(node.estate.shut).toBeUndefined();
});
