// An application counts as stateful through its private database, which has no name that other hosts could compare.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import {
  type DockerContainer,
  dockerNamesFileText,
  dockerNamesPath,
  endpointKey,
} from '../containers/rundir/dockerNames.ts';
import { localNames } from './local.ts';

const address = '10.0.0.2';
const mac = '02-00-00-00-00-01';
const own = { name: 'wiki_default', names: [], addresses: [] };
const shared = { name: 'hedgerow', names: [], addresses: [] };

function service(name: string, changes: Partial<DockerContainer>): DockerContainer {
  const defaults = { dependsOn: [], links: [], searchesDomain: false, isStateful: false };
  return { name, service: name, project: 'wiki', networks: [own], ...defaults, ...changes };
}

const networks = [own, { ...shared, addresses: [address] }];
const app = service('app', { networks, dependsOn: ['db'] });
const db = service('db', { isStateful: true });

function statefulAddresses(containers: readonly DockerContainer[]) {
  const root = mkdtempSync(`${tmpdir()}/names-`);
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(`${root}/dns`);
  const key = endpointKey(mac, address);
  const details = { projects: [{ name: 'wiki', endpoints: [key], stopped: [] }], containers };
  writeFileSync(dockerNamesPath(root), dockerNamesFileText({ names: { [key]: ['app'] }, details }));
  const row = {
    address,
    pool: 'default',
    block: '10.0.0.0/26',
    network: 'docker',
    container: mac,
    interface: 'eth0',
  };
  const { projects } = localNames({ root, boot: root }, [row], (each) => each.startsWith('10.'));
  return projects?.flatMap(({ stateful = [] }) => stateful);
}

it.each([
  ['directly', [app, db]],
  [
    'through another service',
    [{ ...app, dependsOn: ['api'] }, service('api', { dependsOn: ['db'] }), db],
  ],
])('an application that uses a private database %s is stateful', (_, containers) => {
  expect(statefulAddresses(containers)).toEqual([address]);
});

it.each([
  ['other hosts can reach its database', [app, { ...db, networks: [own, shared] }]],
  ['its database has no volume', [app, { ...db, isStateful: false }]],
  ["the database is another project's", [app, { ...db, project: 'blog' }]],
  ['it does not depend on the database', [{ ...app, dependsOn: [] }, db]],
  ['its label declares replicas', [{ ...app, hasReplicas: true as const }, db]],
])('an application is stateless if %s', (_, containers) => {
  expect(statefulAddresses(containers)).toEqual([]);
});
