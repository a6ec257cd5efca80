// The search for the container that Docker is starting, against an API that cannot inspect locked containers.
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { type CallerSearchResult, findCaller } from './caller.ts';

const ours = { NetworkID: 'ours', IPAddress: '10.0.0.2' };
const other = { NetworkID: 'other', IPAddress: '172.17.0.2' };
const clues = {
  select: (all: readonly string[]) => new Set(all.filter((name) => name.startsWith('old'))),
  isOnNetwork: (address: string) => address === ours.IPAddress,
};

/** Searches among containers whose names begin with `old` or `new` if they are stopped. Only `old` ones are wanted. */
async function search(
  names: readonly string[],
  locked: readonly string[],
  asked: string[] = [],
): Promise<CallerSearchResult> {
  const home = mkdtempSync(join(tmpdir(), 'hg-caller-'));
  const listed = names.map((name) => ({
    Id: name,
    Names: [`/parent/alias-${name}`, `/${name}`],
    State: /^(old|new)/.test(name) ? 'exited' : 'running',
    NetworkSettings: { Networks: { net: /attached/.test(name) ? ours : other } },
  }));
  const server = createServer(({ url = '' }, response) => {
    const id = /^\/containers\/(.+)\/json$/.exec(url)?.[1];
    const filters = new URL(url, 'http://docker').searchParams.get('filters');
    const states: string[] | undefined = JSON.parse(filters ?? '{}').status;
    const rows = listed.filter(({ State }) => states?.includes(State) ?? true);
    asked.push(id ?? (states ? 'list stopped' : 'list all'));
    const inspected = { Name: `/${id}`, State: {}, HostConfig: {} };
    if (!locked.includes(id ?? 'list')) response.end(JSON.stringify(id ? inspected : rows));
  });
  await new Promise<void>((resolve) => server.listen(join(home, 'sock'), resolve));
  try {
    return await findCaller(join(home, 'sock'), clues, new AbortController().signal);
  } finally {
    server.closeAllConnections();
    server.close();
    rmSync(home, { recursive: true });
  }
}

const many = ['old1', 'old2', 'new', ...Array.from({ length: 30 }, (_, at) => `running${at}`)];
const project = Array.from({ length: 15 }, (_, at) => `old${at}`);

it.each([
  ['one of many stopped containers', project, ['old11'], { name: 'old11' }],
  ['the only locked container', many, ['old2'], { name: 'old2' }],
  ['the only container', ['old1'], ['old1'], { name: 'old1' }],
  ['a container without a previous address', many, ['new'], 'other'],
  ['no container, although one is listed', ['old1'], [], 'other'],
  ['one of two that start', many, ['old1', 'old2'], 'unknown'],
  ['a new container, or one with a previous address', many, ['old1', 'new'], 'unknown'],
  [
    'a running container that is being connected, or one with a previous address',
    many,
    ['old1', 'running29'],
    'unknown',
  ],
  ['any container, while Docker is starting', many, ['list'], 'unknown'],
])(
  'the driver identifies the starting container only if it is certain, when the caller is %s',
  async (_, names, locked, caller) => {
    expect(await search(names, locked)).toEqual(caller);
  },
);

it('the search for the starting container inspects none that already runs on the network', async () => {
  const attached = Array.from({ length: 300 }, (_, at) => `attached${at}`);
  const candidates = ['new-once-attached', 'old', 'running'];
  const asked: string[] = [];
  expect(await search([...attached, ...candidates], ['old'], asked)).toEqual({ name: 'old' });
  expect(asked.sort()).toEqual(['list all', 'list stopped', ...candidates]);
});

it('the search for the starting container lists no running ones if no stopped one has a previous address', async () => {
  const asked: string[] = [];
  expect(await search(['new', 'running'], ['new'], asked)).toBe('other');
  expect(asked).toEqual(['list stopped']);
});

it('the search for the starting container ends without a timeout if Docker has locked many containers', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  expect(await search([...project, 'running'], project)).toBe('unknown');
});

it("the starting container is unknown if Docker's socket is missing", async () => {
  const { signal } = new AbortController();
  expect(await findCaller('/nonexistent/sock', clues, signal)).toBe('unknown');
});
