import { must } from '@hedgerow/core';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cellOf, nameOfCell } from './cells.ts';
import { formatFile, parseFile } from './durableFile.ts';

const awkward = [...'\'",;\t|\r\n\0\\ =#1a\u202e\ufeff\ufffd\u00a0\u0085\u{e0041}é', 'name', '\\n'];
const names = fc.oneof(
  fc.string({ unit: 'binary', minLength: 1 }),
  fc.string({ unit: fc.constantFrom(...awkward), minLength: 1 }),
);

test.each(['json', 'csv'] as const)('every name survives %s, in a printable file', (format) =>
  fc.assert(
    fc.asyncProperty(fc.array(names), async (all) => {
      const rows = all.map((name) => ({ name, address: '10.8.0.2', pool: '007' }));
      const text = await formatFile(rows, format);
      expect(text).not.toMatch(/[^\P{Cc}\n]|\u202e/u);
      expect(must(await parseFile(Buffer.from(text)))).toMatchObject(rows);
    }),
  ),
);

test.each(['=1+1', '+q2V/9k=', '-x', '@a', '007', '1e5', '1/2', 'TRUE', 'SEPT2', 'Mar-1', "'a"])(
  'a spreadsheet gets %s as text',
  (name) => expect(cellOf(name)).toBe(`'${name}`),
);

test('ordinary names and typed cells stay as they are', () => {
  for (const name of ['laptop-1', 'büro', 'q2V/9k=']) expect(cellOf(name)).toBe(name);
  for (const cell of ["'t Hooft", '"big"', '007']) expect(nameOfCell(cell)).toBe(cell);
});

test.each([
  ['semicolons', 'sep=;\r\nName;IP address;\r\nbüro;10.8.0.2;\r\n;;\r\n', 3],
  ['a title and other columns', 'Our "VPN\n\nnote,address,name\n\n"a\nb", 10.8.0.2 , "büro"', 5],
  ['UTF-16 with tabs', Buffer.from('\ufeffnote\tname\taddress\r\tbüro\t10.8.0.2', 'utf16le'), 2],
])('reads CSV with %s', async (_, data, row) => {
  expect(must(await parseFile(data))).toEqual([
    { row, name: 'büro', address: '10.8.0.2', pool: '' },
  ]);
});

test('a legacy encoding must be named', async () => {
  const bytes = Buffer.from('name,address\nb\xfcro\x80,10.8.0.2', 'latin1');
  expect(await parseFile(bytes)).toMatchObject({
    error: { message: expect.stringContaining('line 2 is not valid UTF-8') },
  });
  expect(must(await parseFile(bytes, 'windows-1252'))).toMatchObject([{ name: 'büro€' }]);
  expect(await parseFile(bytes, 'morse')).toMatchObject({ error: { code: 'bad-option' } });
});

test.each([
  ['', 'is empty'],
  ['PK\x03\x04', 'Save it as CSV'],
  ['a,10.8.0.2', 'Add a first row'],
  ['name,address,ip', 'two columns for the address'],
  ['address,name\n10.8.0.2,Doe, Jane', 'row 2 has more cells'],
  ['name,address\na,10.8.0.2\n"b,10.8.0.3', 'row 3 has unmatched'],
  ['[{"name": "a"', 'not valid JSON'],
  ['// saved today\n[\n]', 'not valid JSON'],
  ['backup.csv', 'Pass its content'],
  ['{}', 'must be a list'],
  ['[null]', 'entry 1 needs a string as "address"'],
  ['[{"name": 7, "address": "10.8.0.2"}]', 'entry 1 needs a string as "name"'],
])('refuses %j', async (text, reason) => {
  expect(await parseFile(text)).toMatchObject({
    error: { code: 'bad-file', message: expect.stringContaining(reason) },
  });
});
