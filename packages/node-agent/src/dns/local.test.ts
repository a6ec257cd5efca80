// A node warns exactly when it omits names or members, and tells which containers are stopped.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { dockerNamesFileText, dockerNamesPath } from '../containers/rundir/dockerNames.ts';
import { localNames, servedMembers } from './local.ts';

const place = { root: '/nonexistent', boot: '/nonexistent/boot' };
const numbered = (count: number, prefix = 'c'): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const warned = (text: string): unknown[] => [
  expect.objectContaining({ code: 'dns-incomplete', message: expect.stringContaining(text) }),
];

const row = {
  address: '10.0.0.2',
  pool: 'default',
  block: '10.0.0.0/26',
  network: 'pods',
  interface: 'eth0',
};

function namesOf(pods: readonly string[]): ReturnType<typeof localNames> {
  return localNames(
    place,
    pods.map((pod, at) => ({ ...row, container: `c${at}`, pod })),
    () => true,
  );
}

it('DNS serves at most 64 members, and warns of more', () => {
  expect(servedMembers(numbered(64)).warnings).toEqual([]);
  expect(servedMembers(numbered(65))).toEqual({
    members: numbered(64),
    warnings: warned('65 hosts'),
  });
});

it('a node warns if it has more than 2,000 DNS names', () => {
  expect(namesOf(numbered(2000)).warnings).toEqual([]);
  expect(namesOf(numbered(2001)).warnings).toEqual(warned('2001 names, but only 2000'));
});

it('a node warns if long DNS names exceed the size of a reply', () => {
  const { list, warnings } = namesOf(numbered(1500, `${'a'.repeat(60)}.`.repeat(3)));
  expect(warnings).toEqual(warned(`1500 names, but only ${list.size}`));
});

it('a node warns of an invalid DNS name, and still publishes the valid ones', () => {
  const { list, warnings } = namesOf(['a..b', 'DB']);
  expect([...list.keys()]).toEqual(['db']);
  expect(warnings).toEqual(warned('"a..b" is not valid'));
});

it('DNS counts a Docker container as stopped once its pool address is released', () => {
  const root = mkdtempSync(`${tmpdir()}/names-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  const names = { 'm 10.0.0.2': ['web'], 'm 10.0.0.3': ['db'], 'm 172.18.0.2': ['private'] };
  const shop = { name: 'shop', endpoints: Object.keys(names), stopped: ['job'] };
  const details = { projects: [shop] };
  mkdirSync(`${root}/dns`);
  writeFileSync(dockerNamesPath(root), dockerNamesFileText({ names, details }));
  const isInPool = (address: string) => address.startsWith('10.');
  const { projects } = localNames({ ...place, root }, [{ ...row, container: 'm' }], isInPool);
  expect(projects).toEqual([{ name: 'shop', addresses: ['10.0.0.2'], stopped: ['job', 'db'] }]);
});

it('a node publishes no DNS name for a Docker container until the driver has reported its Compose project', () => {
  const starting = { ...row, network: 'docker', container: '02-00-00-00-00-01', pod: 'shop_db' };
  const { list, projects } = localNames(place, [starting], () => true);
  expect([...list.keys()]).toEqual([]);
  expect(projects).toEqual([]);
});
