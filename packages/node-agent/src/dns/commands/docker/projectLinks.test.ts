// Which links keep a project's plain names from another project's containers.
import { expect, it } from 'vitest';
import type { DockerContainer } from '../../../containers/rundir/dockerNames.ts';
import { findMissingLinks } from './projectLinks.ts';

function container(
  name: string,
  networks: readonly string[],
  dependsOn: readonly string[] = [],
): DockerContainer {
  const [project = '', service = ''] = name.split('-');
  const endpoints = networks.map((each) => ({ name: each, names: [name, service], addresses: [] }));
  const settings = { dependsOn, links: [], searchesDomain: false, isStateful: false };
  return { name, project, service, networks: endpoints, ...settings };
}

const shopDb = container('shop-db-1', ['hedgerow']);
const app = container('wiki-app-1', ['wiki', 'hedgerow']);
const privateDb = container('wiki-db-1', ['wiki']);

it.each([
  ['is on its private network', [app, privateDb], [], 'db.wiki.hedgerow.internal:db'],
  [
    'is only on the shared network',
    [app, container('wiki-db-2', ['hedgerow'])],
    [],
    'wiki-db-2:db',
  ],
  ['is only a dependency', [{ ...app, dependsOn: ['db'] }], [], 'wiki-db-1:db'],
  ['runs on another host', [app], ['db'], 'wiki-db-1:db'],
])(
  'a client gets a link if another project has the name of a service that %s',
  (_, wiki, remote, link) => {
    const missing = findMissingLinks([shopDb, ...wiki], (project) =>
      project === 'wiki' ? remote : [],
    );
    expect(missing).toEqual([{ container: 'wiki-app-1', network: 'hedgerow', links: [link] }]);
  },
);

it.each([
  ['its project has no such service', [shopDb, app]],
  ["the other project's service is private", [container('shop-db-1', ['shop']), app, privateDb]],
  ['the name means only itself', [container('shop-app-1', ['hedgerow']), app]],
  [
    'the name means only itself and its replacement',
    [container('shop-app-1', ['hedgerow']), app, { ...app, name: '3c40415a6a27_wiki-app-1' }],
  ],
  [
    'it has a link for the name',
    [
      shopDb,
      privateDb,
      { ...app, networks: app.networks.map((each) => ({ ...each, links: ['db'] })) },
    ],
  ],
])('a client is left alone if %s', (_, containers) => {
  expect(findMissingLinks(containers, () => [])).toEqual([]);
});
