import { describe, expect, test } from 'vitest';
import { readAttachment, readConfig, readNetwork, readRunDir } from './input.ts';
import { createTestPort, outcomeOf } from './testInput.ts';

/** What an attachment list of a whole node needs at most. */
const maxInputBytes = 4 * 1024 * 1024;

describe('standard input', () => {
  test.each([
    ['{"name":"pods"}', { name: 'pods' }],
    [' {} \n', {}],
    ['', '6: standard input is empty'],
    [' \n', '6: standard input is empty'],
    ['{', '6: standard input is not JSON'],
    ['[]', '6: standard input is not a JSON object'],
    ['null', '6: standard input is not a JSON object'],
  ])('with the text %o gives the configuration or error %o', (text, expected) => {
    expect(outcomeOf(readConfig(createTestPort({}, text)))).toEqual(expected);
  });

  test('is accepted up to 4 MiB, and refused beyond that', () => {
    const padded = (length: number): string => `{}${' '.repeat(length - 2)}`;
    expect(outcomeOf(readConfig(createTestPort({}, padded(maxInputBytes))))).toEqual({});
    const long = readConfig(createTestPort({}, padded(maxInputBytes + 1)));
    expect(outcomeOf(long)).toBe('6: standard input is too long');
  });
});

describe('reading the attachment of a call', () => {
  const env = { CNI_CONTAINERID: 'c1', CNI_IFNAME: 'eth0', CNI_NETNS: '/run/netns/c1' };
  const read = (change: Partial<typeof env>, netns = true): unknown =>
    outcomeOf(readAttachment(createTestPort({ ...env, ...change }), { name: 'pods' }, { netns }));

  test('returns the network, the container id and the interface name', () => {
    expect(read({})).toEqual({ network: 'pods', containerId: 'c1', ifname: 'eth0' });
  });

  test('requires CNI_NETNS only for the verbs that need a namespace', () => {
    expect(read({ CNI_NETNS: '' })).toBe(
      '4: required environment variables are missing: CNI_NETNS',
    );
    expect(read({ CNI_NETNS: '' }, false)).toMatchObject({ containerId: 'c1' });
  });

  test('names all missing environment variables in one error', () => {
    expect(read({ CNI_CONTAINERID: '', CNI_IFNAME: '' })).toBe(
      '4: required environment variables are missing: CNI_CONTAINERID, CNI_IFNAME',
    );
  });

  test.each([
    [{ CNI_CONTAINERID: '../etc' }, '4: CNI_CONTAINERID is not valid'],
    [{ CNI_IFNAME: 'a/b' }, '4: CNI_IFNAME is not valid'],
    // Each of them fits into a file name, both together do not.
    [{ CNI_CONTAINERID: 'c'.repeat(253) }, '4: CNI_CONTAINERID is not valid'],
  ])('refuses names that cannot form a file name: %o', (change, expected) => {
    expect(read(change)).toBe(expected);
  });
});

test.each([
  [{ name: 'pods' }, 'pods'],
  [{}, '7: name must be the name of the network'],
  [{ name: '' }, '7: name must be the name of the network'],
  [{ name: 1 }, '7: name must be a string'],
  [{ name: '../x' }, '7: name is not valid'],
])('reading the network name from %o returns %o', (config, expected) => {
  expect(outcomeOf(readNetwork(config))).toBe(expected);
});

describe('ipam.runDir', () => {
  const wrong = '7: ipam.runDir must be an absolute path without "." and ".."';

  test.each([
    [undefined, '/run/hedgerow'],
    ['', '/run/hedgerow'],
    ['/srv/pods', '/srv/pods'],
    ['/srv/pods//', '/srv/pods'],
    ['/srv/..pods', '/srv/..pods'],
    ['run', wrong],
    ['/', wrong],
    ['/srv/../etc', wrong],
    ['/srv/.', wrong],
    ['/srv//pods', wrong],
  ])('with the value %o gives the path or error %o', (runDir, expected) => {
    expect(outcomeOf(readRunDir({ ipam: { runDir } }))).toBe(expected);
  });

  test('is refused if it contains a NUL', () => {
    expect(outcomeOf(readRunDir({ ipam: { runDir: '/srv/\0' } }))).toBe(wrong);
  });
});
