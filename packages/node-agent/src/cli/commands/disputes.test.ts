import { expect, it } from 'vitest';
import { disputesText, resolvedText } from './disputes.ts';

const named = (name: string) => ({ member: `12D3KooW${name}`, name });
const dispute = {
  pool: 'default',
  prefix: '10.244.1.0/24',
  signer: named('alder'),
  taken: [named('birch')],
  alsoGiven: [named('cedar')],
  since: '2026-12-21T07:51:03.123Z',
};

it('the dispute list shows who granted the addresses, who accepted them, and who else was granted them', () => {
  expect(disputesText({ disputes: [dispute], total: 1, waitsFor: [] })).toBe(
    [
      '  ADDRESSES      POOL     GRANTED TWICE BY  KNOWN SINCE (UTC)  ACCEPTED BY  ALSO GRANTED TO',
      '  10.244.1.0/24  default  alder             2026-12-21 07:51   birch        cedar',
    ].join('\n'),
  );
  const many = Array.from({ length: 6 }, (_, at) => named(`n${at}`));
  const disputes = [{ ...dispute, taken: [], alsoGiven: many }];
  const text = disputesText({ disputes, total: 3, waitsFor: [named('cedar')] });
  expect(text).toMatch(/none +n0, n1, n2, n3, 2 more\nand 2 more\nSome .* none of them: cedar\./);
  expect(disputesText({ disputes: [], total: 0, waitsFor: [] })).toBe('no addresses are disputed');
});

it('the output of a dispute resolution names the members that must yield', () => {
  expect(resolvedText({ rulings: [], disputes: 1, waitsFor: [] })).toMatch(/^1 dispute [^\n]*$/);
  const text = resolvedText({ rulings: [], disputes: 2, waitsFor: [named('cedar')] });
  expect(text).toMatch(/^2 disputes .*\n.*: cedar\./);
});
