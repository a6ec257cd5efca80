import { expect, it } from 'vitest';
import { memoized } from './memoized.ts';

it('computes a result again only after the limit has displaced it', () => {
  const computed: string[] = [];
  const upper = memoized(2, (text) => {
    computed.push(text);
    return text.toUpperCase();
  });
  expect([...'ababca'].map(upper).join('')).toBe('ABABCA');
  expect(computed.join('')).toBe('abca');
});
