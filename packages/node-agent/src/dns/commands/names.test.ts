import { expect, it } from 'vitest';
import type { DnsName } from '../../contract/status.ts';
import { namesText } from './names.ts';

const omitted: DnsName = {
  name: 'db',
  address: '10.0.1.2',
  member: 'Kb',
  host: 'birch',
  state: 'omitted',
};
const served = (length: number, name = 'db'): DnsName[] =>
  Array.from({ length }, () => ({
    name,
    address: '10.0.0.2',
    member: 'Ka',
    host: 'alder',
    state: 'served',
  }));

it.each([
  ['its host is unreachable', served(1), false, []],
  ['its host is unreachable', served(1), false, [{ code: 'dns-copies' }]],
  ['it is a second copy', served(1), true, [{ code: 'dns-copies' }]],
  ['the name already has 12 addresses', served(12), true, []],
  ['this host already serves 16000 records', served(16_000, 'web'), true, []],
])('names says that a name does not resolve because %s', (cause, others, connected, notices) => {
  const text = namesText([omitted, ...others], { peers: [{ member: 'Kb', connected }], notices });
  expect(text.split('\n')[1]).toContain(`no: ${cause}`);
});
