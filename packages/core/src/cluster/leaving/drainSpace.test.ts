import { describe, expect, it } from 'vitest';
import { emptyBlockGraceMs } from '../exchange/index.ts';
import { announcements, founder, pool } from '../reducer/testEntries.ts';
import { bootedNode, type TestNode } from '../reducer/testNode.ts';

describe('an unused block that was opened for a waiting container', () => {
  const [full, awaited] = ['10.0.0.0/26', '10.0.0.64/26'];
  const drain = { type: 'orderDrains', draining: [founder], deleted: [] } as const;
  const request = { type: 'wanted', pool: pool.name } as const;

  function fullNode(): TestNode {
    const node = bootedNode({ tuning: { lowFree: 0 } });
    node.receiveGossip(...announcements(founder, 'b'));
    node.apply({ type: 'usage', blocks: [{ pool: pool.name, prefix: full, used: 1 }] });
    node.advance(2_000);
    return node;
  }

  it('is withdrawn when a drain begins, because the drain evicts that container', () => {
    const node = fullNode();
    node.apply(request);
    node.advance(2_000);
    expect(node.blocks).toEqual([`${full} open`, `${awaited} open`]);
    expect(node.apply(drain)).toContain(`withdrawBlock ${awaited}`);
  });

  it("stays open for the runtime's next attempt if it was opened during the drain", () => {
    const node = fullNode();
    node.apply(drain);
    node.apply(request);
    node.advance(emptyBlockGraceMs - 1);
    expect(node.blocks).toContain(`${awaited} open`);
    expect(node.advance(1)).toContain(`withdrawBlock ${awaited}`);
  });
});
