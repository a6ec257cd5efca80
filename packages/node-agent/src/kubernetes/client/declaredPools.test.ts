import { must } from '@hedgerow/core';
import { parsePoolSpec, parseProperties, withProperties } from '@hedgerow/core/internal/pool';
import { expect, test } from 'vitest';
import { planPools, unrevertedPoolWarnings } from './declaredPools.ts';

const lan = 'lan=192.0.2.0/24';
const existing = (spec: string) => ({ exclude: [], ...must(parsePoolSpec(spec)) });
const applied = (spec?: string) => new Map(spec === undefined ? [] : [['lan', spec]]);

test.each<[string, string | undefined, string, string]>([
  // declared, last applied, in the cluster, afterwards
  [',sticky=10m', '', '', ',sticky=10m'],
  ['', ',sticky=10m', ',sticky=10m', ''],
  [',quota=50%', '', ',sticky=10m', ',quota=50%,sticky=10m'],
  [',quota=50%', undefined, ',quota=60%,gateway=192.0.2.9', ',quota=50%,gateway=192.0.2.9'],
  ['', ',exclude=192.0.2.8/30', ',exclude=192.0.2.8/30', ''],
  ['', ',exclude=192.0.2.8/30', ',exclude=192.0.2.8/29', ',exclude=192.0.2.12/30'],
  [',exclude=192.0.2.8', undefined, ',exclude=192.0.2.20', ',exclude=192.0.2.8,exclude=192.0.2.20'],
  [',range=192.0.2.9-99', ',range=192.0.2.9-20', ',range=192.0.2.9-20', ',range=192.0.2.9-99'],
  [',disabled=false', '', ',disabled=true', ''],
  ...[
    ',range=192.0.2.9-20,range=192.0.2.64/28,static=192.0.2.5,disabled=true',
    ',gateway=none,routes=none,cooldown=1h30m,sticky=7d,quota=5,low-free=2,high-free=9,reserve-blocks=0',
  ].flatMap((all): [string, string, string, string][] => [
    [all, '', '', all],
    ['', all, all, ''],
  ]),
])(
  'declaring the pool settings "%s" after "%s" changes the cluster\'s settings "%s" to "%s"',
  (declared, last, now, after) => {
    const pool = must(parsePoolSpec(lan + now));
    const before = applied(last === undefined ? undefined : lan + last);
    const [step] = must(planPools([lan + declared], before, [existing(lan + now)]));
    const properties = must(parseProperties(pool, step?.changes ?? []));
    expect(withProperties(pool, properties)).toEqual(must(parsePoolSpec(lan + after)));
  },
);

test('declaring pools adds the new ones, and does not change those whose declaration is unedited or that were added by hand', () => {
  const now = [existing(`${lan},quota=60%`), existing('byhand=10.9.0.0/16')];
  const specs = [`${lan},quota=50%`, 'green=10.8.0.0/16'];
  expect(must(planPools(specs, applied(specs[0]), now))).toEqual([
    { spec: specs[1], pool: must(parsePoolSpec('green=10.8.0.0/16')) },
  ]);
});

test('grows a pool whose declared prefix is wider, and accepts one that was grown by hand', () => {
  const wide = 'lan=192.0.2.0/23';
  expect(must(planPools([wide], applied(lan), [existing(lan)]))).toMatchObject([{ isWider: true }]);
  const disabled = { ...existing(lan), disabled: true } as const;
  expect(planPools([`${wide},exclude=192.0.3.7`], applied(lan), [disabled]).ok).toBe(true);
  const grown = { ...existing(wide), grownFrom: ['192.0.2.0/24'] };
  expect(must(planPools([lan], applied(lan), [grown]))).toEqual([]);
  expect(must(planPools([wide], applied(lan), [grown]))[0]).not.toHaveProperty('isWider');
});

test('a rollback of the declared pools leaves a new pool in place, with a warning', () => {
  const green = 'green=10.8.0.0/16';
  const now = [lan, green, 'byhand=10.9.0.0/16'].map(existing);
  const before = new Map([...applied(lan), ['green', green]]);
  expect(must(planPools([lan], before, now))).toEqual([]);
  expect(unrevertedPoolWarnings([lan], before, now)).toEqual([
    expect.stringMatching(/green .* stays/),
  ]);
});

test("a rollback of a declared pool's growth reverts its properties, but keeps ranges and exclusions in the added space", () => {
  const limits = 'lan=192.0.2.0/23,range=192.0.2.9-192.0.3.99,exclude=192.0.3.7';
  const wide = `${limits},exclude=192.0.2.20,sticky=1m`;
  const grown = { ...existing(wide), grownFrom: ['192.0.2.0/24'] };
  const [step] = must(planPools([lan], applied(wide), [grown]));
  const pool = must(parsePoolSpec(wide));
  const properties = must(parseProperties(pool, step?.changes ?? []));
  expect(withProperties(pool, properties)).toEqual(must(parsePoolSpec(limits)));
  expect(unrevertedPoolWarnings([lan], applied(lan), [grown]).join()).toContain(
    'stays 192.0.2.0/23',
  );
});

test.each([
  [['lan=192.0.2.0/25'], /prefix of pool lan cannot change from 192.0.2.0\/24 to 192.0.2.0\/25/],
  [['lan=192.0.2.0/23,exclude=192.0.3.7'], /prefix 192.0.2.0\/24 and disabled=true first/],
  [[`${lan},block=28`], /block size of pool lan cannot change from \/32 to \/28/],
  [[`${lan},subnet=block`], /subnet of pool lan cannot change from pool to block/],
  [['wan=192.0.2.0/24'], /overlap/],
  [[lan, 'green=192.0.2.128/25'], /overlap/],
  [[lan, 'green=10.9.1.0/24'], /overlap/],
  [[`${lan},stiky=1m`], /unknown setting "stiky"/],
])('the declared pools %j are refused with a reason', (specs, message) => {
  expect(planPools(specs, applied(lan), [existing(lan), existing('byhand=10.9.0.0/16')])).toEqual({
    ok: false,
    error: expect.objectContaining({ message: expect.stringMatching(message) }),
  });
});

test('a declaration without block= does not change the block size of a pool that has the former default', () => {
  const steps = must(planPools([`${lan},sticky=1m`], applied(lan), [existing(`${lan},block=26`)]));
  expect(steps.map(({ changes }) => changes)).toEqual([['sticky=1m']]);
});

test("editing a pool's declaration sets and resets its zones", () => {
  const plain = 'lan=192.0.2.0/24';
  const zoned = `${plain},zone=eu-west-1a,zone=eu-west-1b`;
  const lan = {
    name: 'lan',
    prefix: '192.0.2.0/24',
    blockLength: 32,
    subnet: 'pool',
    exclude: [],
  } as const;
  expect(planPools([zoned], new Map([['lan', plain]]), [lan])).toMatchObject({
    value: [{ changes: ['zone=eu-west-1a', 'zone=eu-west-1b'] }],
  });
  expect(planPools([plain], new Map([['lan', zoned]]), [lan])).toMatchObject({
    value: [{ changes: ['zone=default'] }],
  });
});
