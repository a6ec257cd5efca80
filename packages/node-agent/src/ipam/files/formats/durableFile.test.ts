import { must } from '@hedgerow/core';
import { maxNames, maxValueBytes } from '@hedgerow/core/internal/nameLog';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { maxAddressListBytes } from '../../../support/inputFile.ts';
import { decodeNameCell, encodeNameCell } from './cells.ts';
import { formatFile, parseFile } from './durableFile.ts';

const awkward = [...'\'",;\t|\r\n\0\\ =#1a\u202e\ufeff\ufffd\u00a0\u0085\u{e0041}é', 'name', '\\n'];
const names = fc.oneof(
  fc.string({ unit: 'binary', minLength: 1 }),
  fc.string({ unit: fc.constantFrom(...awkward), minLength: 1 }),
);
const values = fc
  .oneof(fc.constant(undefined), fc.jsonValue({ maxDepth: 1 }), names)
  .map((value): string | undefined => JSON.stringify(value));

test.each(['json', 'csv'] as const)(
  'every name and value survives %s, in a printable file',
  async (format) =>
    await fc.assert(
      fc.property(fc.array(fc.tuple(names, values)), async (all) => {
        const rows = all.map(([name, value]) => ({
          name,
          address: '10.8.0.2',
          pool: '007',
          value,
        }));
        const text = (await formatFile(rows, format)) ?? '';
        expect(text).not.toMatch(/[^\P{Cc}\n]|\u202e/u);
        expect(must(await parseFile(Buffer.from(text)))).toMatchObject(rows);
      }),
    ),
);

test.each(['=1+1', '+q2V/9k=', '-x', '@a', '007', '1e5', '1/2', 'TRUE', 'SEPT2', 'Mar-1', "'a"])(
  'the CSV export escapes the name %s, so that a spreadsheet reads it as text',
  (name) => expect(encodeNameCell(name)).toBe(`'${name}`),
);

test('ordinary names are exported, and hand-typed cells imported, without changes', () => {
  for (const name of ['laptop-1', 'büro', 'q2V/9k=']) expect(encodeNameCell(name)).toBe(name);
  for (const cell of ["'t Hooft", '"big"', '007']) expect(decodeNameCell(cell)).toBe(cell);
});

test.each([
  ['semicolons', 'sep=;\r\nName;IP address;\r\nbüro;10.8.0.2;\r\n;;\r\n', 3],
  ['a title and other columns', 'Our "VPN\n\nnote,address,name\n\n"a\nb", 10.8.0.2 , "büro"', 5],
  ['UTF-16 with tabs', Buffer.from('\ufeffnote\tname\taddress\r\tbüro\t10.8.0.2', 'utf16le'), 2],
])('the import reads a CSV file with %s', async (_, data, row) => {
  expect(must(await parseFile(data))).toEqual([
    { row, name: 'büro', address: '10.8.0.2', pool: '' },
  ]);
});

test('UTF-16 without a byte order mark is imported only if its encoding is specified', async () => {
  const bytes = Buffer.from('name,address\nlaptop,10.8.0.2', 'utf16le');
  expect(await parseFile(bytes)).toMatchObject({
    error: { code: 'bad-file', message: expect.stringContaining('Save the file as UTF-8') },
  });
  expect(must(await parseFile(bytes, 'utf-16le'))).toMatchObject([{ name: 'laptop' }]);
});

test('a file that is not UTF-8 is imported only if its encoding is specified', async () => {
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
  ['[{"address": ""},]', 'entry 2 is not valid JSON'],
  ['[{"address": ""}][]', 'entry 1 is not valid JSON'],
  ['name,address,value\na,10.8.0.2,{x}\n', 'value in row 2 is not valid JSON'],
  ['name,address,pool\na,10.8.0.2', 'cut off inside row 2'],
  ['name,address,pool\na,10.8.0.2,vpn\nb,10.8.0.3,', 'cut off inside row 3'],
  ['name,address\na,10.8.0.2/24\nb,10.8.0.3', 'cut off inside row 3'],
  ['id,name,address\n1,a,10.8.0.2\n2', 'cut off inside row 3'],
  ['address,name,note\n10.8.0.2,a,\n10.8.0.3,lap', 'cut off inside row 3'],
  ['address,name,note\n10.8.0.3,lap', 'cut off inside row 2'],
  ['backup.csv', 'Pass its content'],
  ['{}', 'must be a list'],
  ['[null]', 'entry 1 needs a string as "address"'],
  ['[{"name": 7, "address": "10.8.0.2"}]', 'entry 1 needs a string as "name"'],
])('the import refuses the file %j, and says why', async (text, reason) => {
  expect(await parseFile(text)).toMatchObject({
    error: { code: 'bad-file', message: expect.stringContaining(reason) },
  });
});

test.each([undefined, '125', '"text"', '{"a":["b"]}'])(
  'a CSV file that is truncated anywhere in a last row with the value %s is refused',
  async (value) => {
    const rows = [
      { name: 'laptop', address: '10.8.0.2', pool: 'vpn', value: '1' },
      { name: 'phone', address: '10.8.0.125', pool: 'vpn', value },
    ];
    const text = ((await formatFile(rows, 'csv')) ?? '').trimEnd();
    expect(must(await parseFile(text))).toMatchObject(rows);
    for (let end = text.indexOf('phone') + 1; end < text.length; end += 1)
      expect((await parseFile(text.slice(0, end))).ok, text.slice(0, end)).toBe(false);
  },
);

