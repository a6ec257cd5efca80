// Network files are read by their structure, however they are spelled.
import { formatPrefix } from '@hedgerow/core/address';
import { expect, it } from 'vitest';
import { type CniFiles, confDir, readCniFiles } from '../../system/cniFiles.ts';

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
])('finds the range in a file with %s', (_name, text) => {
  expect(read(text).networks[0]?.ranges.map(({ prefix }) => formatPrefix(prefix))).toEqual([
    '10.1.0.0/24',
  ]);
});

it("takes neither a nested name for the network's, nor Hedgerow's range for a foreign one", () => {
  const text =
    '{"ipam":{"name":"hedgerow","type":"hedgerow-ipam","subnet":"10.1.0.0/24"},"name":"a"}';
  expect(read(text).networks).toMatchObject([{ name: 'a', usesHedgerow: true, ranges: [] }]);
});

it.each(['', '{"name":"a",}', '// a\n{}'])(
  'reports %j, unless runtimes ignore the file',
  (text) => {
    expect(read(text).unreadable).toEqual([
      { path: `${confDir}/a.conf`, why: 'it is not valid JSON' },
    ]);
    expect(read(text, 'a.conf.bak').unreadable).toEqual([]);
  },
);
