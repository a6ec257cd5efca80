// An ADD that nobody hears of, and one that misses what the agent should have left.
import { expect, test } from 'vitest';
import { createTestNode } from '../testPort.ts';
import { add, ipv4Block, ipv6Block } from './testVerbs.ts';

test('an ADD holds nothing where nobody takes the answer: its caller was killed, or the disk behind it is full', () => {
  const node = createTestNode(ipv4Block, ipv6Block);
  const held = (): readonly string[] =>
    node.files.tree().filter((path) => /pods\/c1|\/10\.244\.0\.\d\/|fd00--\d\//.test(path));
  node.isHeard = false;
  const { status, log } = add(node, 'c1', { pools: ['default', 'six'] });
  expect([status, log]).toEqual([1, expect.stringContaining('nothing was allocated')]);
  expect(held()).toEqual([]);
  node.isHeard = true;
  expect(add(node, 'c1').status).toBe(0);
  expect(held().length).toBeGreaterThan(1);
});

test('an ADD says that files are missing where a pool is known, and blames no configuration', () => {
  const node = createTestNode(ipv4Block);
  node.files.unlink(`${node.place.boot}/pools/default/pool.json`);
  expect(add(node, 'c1').answer).toMatchObject({
    ...{ code: 11, details: expect.stringContaining('the agent, which restores them') },
  });
  expect(add(node, 'c1', { pools: ['nowhere'] }).answer).toMatchObject({ code: 7 });
});
