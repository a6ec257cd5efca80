import { expect, test } from 'vitest';
import { rangeWarnings } from '../book/automatic.ts';
import { must } from '../result.ts';
import { parseNewPools, parsePoolSpec } from './poolSpec.ts';

const lan = 'lan=192.0.2.0/24,sticky=1d';

test.each([
  [lan, 'sticky=1d', 128],
  [lan, 'sticky=1d,block=122', 122],
  [lan, 'sticky=1d,subnet=block', 122],
  [lan, 'routes=none', 122],
  ['lan=192.0.2.0/24', 'sticky=1d', 122],
  ['pods=10.244.0.0/16,sticky=1d', 'sticky=1d', 122],
])(
  'in a cluster with the pool %s, a new IPv6 /64 pool with %s gets blocks of /%i',
  (other, settings, blockLength) => {
    const six = `six=fd00::/64,${settings}`;
    const [together] = must(parseNewPools([six, other]));
    const [later] = must(parseNewPools([six], [must(parsePoolSpec(other))]));
    expect([together?.blockLength, later?.blockLength]).toEqual([blockLength, blockLength]);
  },
);

test('a sticky pool with larger blocks gets a warning that suggests single-address blocks', () => {
  const warningsOf = (spec: string) => rangeWarnings(must(parsePoolSpec(spec)));
  expect(warningsOf('six=fd00::/64,sticky=1d')).toEqual([expect.stringContaining('block=128')]);
  expect(warningsOf(lan)).toEqual([]);
});
