import { expect, it } from 'vitest';
import { overlaps, prefixOf } from '../../address/index.ts';
import { pool } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';
import { closeContradictedBlocks } from './disputes.ts';
import { closeUnownedBlocks, recordFoundBlocks } from './unowned.ts';
import { usableEstate } from './usableEstate.ts';

it.each([
  ['another pool', 'before', '10.0.4.0/26'],
  ['larger blocks', pool.name, '10.0.4.0/24'],
])(
  "a node opens no space that containers from the machine's earlier membership still use in %s",
  (_, name, prefix) => {
    const node = bootedNode();
    const turn = node.turn();
    recordFoundBlocks(turn, [{ pool: name, prefix, used: 3 }]);
    closeUnownedBlocks(turn, node.estate);
    const { holdings } = usableEstate(turn, 'open', node.estate);
    const overlapping = holdings.filter((each) =>
      overlaps(prefixOf(each.prefix), prefixOf(prefix)),
    );
    expect(overlapping).toEqual([]);
    expect(holdings.length).toBeGreaterThan(1);
  },
);

it.each([
  ['open', 'closed', ['checkpoint']],
  ['withdrawing', 'closed', ['checkpoint']],
  ['withdrawn', 'withdrawn', []],
] as const)(
  'when a checkpoint assigns a block to another member, the node closes it and raises an alarm, unless it is already withdrawn (phase: %s)',
  (before, after, alarms) => {
    const node = bootedNode();
    const turn = node.turn();
    for (const block of turn.state.blocks.values()) Object.assign(block, { phase: before });
    const view = {
      hasBase: true,
      ownerOf: () => undefined,
      status: () => 'void',
      lookup: () => ({ owner: 'b' }),
    };
    const replica = Object.create(node.replica, {
      checkpoint: { value: {} },
      view: { value: view },
    });
    closeContradictedBlocks({ ...turn, env: { ...turn.env, replica } });
    expect(node.blocks).toEqual([`10.0.0.0/26 ${after}`]);
    expect(node.alarms).toEqual(alarms);
  },
);
