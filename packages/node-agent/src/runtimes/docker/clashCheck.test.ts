// Which first starts the driver refuses because of a plain name, with a fake of Docker.
import { expect, it } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { ClashCheck } from './clashCheck.ts';
import { type FakeContainers, startComposeDocker, subnet } from './composeDocker.fixture.ts';

const { signal } = new AbortController();
const patience = { timeout: 60_000 };
const starting = { state: 'starting' } as const;
const onlyPrivate = { networks: ['private'] };

/** By default, Docker names the starting container, as it does from version 29. */
async function refusalOf(
  containers: FakeContainers,
  options: { readonly caller?: string; readonly hiddenRoot?: string } = {},
): Promise<string | undefined> {
  const { engine } = await startComposeDocker(containers, options);
  const named = Object.keys(containers).find((name) => containers[name]?.state === 'starting');
  const check = new ClashCheck({ engine, log: silentLog }, signal);
  return check.refusal(subnet, options.caller ?? named ?? '');
}

const wiki = { 'wiki-app-1': {}, 'wiki-db-1': onlyPrivate };
const newWiki = { ...wiki, 'wiki-app-1': starting };
const clash = { ...newWiki, 'shop-db-1': {} };

it.each<[string, FakeContainers, string]>([
  ["a client whose db is also another project's", clash, 'wiki-app-1'],
  ["a db that is also another project's", { ...wiki, 'shop-db-1': starting }, 'shop-db-1'],
  ['a container outside Compose that is named db', { ...wiki, db: starting }, 'db'],
  ['an alias in upper case', { ...wiki, 'shop-x-1': { ...starting, aliases: ['DB'] } }, 'shop-x-1'],
  ['a client beside a stopped db', { ...clash, 'shop-db-1': { state: 'exited' } }, 'wiki-app-1'],
  [
    'a db beside a stopped client',
    { ...wiki, 'wiki-app-1': { state: 'exited' }, 'shop-db-1': starting },
    'shop-db-1',
  ],
  [
    'a client whose own db has yet to start',
    { ...clash, 'wiki-db-1': { ...onlyPrivate, state: 'created' } },
    'wiki-app-1',
  ],
  [
    'a client that depends on a db of another host',
    { 'wiki-app-1': { ...starting, dependsOn: 'db' }, 'shop-db-1': {} },
    'wiki-app-1',
  ],
  [
    "a client's own db that joins after another project's",
    { 'wiki-app-1': {}, 'shop-db-1': {}, 'wiki-db-1': starting },
    'wiki-db-1',
  ],
  [
    'a client of Compose before 2.30, which names the network by its id',
    { ...clash, 'wiki-app-1': { ...starting, networks: ['c0ffee'] } },
    'wiki-app-1',
  ],
  [
    'a client in "compose run"',
    { 'wiki-app-run-1': starting, 'wiki-db-1': onlyPrivate, 'shop-db-1': {} },
    'wiki-app-run-1',
  ],
])('the driver refuses %s', patience, async (_, containers, culprit) => {
  expect(await refusalOf(containers)).toMatch(
    new RegExp(`^${culprit} would make a plain name ambiguous: in wiki-app-\\S+ "db" could lead`),
  );
});

const builtImage = { 'com.docker.compose.project': 'wiki', 'com.docker.compose.service': 'app' };

it.each<[string, FakeContainers]>([
  ['the services have different names', { ...newWiki, 'shop-store-1': {} }],
  ['the other db has no alias', { ...clash, 'shop-db-1': { aliases: [] } }],
  ['the other db is private', { ...clash, 'shop-db-1': onlyPrivate, 'shop-web-1': {} }],
  [
    'the clash is on a network without the driver',
    {
      ...clash,
      'wiki-app-1': { ...starting, networks: ['hedgerow', 'proxy'] },
      'shop-db-1': { networks: ['proxy'] },
      'shop-web-1': {},
    },
  ],
  ['the client has a link', { ...clash, 'wiki-app-1': { ...starting, links: ['wiki-db-1:db'] } }],
  ["the client's project has no db", { 'wiki-app-1': starting, 'shop-db-1': {} }],
  ['the other db was created, but never started', { ...clash, 'shop-db-1': { state: 'created' } }],
  [
    'the other db is left from "compose run"',
    { ...newWiki, 'shop-db-run-1': { state: 'exited', aliases: ['db'] } },
  ],
  ['each site has only its own web', { 'a-web-1': {}, 'b-web-1': {}, 'b-web-2': starting }],
  [
    'it is "compose run" in one of those sites',
    {
      'a-web-1': { aliases: ['web', 'www'] },
      'b-web-1': { aliases: ['web', 'www'] },
      'b-web-run-1': starting,
    },
  ],
  [
    'only its image has the labels of a project',
    { 'wiki-db-1': onlyPrivate, 'shop-db-1': {}, tool: { ...starting, labels: builtImage } },
  ],
  ['the clash is between others', { ...wiki, 'shop-db-1': {}, 'blog-web-1': starting }],
])('the driver lets a new container start if %s', patience, async (_, containers) => {
  expect(await refusalOf(containers)).toBeUndefined();
});

