import { must } from '@hedgerow/core';
import { parsePoolSpec } from '@hedgerow/core/pool';
import { expect, test } from 'vitest';
import { crowdWarnings } from './crowdWarnings.ts';

test.each([
  ['a=10.0.0.0/16', 40, undefined],
  ['a=10.0.0.0/16', 250, undefined],
  ['a=10.0.0.0/16', 400, /stranded .*block=30/],
  ['a=fd00::/64', 400, undefined],
  ['a=10.0.0.0/25', undefined, undefined],
  ['a=10.0.0.0/25', 3, /2 blocks of \/26 for 3 nodes, .*no addresses .*block=32/],
  ['a=10.0.0.0/25,block=28', 3, /8 blocks of \/28 .* stranded .*block=32/],
  ['a=10.0.0.0/24', 3, /block=31.*larger prefix/],
  ['a=10.0.0.0/25,block=32', 3, undefined],
  ['a=10.0.0.0/30,block=32', 9, /4 blocks of \/32 .* Use a larger prefix/],
])('%s for %s nodes', (spec, members, warning) => {
  const [text = '', ...more] = crowdWarnings([must(parsePoolSpec(spec))], members);
  expect(more).toEqual([]);
  if (warning === undefined) expect(text).toBe('');
  else expect(text).toMatch(warning);
});
