import { formatPrefix } from '@hedgerow/core/address';
import { expect, test } from 'vitest';
import { createPresenceSockets, poolsOfRunningAgents } from './presence.ts';

const seen = () => poolsOfRunningAgents().map(formatPrefix);

test("agents on one host see each other's pools while they run", async () => {
  const pool = { prefix: '198.18.7.0/24' };
  const [one, other] = [createPresenceSockets(), createPresenceSockets()];
  one.advertise([pool]);
  one.advertise([pool, { prefix: 'fd00:7::/64' }]);
  other.advertise([pool]);
  expect(seen().filter((text) => text === pool.prefix)).toHaveLength(2);
  expect(seen()).toContain('fd00:7::/64');
  one.stop();
  expect(seen().filter((text) => text === pool.prefix)).toHaveLength(1);
  other.stop();
  expect(seen()).not.toContain(pool.prefix);
});

test('poolsOfRunningAgents ignores unrelated and malformed socket names', () => {
  const line = (name: string) => `0000: 00000002 00000000 00010000 0001 01 9184793 ${name}`;
  const table = ['/run/x.sock', '@hedgerow-pool/10.0.0.0/99/ab', '@hedgerow-pool/10.0.0.0/8/ab'];
  expect(poolsOfRunningAgents(table.map(line).join('\n')).map(formatPrefix)).toEqual([
    '10.0.0.0/8',
  ]);
});
