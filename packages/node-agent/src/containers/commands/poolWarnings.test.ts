import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { capacityWarnings, loneBootNotes, strandedAddressNotes } from './poolWarnings.ts';

test.each([
  ['a=10.0.0.0/16', 40, undefined],
  ['a=10.0.0.0/16', 250, undefined],
  ['a=10.0.0.0/16', 400, /stranded .*block=30/],
  ['a=fd00::/64', 400, undefined],
  ['a=10.0.0.0/25', undefined, undefined],
  ['a=10.0.0.0/25,block=26', 3, /2 blocks of \/26 for 3 hosts, .*no addresses .*block=32/],
  ['a=10.0.0.0/25,block=28', 3, /8 blocks of \/28 .* stranded .*block=32/],
  ['a=10.0.0.0/24,block=26', 3, /up to 126 free .*block=31.*larger prefix/],
  ['a=10.0.0.0/24', 12, undefined],
  ['a=10.0.0.200-10.0.0.250/24', 12, undefined],
  ['a=10.0.0.200-10.0.0.250/24,block=26', 4, /1 blocks .* no addresses .*block=32.*wider range/],
  ['a=10.0.0.0/25,block=32', 3, undefined],
  ['a=10.0.0.0/30,block=32', 9, /1 blocks of \/32 .* Use a larger prefix/],
])(
  'the pool %s gets a warning only if it has too few blocks for %s nodes',
  (spec, members, warning) => {
    const [text = '', ...more] = capacityWarnings([must(parsePoolSpec(spec))], members);
    expect(more).toEqual([]);
    if (warning === undefined) expect(text).toBe('');
    else expect(text).toMatch(warning);
  },
);

test.each([
  ['a=10.0.0.0/20', /^$/],
  ['a=10.0.0.0/24', /^$/],
  ['a=10.0.0.0/22', /1020 usable addresses lie in 64 blocks of \/28.* up to 15 free/],
  [
    'a=10.0.0.200-10.0.0.250/24,block=26',
    /51 usable addresses lie in one block.* one host.* up to 50 free/,
  ],
])(
  'the pool %s gets a note on stranded addresses only if its blocks are large for its size',
  (spec, note) => {
    expect(strandedAddressNotes([must(parsePoolSpec(spec))]).join()).toMatch(note);
  },
);

test.each([
  ['a=10.0.0.0/24', /boots while .*252 addresses in single-address blocks.* a \/23 survives/],
  ['a=fd00::/120', /a \/119 survives/],
  ['a=10.0.0.0/16,block=32', /single-address blocks/],
  ['a=10.0.0.0/22,block=24', /in 4 blocks/],
  ['a=10.0.0.0/16,range=10.0.1.0-10.0.1.99', /100 addresses/],
  ['a=10.0.0.0/23', /^$/],
  ['a=fd00::/119', /^$/],
  ['a=fd00::/64', /^$/],
  ['a=10.0.0.0/24,durable=only', /^$/],
])('the pool %s gets a note only if it does not survive a lone boot', (spec, note) => {
  expect(loneBootNotes(must(parsePoolSpec(spec))).join()).toMatch(note);
});
