// An ADD whose result cannot be delivered, and one that misses files that the agent should have written.
import { expect, test } from 'vitest';
import { createTestNode } from '../testPort.ts';
import { add, ipv4Block, ipv6Block } from './testVerbs.ts';

test('an ADD releases its addresses if it cannot write its result to the caller', () => {
  const node = createTestNode(ipv4Block, ipv6Block);
  const held = (): readonly string[] =>
    node.files.tree().filter((path) => /pods\/c1|\/10\.244\.0\.\d\/|fd00--\d\//.test(path));
  node.isStdoutOpen = false;
  const { status, log } = add(node, 'c1', { pools: ['default', 'six'] });
  expect([status, log]).toEqual([1, expect.stringContaining('nothing was allocated')]);
  expect(held()).toEqual([]);
  node.isStdoutOpen = true;
  expect(add(node, 'c1').status).toBe(0);
  expect(held().length).toBeGreaterThan(1);
});

test('an ADD reports the missing files of a known pool as temporary, not as a configuration error', () => {
  const node = createTestNode(ipv4Block);
  node.files.unlink(`${node.place.boot}/pools/default/pool.json`);
  expect(add(node, 'c1').answer).toMatchObject({
    ...{ code: 11, details: expect.stringContaining('the agent, which restores them') },
  });
  expect(add(node, 'c1', { pools: ['nowhere'] }).answer).toMatchObject({ code: 7 });
});