test.each([
  'name,address\na,10.8.0.2\nb,10.8.0.3',
  'name,address,value\r\na,10.8.0.2,"[1,2]"\r\nb,10.8.0.3,',
  'name,address,note\na,10.8.0.2,old\nb,10.8.0.3,',
  'name,address,pool\na,10.8.0.2\nb,10.8.0.3',
  'name,address,pool\na,10.8.0.2,vpn\nb,10.8.0.3\n# end',
])('the complete file %j needs no final line break', async (text) => {
  expect(must(await parseFile(text))).toMatchObject([{ name: 'a' }, { address: '10.8.0.3' }]);
});

test("the import lists a file's unrecognized columns in its refusal, and reads them once an option maps them", async () => {
  const text = 'IP Address,Pool,DNS name,Description\n10.8.0.2/24,x,nas.lan,Second floor';
  const message = expect.stringContaining('"IP Address", "Pool", "DNS name", "Description"');
  for (const columns of [{}, { name: 'DNS name', value: 'Comments' }])
    expect(await parseFile(text, undefined, { columns })).toMatchObject({ error: { message } });
  const columns = { name: 'dns_name', pool: '', value: 'description' };
  const json =
    '[{"address":"10.8.0.2/24","pool":7,"dns_name":"nas.lan","description":"Second floor"}]';
  for (const file of [text, json])
    expect(must(await parseFile(file, undefined, { columns }))).toMatchObject([
      { name: 'nas.lan', address: '10.8.0.2/24', pool: '', value: '"Second floor"' },
    ]);
});

test.each([
  '[{"address":"1"},{"address":"2"},{"address":"3"},not JSON]',
  'name,address\na,1\nb,2\nc,3\n"not CSV',
  `name,address\n${'a,1\n'.repeat(5)}"not CSV`,
])('the parser refuses too many names before it reaches the malformed end of %j', async (text) => {
  expect(await parseFile(text, undefined, { capacity: 2 })).toMatchObject({
    error: { code: 'limit' },
  });
});

test.each(['json', 'csv'] as const)(
  'a full pool of the longest rows fits a %s file',
  async (format) => {
    const row = {
      name: '\x7f'.repeat(256),
      address: `fd00${':ffff'.repeat(7)}`,
      pool: '0'.repeat(63),
      value: `"${'\x7f'.repeat(maxValueBytes - 2)}"`,
    };
    const text = (await formatFile([row], format)) ?? '';
    expect(must(await parseFile(text))).toMatchObject([row]);
    expect(Buffer.byteLength(text) * maxNames).toBeLessThan(maxAddressListBytes);
  },
);

test.each(['[old] laptop', "'[old] laptop", '{tbd}', '"Bob" laptop', "'"])(
  "the description %s in another tool's CSV file is imported as a string",
  async (text) => {
    const file = `name,address,Description\na,10.8.0.2,"${text.replaceAll('"', '""')}"`;
    const rows = await parseFile(file, undefined, { columns: { value: 'Description' } });
    expect(must(rows)).toMatchObject([{ value: JSON.stringify(text) }]);
  },
);

test('no part of a value becomes a cell where CSV is split at semicolons', async () => {
  const row = { name: 'a', address: '10.8.0.2', pool: 'vpn', value: '{";@k":"\\\\;=1+1;"}' };
  const text = (await formatFile([row], 'csv')) ?? '';
  expect(text).not.toContain(';');
  expect(must(await parseFile(text))).toMatchObject([row]);
});

test.each(['101', '1.5', 'true', 'null', '"Bob"'])(
  'the cell %s in a Notes column is imported as a string',
  async (text) => {
    const file = `name,address,Notes\na,10.8.0.2,"${text.replaceAll('"', '""')}"`;
    const rows = await parseFile(file, undefined, { columns: { value: 'Notes' } });
    expect(must(rows)).toMatchObject([{ value: JSON.stringify(text) }]);
  },
);

const filesWith = (json: string): string[] => [
  `[{"id":89490200001234567891,"name":"a","address":"10.8.0.2","value":{"sim":${json}}}]`,
  `name,address,value\na,10.8.0.2,"{""sim"":${json.replaceAll('"', '""')}}"\n`,
];

test.each(['89490200001234567891', '-9007199254740993', '0.12345678901234567891', '1e-400'])(
  'the number %s is refused instead of rounded',
  async (number) => {
    for (const file of filesWith(number))
      expect(await parseFile(file)).toMatchObject({
        error: { code: 'bad-file', message: expect.stringContaining(`the number ${number},`) },
      });
  },
);

test.each(['"89490200001234567891"', '9007199254740991', '0.10000000000000001', '1.50E+300'])(
  'the JSON value %s is imported without loss',
  async (json) => {
    const value = JSON.stringify({ sim: JSON.parse(json) });
    for (const file of filesWith(json))
      expect(must(await parseFile(file))).toMatchObject([{ value }]);
  },
);

test.each([1, 2])(
  'pool definitions survive a CSV export with %i rows, and a truncated last row is refused',
  async (count) => {
    const poolDefinitions = ['007=10.8.0.0/24,gateway=none', 'six=fd08::/64'];
    const rows = [
      { name: 'laptop', address: '10.8.0.2', pool: '007', poolDefinitions },
      { name: 'phone', address: '10.8.0.125', pool: '007' },
    ].slice(0, count);
    const text = ((await formatFile(rows, 'csv')) ?? '').trimEnd();
    expect(must(await parseFile(text))).toMatchObject(rows);
    for (let end = text.lastIndexOf('\n') + 2; end < text.length; end += 1)
      expect((await parseFile(text.slice(0, end))).ok, text.slice(0, end)).toBe(false);
  },
);

test('a CSV file that is truncated anywhere in its header is refused', async () => {
  const header = 'name,address,pool,value\n';
  expect(must(await parseFile(header))).toEqual([]);
  for (let end = 1; end < header.length; end += 1)
    expect((await parseFile(header.slice(0, end))).ok, header.slice(0, end)).toBe(false);
});
