import { expect, it } from 'vitest';
import { fakeSigner } from '../../crypto/index.ts';
import { signAdmission } from '../../entries/index.ts';
import { founder, network } from '../reducer/testEntries.ts';
import { bootedNode } from '../reducer/testNode.ts';

const salt = '0'.repeat(32);
const body = { network, member: 'newcomer', sequence: 1, role: 'member', salt } as const;
const input = { type: 'membership', entries: [signAdmission(fakeSigner(founder), body)] } as const;

it('a node stores and gossips an admission only once', () => {
  const node = bootedNode({ member: 'b' });
  node.connect('a');
  expect(node.apply(input)).toEqual(['persist', 'gossip']);
  expect(node.replica.admissions.isAdmitted('newcomer')).toBe(true);
  expect(node.apply(input)).toEqual([]);
});
