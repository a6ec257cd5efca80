// How the zones of a pool are written.
import { expect, it } from 'vitest';
import { propertiesProblem } from '../entries/propertiesShape.ts';
import { must } from '../result.ts';
import { parsePoolSpec, parseProperties } from './poolSpec.ts';

const pool = must(parsePoolSpec('lan=192.0.2.0/24,zone=b,zone=a,zone=b'));

it("a pool's zones are sorted and deduplicated", () => {
  expect(pool.zone).toEqual(['a', 'b']);
});

it.each([
  ['zone+=eu-west-1a', ['a', 'b', 'eu-west-1a']],
  ['zone-=a', ['b']],
  ['zones = 01 Rack_2.x', ['01', 'Rack_2.x']],
  ['zone=default', null],
])('parses the zone change %s', (text, zone) => {
  expect(must(parseProperties(pool, [text]))).toEqual({ zone });
});

it.each([
  ['zone=', 'name a zone'],
  ['zone=a/b', 'cannot be the zone'],
  ['zone=rack*', 'cannot be the zone'],
  ['zone+=default', 'cannot be the zone'],
  [`zone=${'z'.repeat(64)}`, 'cannot be the zone'],
  ['zone-=c', 'has no zone "c"'],
  ['zone-=a b', 'no zone would be left'],
  [Array.from({ length: 33 }, (_, at) => `zone=z${at}`).join(), 'at most 32 zones'],
])('parseProperties refuses %s', (text, why) => {
  expect(parseProperties(pool, [text])).toMatchObject({
    error: { message: expect.stringContaining(why) },
  });
});

it.each([[[]], [['']], [['a', 'a']], [[1]], ['a']])(
  'refuses a signed pool change with the zones %j',
  (zone) => {
    expect(propertiesProblem('lan', { zone })).toBe('the property zone is out of bounds');
  },
);
