// A fake Docker with Compose projects: its API, and the files in its data-root.
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { onTestFinished } from 'vitest';

/** The subnet of the network `hedgerow`. */
export const subnet = '10.8.0.0/28';

/** A container. A name of the form PROJECT-SERVICE-N makes it one of Compose, and PROJECT-SERVICE-run-N one of `compose run`. */
export interface FakeContainer {
  /** Docker lists a `starting` container as `created`, and does not inspect it. Default: `running`. */
  readonly state?: 'starting' | 'created' | 'running' | 'exited';
  /** Its keys in `NetworkSettings`. Default: `hedgerow`. */
  readonly networks?: readonly string[];
  /** Default: the service's name, except in `compose run`. */
  readonly aliases?: readonly string[];
  readonly dependsOn?: string;
  /** The links of the Compose file. */
  readonly links?: readonly string[];
  /** The links that were added on `hedgerow` after the creation. */
  readonly addedLinks?: readonly string[];
  /** Replaces Compose's labels. */
  readonly labels?: Readonly<Record<string, string>>;
}

/** Containers by name. */
export type FakeContainers = Readonly<Record<string, FakeContainer>>;

interface Options {
  /** Reports this data-root, in which the fake writes no files. */
  readonly hiddenRoot?: string;
  /** Docker answers once this has resolved. */
  readonly ready?: Promise<unknown>;
}

/** A running fake. `home` is an empty directory but for the fake's own files. */
interface FakeDocker {
  readonly engine: string;
  readonly home: string;
  /** Each as METHOD PATH. */
  readonly requests: readonly string[];
}

const networks = [
  { Id: 'c0ffee', Name: 'hedgerow', IPAM: { Driver: 'hedgerow', Config: [{ Subnet: subnet }] } },
  { Id: 'decade', Name: 'proxy', IPAM: { Driver: 'default' } },
];

function describeContainer(name: string, fake: FakeContainer) {
  const [, project, service = '', run] = /^(\w+)-(\w+)-(run-)?\d+$/.exec(name) ?? [];
  const { state = 'running', links = [], addedLinks = [], dependsOn } = fake;
  const composeLabels = project && {
    'com.docker.compose.project': project,
    'com.docker.compose.service': service,
    'com.docker.compose.oneoff': run ? 'True' : 'False',
    'com.docker.compose.depends_on': dependsOn ? `${dependsOn}:service_started:false` : '',
  };
  const Aliases = fake.aliases ?? (project && !run ? [service] : null);
  const keys = fake.networks ?? ['hedgerow'];
  const settingsOf = (endpoint: (key: string) => object) => ({
    Networks: Object.fromEntries(keys.map((key) => [key, endpoint(key)])),
  });
  const State = state === 'starting' ? 'created' : state;
  const Labels: Readonly<Record<string, string>> = fake.labels ?? (composeLabels || {});
  const linksOn = (key: string) => (key === 'hedgerow' ? [...links, ...addedLinks] : links);
  return {
    row: { Id: name, Names: [`/${name}`], State, Labels, NetworkSettings: settingsOf(() => ({})) },
    config: { NetworkSettings: settingsOf((key) => ({ Aliases, Links: linksOn(key) })) },
    hostConfig: { Links: links.length > 0 ? links : null },
    isLocked: state === 'starting',
  };
}

/** Serves these containers until the test ends. */
export async function startComposeDocker(
  containers: FakeContainers,
  { hiddenRoot, ready }: Options = {},
): Promise<FakeDocker> {
  const home = mkdtempSync(`${tmpdir()}/hg-compose-`);
  const all = Object.entries(containers).map(([name, fake]) => describeContainer(name, fake));
  for (const { row, config, hostConfig } of all) {
    const folder = `${home}/containers/${row.Id}`;
    mkdirSync(folder, { recursive: true });
    writeFileSync(`${folder}/config.v2.json`, JSON.stringify(config));
    writeFileSync(`${folder}/hostconfig.json`, JSON.stringify(hostConfig));
  }
  const requests: string[] = [];
  const server = createServer(async ({ method, url = '' }, response) => {
    requests.push(`${method} ${decodeURIComponent(url)}`);
    await ready;
    const { pathname, searchParams } = new URL(url, 'http://docker');
    const { status, label } = JSON.parse(searchParams.get('filters') ?? '{}');
    const one = all.find(({ row }) => pathname === `/containers/${row.Id}/json`);
    if (one?.isLocked) return;
    const bodies: Record<string, object> = {
      '/info': { DockerRootDir: hiddenRoot ?? home },
      '/networks': networks,
      '/containers/json': all
        .map(({ row }) => row)
        .filter(({ State }) => status?.includes(State) ?? true)
        .filter(({ Labels }) => label === undefined || label[0] in Labels),
    };
    const body = one ? { ...one.config, State: { Status: one.row.State } } : bodies[pathname];
    response.writeHead(body ? 200 : 404).end(JSON.stringify(body ?? {}));
  });
  await once(server.listen(`${home}/docker.sock`), 'listening');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
    rmSync(home, { recursive: true });
  });
  return { engine: `${home}/docker.sock`, home, requests };
}
