// A node warns exactly when it omits names or members.
import { expect, it } from 'vitest';
import { localNames, servedMembers } from './dnsLocal.ts';

const place = { root: '/nonexistent', boot: '/nonexistent/boot' };
const numbered = (count: number, prefix = 'c'): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const warned = (text: string): unknown[] => [
  expect.objectContaining({ code: 'dns-incomplete', message: expect.stringContaining(text) }),
];

function namesOf(pods: readonly string[]): ReturnType<typeof localNames> {
  const row = {
    address: '10.0.0.2',
    pool: 'default',
    block: '10.0.0.0/26',
    network: 'pods',
    interface: 'eth0',
  };
  return localNames(
    place,
    pods.map((pod, at) => ({ ...row, container: `c${at}`, pod })),
  );
}

it('warns beyond 64 members', () => {
  expect(servedMembers(numbered(64)).warnings).toEqual([]);
  expect(servedMembers(numbered(65))).toEqual({
    members: numbered(64),
    warnings: warned('65 members'),
  });
});

it('warns beyond 2,000 names', () => {
  expect(namesOf(numbered(2000)).warnings).toEqual([]);
  expect(namesOf(numbered(2001)).warnings).toEqual(warned('2001 names, but only 2000'));
});

it('warns if fewer names fill a reply', () => {
  const { list, warnings } = namesOf(numbered(1500, `${'a'.repeat(60)}.`.repeat(3)));
  expect(warnings).toEqual(warned(`1500 names, but only ${list.size}`));
});

it('warns of an invalid name, and keeps the others', () => {
  const { list, warnings } = namesOf(['a..b', 'DB']);
  expect([...list.keys()]).toEqual(['db']);
  expect(warnings).toEqual(warned('"a..b" is not valid'));
});
