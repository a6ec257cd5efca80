// The names and projects that the driver reads from a fake Docker.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { ContainerNames } from './containerNames.ts';

interface Fake {
  address?: string;
  aliases?: readonly string[];
  labels?: object;
  hostConfig?: object;
  fault?: 'hangs' | 'fails';
}

const built = { 'com.docker.compose.project': 'shop', 'com.docker.compose.service': 'db' };
const db = { aliases: ['db'], labels: { ...built, 'com.docker.compose.oneoff': 'False' } };

async function dockerWith(containers: Record<string, Fake>) {
  const home = mkdtempSync(`${tmpdir()}/names-`);
  const settings = ({ address }: Fake, Aliases?: readonly string[]): object => ({
    Networks: { net: { MacAddress: 'm', IPAddress: address, Aliases } },
  });
  const docker = createServer(({ url = '' }, response) => {
    const id = url.split('/')[2] ?? '';
    const one = containers[id];
    if (one?.fault === 'hangs') return;
    const body = one
      ? { Name: `/${id}`, HostConfig: one.hostConfig, NetworkSettings: settings(one, one.aliases) }
      : Object.entries(containers).map(([Id, each]) => ({
          Id,
          Names: [`/${Id}`],
          State: each.address ? 'running' : 'exited',
          Labels: each.labels,
          NetworkSettings: settings(each),
        }));
    response.writeHead(one?.fault ? 500 : 200).end(JSON.stringify(body));
  }).listen(`${home}/docker.sock`);
  await once(docker, 'listening');
  const end = new AbortController();
  onTestFinished(() => {
    end.abort();
    docker.close();
    rmSync(home, { recursive: true });
  });
  const lister = new ContainerNames(`${home}/docker.sock`);
  return () => lister.list(end.signal);
}

const patience = { timeout: 30_000 };

it('adds SERVICE.PROJECT only for the containers of a service', patience, async () => {
  const list = await dockerWith({
    first: { ...db, address: '10.0.0.1' },
    second: db,
    run: { address: '10.0.0.2', labels: { ...built, 'com.docker.compose.oneoff': 'True' } },
    image: { address: '10.0.0.3', labels: built },
  });
  await expect
    .poll(async () => (await list()).file, patience)
    .toEqual({
      names: {
        'm 10.0.0.1': ['first', 'db', 'db.shop'],
        'm 10.0.0.2': ['run'],
        'm 10.0.0.3': ['image'],
      },
      details: {
        containers: expect.any(Array),
        projects: [
          {
            name: 'shop',
            endpoints: ['m 10.0.0.1', 'm 10.0.0.2'],
            stopped: ['second', 'db', 'db.shop'],
          },
          { name: '', endpoints: ['m 10.0.0.3'], stopped: [] },
        ],
      },
    });
});

it(
  'adds SERVICE.PROJECT for a service without its alias, but not for a committed copy of it',
  patience,
  async () => {
    const list = await dockerWith({
      quiet: { labels: db.labels, address: '10.0.0.1', aliases: ['quiet'] },
      copy: { labels: db.labels, address: '10.0.0.2' },
    });
    await expect.poll(async () => (await list()).isComplete, patience).toBe(true);
    const { names } = (await list()).file;
    expect(names['m 10.0.0.1']).toContain('db.shop');
    expect(names['m 10.0.0.2']).toEqual(['copy']);
  },
);

it.each(['hangs', 'fails'] as const)(
  'the driver lists all containers while the inspection of one %s',
  patience,
  async (fault) => {
    const bad: Fake = { address: '10.0.0.1', aliases: ['alias'] };
    const containers: Record<string, Fake> = { bad };
    const list = await dockerWith(containers);
    await expect.poll(async () => (await list()).isComplete, patience).toBe(true);
    bad.fault = fault;
    containers['unseen'] = { ...db, address: '10.0.0.2', fault };
    containers['web'] = { address: '10.0.0.3' };
    expect(await list()).toMatchObject({
      isComplete: false,
      file: {
        names: {
          'm 10.0.0.1': ['bad', 'alias'],
          'm 10.0.0.2': ['unseen', 'db', 'db.shop'],
          'm 10.0.0.3': ['web'],
        },
      },
    });
  },
);

it('reports the dependencies, search list and names of each container', patience, async () => {
  const hostConfig = { DnsSearch: ['hedgerow.internal'] };
  const list = await dockerWith({
    app: {
      address: '172.18.0.2',
      hostConfig,
      labels: { 'com.docker.compose.depends_on': 'db:service_started:true,mq' },
    },
    own: { address: '172.18.0.3', aliases: ['db'] },
  });
  await expect
    .poll(async () => (await list()).file.details.containers, patience)
    .toMatchObject([
      { name: 'app', searchesDomain: true, dependsOn: ['db', 'mq'] },
      {
        name: 'own',
        searchesDomain: false,
        networks: [{ name: 'net', names: ['own', 'db'], addresses: ['172.18.0.3'] }],
      },
    ]);
});
