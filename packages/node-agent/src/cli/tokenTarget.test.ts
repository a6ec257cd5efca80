import { expect, test } from 'vitest';
import { findTokenTarget } from './tokenTarget.ts';

const id = '12D3KooWaaaaaaaa1';
const members = [
  { member: id, name: 'alder', isGone: false },
  { member: '12D3KooWbbbbbbbb1', name: '12D3KooWaaaaaaaa', isGone: false },
  { member: '12D3KooWcccccccc1', name: 'twin', isGone: false },
  { member: '12D3KooWcccccccc2', name: 'twin', isGone: false },
  { member: '12D3KooWdddddddd1', name: 'alder', isGone: true },
];

test.each([
  ['12D3KooWaaaaaaaa', undefined, id],
  ['12D3KooWa', undefined, 'usage'],
  ['12D3KooWcccccccc', undefined, 'ambiguous'],
  ['alder', 'y', id],
  ['alder', '', 'usage'],
  ['alder', undefined, 'usage'],
  ['twin', 'y', 'ambiguous'],
])(
  '--for %s, with the answer %j at the prompt, yields the member id or error code %s',
  async (text, answer, expected) => {
    const io = answer === undefined ? {} : { ask: async () => answer };
    const found = await findTokenTarget(members, text, io);
    expect(found.ok ? found.value : found.error.code).toBe(expected);
  },
);
