// Network files are read by their structure, however they are spelled.
import { formatPrefix } from '@hedgerow/core/address';
import { expect, it } from 'vitest';
import { type CniFiles, confDir, readCniFiles } from './cniFiles.ts';

function read(text: string, name = 'a.conf'): CniFiles {
  return readCniFiles({
    list: (directory) => (directory === confDir ? [name] : []),
    readNetworkFile: () => text,
  });
}

it.each([
  ['an escaped slash', '{"ipam":{"subnet":"10.1.0.0\\/24"}}'],
  ['capitals', '{"IPAM":{"Subnet":"10.1.0.0/24"}}'],
  ['range sets', '{"plugins":[null,{"ipam":{"ranges":[[{"subnet":"10.1.0.7/24"}]]}}]}'],
  ['a delegate', '{"delegates":[{"ipam":{"range":"10.1.0.5-10.1.0.9/24"}}]}'],
  ['routes', '{"ipam":{"subnet":"10.1.0.0/24","routes":[{"dst":"10.2.0.0/16"}]}}'],
  ['a remark on Hedgerow', '{"next":"hedgerow-ipam","ipam":{"subnet":"10.1.0.0/24"}}'],
])('up finds the address range in a CNI file with %s', (_name, text) => {
  expect(read(text).networks[0]?.ranges.map(({ prefix }) => formatPrefix(prefix))).toEqual([
    '10.1.0.0/24',
  ]);
});

it("up reads a CNI network's name only at the top level, and does not count Hedgerow's own range as foreign", () => {
  const text =
    '{"ipam":{"name":"hedgerow","type":"hedgerow-ipam","subnet":"10.1.0.0/24"},"name":"a"}';
  expect(read(text).networks).toMatchObject([{ name: 'a', usesHedgerow: true, ranges: [] }]);
});

it.each(['', '{"name":"a",}', '// a\n{}'])(
  'up reports the CNI file %j as invalid, unless runtimes ignore its extension',
  (text) => {
    expect(read(text).unreadable).toEqual([
      { path: `${confDir}/a.conf`, why: 'it is not valid JSON' },
    ]);
    expect(read(text, 'a.conf.bak').unreadable).toEqual([]);
  },
);
