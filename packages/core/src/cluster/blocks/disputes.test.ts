import { expect, it } from 'vitest';
import { overlaps, prefixOf } from '../../address/index.ts';
import { pool } from '../reducer/testEntries.ts';
import { running } from '../reducer/testNode.ts';
import { estateFor } from './estateFor.ts';
import { letGo, noteFound } from './letGo.ts';

it.each([
  ['another pool', 'before', '10.0.4.0/26'],
  ['larger blocks', pool.name, '10.0.4.0/24'],
])(
  'what containers of another member use, in %s, is neither opened nor given',
  (_, name, prefix) => {
    const node = running();
    const turn = node.turn();
    noteFound(turn, [{ pool: name, prefix, used: 3 }]);
    letGo(turn, node.estate);
    const { holdings } = estateFor(turn, 'open', node.estate);
    const overlapping = holdings.filter((each) =>
      overlaps(prefixOf(each.prefix), prefixOf(prefix)),
    );
    expect(overlapping).toEqual([]);
    expect(holdings.length).toBeGreaterThan(1);
  },
);