it('a refusal names every clash of the container, and the cures', patience, async () => {
  const stopped = { state: 'exited' } as const;
  expect(await refusalOf({ ...clash, 'shop-db-1': stopped, 'shop-app-1': onlyPrivate })).toBe(
    'wiki-app-1 would make a plain name ambiguous: in wiki-app-1, "db" could lead to shop-db-1; in shop-db-1, "app" could lead to wiki-app-1. ' +
      'Rename what the projects have in common, and run "docker compose up -d --remove-orphans". ' +
      'Or, with Compose 5.7 or later, set "use_service_name_alias: false" on the network hedgerow in both projects. ' +
      'Or add "external_links: [wiki-db-1:db]" to the service app of wiki, and "external_links: [shop-app-1:app]" to the service db of shop. ' +
      'Or remove what is stopped: shop-db-1',
  );
});

it.each(['', 'wiki-app-1'])(
  'the driver never refuses the restart of a container in a clash, if Docker names the caller "%s"',
  patience,
  async (caller) => {
    const containers = { ...clash, 'wiki-app-1': { state: 'exited' } } as const;
    expect(await refusalOf(containers, { caller })).toBeUndefined();
  },
);

it('Docker 29 gets an address for a bystander of a refused container', patience, async () => {
  expect(await refusalOf({ ...clash, web: starting }, { caller: 'web' })).toBeUndefined();
});

it('an older Docker is told to start a bystander again, which succeeds', patience, async () => {
  expect(await refusalOf({ ...clash, web: starting }, { caller: '' })).toMatch(
    /^wiki-app-1 would .* start that one again/,
  );
  const afterRefusal = { ...clash, 'wiki-app-1': { state: 'created' }, web: starting } as const;
  expect(await refusalOf(afterRefusal, { caller: '' })).toBeUndefined();
});

it("a refusal says why the driver cannot see a new container's links", patience, async () => {
  const linked = { ...clash, 'wiki-app-1': { ...starting, links: ['wiki-db-1:db'] } };
  expect(await refusalOf(linked, { hiddenRoot: '/home/no-such-docker' })).toContain(
    'cannot read /home/no-such-docker/containers: set ProtectHome=read-only',
  );
});

it("without Docker's files, the driver still sees the links of others", patience, async () => {
  const linked = { ...wiki, 'wiki-app-1': { links: ['wiki-db-1:db'] }, 'shop-db-1': starting };
  expect(await refusalOf(linked, { hiddenRoot: '/home/no-such-docker' })).toBeUndefined();
});

it('a host without Compose never lists all its containers', patience, async () => {
  const { engine, requests } = await startComposeDocker({ db: {}, web: starting });
  await new ClashCheck({ engine, log: silentLog }, signal).refusal(subnet, '');
  expect(requests).toEqual([
    expect.stringContaining('"status":["created"]'),
    expect.stringContaining('"label":["com.docker.compose.project"]'),
  ]);
});

it('a starting Docker is asked only once, and checked once it answers', patience, async () => {
  const started = Promise.withResolvers<void>();
  const { engine, requests } = await startComposeDocker(clash, { ready: started.promise });
  const check = new ClashCheck({ engine, log: silentLog }, signal);
  for (const caller of ['first', 'second'])
    expect(await check.refusal(subnet, caller)).toBeUndefined();
  expect(requests).toHaveLength(1);
  started.resolve();
  await expect.poll(() => check.refusal(subnet, 'wiki-app-1'), patience).toContain('shop-db-1');
});
