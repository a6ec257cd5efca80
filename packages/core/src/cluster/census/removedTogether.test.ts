// What `forget --now` frees after a census has removed several members.
import { expect, it } from 'vitest';
import { covers, prefixOf } from '../../address/index.ts';
import { tellForget } from '../../testing/events/index.ts';
import type { SimNode } from '../../testing/machine/node.ts';
import { destroyMachines, forceForget, settledCluster } from '../../testing/run/lossFixtures.ts';
import { awaitedConfirmations, formerOwnersOfHoldDowns } from '../recovery/index.ts';

const minute = 60_000;

function inHoldDown({ disk }: SimNode): readonly string[] {
  return disk.register.estate.holdings.flatMap(({ use, prefix }) =>
    use === 'resting' ? [prefix] : [],
  );
}

function forgetNow(operator: SimNode, { member, cluster }: SimNode): void {
  tellForget(operator, member, true);
  cluster.runUntil(cluster.nowMs + minute / 2);
}

function viewOf({ state, replica }: SimNode) {
  if (state === undefined || replica === undefined) throw new Error('the node does not run');
  return [state, { replica }] as const;
}

/** Two of three members are cut off. One grants the other a block, which it opens. A census then removes both. */
function tradeUnseen() {
  const cluster = settledCluster(3);
  const [heir, donor, recipient] = cluster.nodes as [SimNode, SimNode, SimNode];
  cluster.links.divide(new Set([heir]));
  for (const node of [donor, recipient]) cluster.links.disconnect(heir, node);
  const reserve = donor.disk.register.estate.holdings.find(({ use }) => use === 'reserve');
  if (reserve === undefined) throw new Error('the donor has no reserve');
  const { pool } = reserve;
  const block = cluster.space.prefixOf(cluster.space.range(pool, reserve.prefix).from);
  recipient.take({ type: 'rangeWanted', pool, prefix: block });
  cluster.runUntil(cluster.nowMs + minute);
  expect(recipient.disk.register.estate.holdings).toContainEqual(
    expect.objectContaining({ prefix: block, use: 'committed' }),
  );
  expect(heir.replica?.view.lookup(pool, block)?.owner).toBe(donor.member);
  destroyMachines(cluster, [donor, recipient]);
  forceForget(heir, [donor, recipient]);
  const isHeldDown = (): boolean =>
    inHoldDown(heir).some((each) => covers(prefixOf(each), prefixOf(block)));
  expect(isHeldDown()).toBe(true);
  return { heir, donor, recipient, pool, isHeldDown };
}

it('a block that one lost member granted another stays in hold-down until --now has named both', () => {
  const { heir, donor, recipient, pool, isHeldDown } = tradeUnseen();
  forgetNow(heir, donor);
  expect(isHeldDown()).toBe(true);
  expect(awaitedConfirmations(...viewOf(heir), donor.member)).toEqual([recipient.member]);
  expect(formerOwnersOfHoldDowns(...viewOf(heir), pool)).toEqual([recipient.member]);

  heir.crash('a restart', false);
  heir.start();
  heir.cluster.runUntil(heir.cluster.nowMs + minute);
  tellForget(heir, recipient.member, true);
  expect(awaitedConfirmations(...viewOf(heir), donor.member)).toEqual([]);
  heir.cluster.runUntil(heir.cluster.nowMs + minute);
  expect(inHoldDown(heir)).toEqual([]);
});

it('a second force-forget with --now for one of the two frees nothing either', () => {
  const { heir, donor, isHeldDown } = tradeUnseen();
  expect(forceForget(heir, [donor], true)).toEqual([expect.stringMatching(/^done/)]);
  expect(isHeldDown()).toBe(true);
});

it('--now for a lost member without any known space counts, also on another node than the heir', () => {
  const cluster = settledCluster(2);
  const [heir, owner] = cluster.nodes as [SimNode, SimNode];
  const empty = cluster.addNode(heir);
  for (const donor of [heir, owner]) {
    const deliver = donor.take.bind(donor);
    donor.take = (input) => {
      if (input.type !== 'message' || input.message.type !== 'request') deliver(input);
    };
  }
  empty.start();
  cluster.runUntil(cluster.nowMs + minute);
  destroyMachines(cluster, [owner, empty]);
  forceForget(heir, [owner, empty]);
  expect(heir.disk.register.estate.in[empty.member]).toBeUndefined();
  const operator = cluster.addNode(heir);
  operator.start();
  cluster.runUntil(cluster.nowMs + minute);
  forgetNow(operator, owner);
  expect(inHoldDown(heir)).not.toEqual([]);
  forgetNow(operator, empty);
  expect(inHoldDown(heir)).toEqual([]);
});

it('--now does not wait for a member that another census removed', () => {
  const cluster = settledCluster(2);
  const [heir, earlier] = cluster.nodes as [SimNode, SimNode];
  destroyMachines(cluster, [earlier]);
  forceForget(heir, [earlier]);
  const earlierSpace = inHoldDown(heir);
  const later = cluster.addNode(heir);
  later.start();
  cluster.runUntil(cluster.nowMs + minute);
  destroyMachines(cluster, [later]);
  forceForget(heir, [later]);
  expect(inHoldDown(heir)).not.toEqual(earlierSpace);
  forgetNow(heir, later);
  expect(inHoldDown(heir)).toEqual(earlierSpace);
});
