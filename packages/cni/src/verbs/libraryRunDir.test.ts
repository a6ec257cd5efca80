// An ADD in the run directory of a library member.
import { expect, test } from 'vitest';
import { createTestNode } from '../testPort.ts';
import { add } from './testVerbs.ts';

test.each(['peer', 'replica'])('an ADD advises a range only where there is one: %s', (kind) => {
  const node = createTestNode();
  node.files.unlink('/run/hedgerow/agent.json');
  node.files.writeText('/run/hedgerow/library', `${kind}\n`);
  const { answer } = add(node, 'c1');
  expect(answer).toMatchObject({ code: 7, details: expect.stringContaining('createAgent') });
  expect(JSON.stringify(answer).includes('host-local')).toBe(kind === 'peer');
});
