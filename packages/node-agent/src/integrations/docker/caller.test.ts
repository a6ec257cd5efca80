// The search for the container that Docker is starting, against an API that cannot inspect locked containers.
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { type Caller, findCaller } from './caller.ts';

/** Searches among containers whose names begin with `old` or `new` if they are stopped. Only `old` ones are wanted. */
async function search(names: readonly string[], locked: readonly string[]): Promise<Caller> {
  const home = mkdtempSync(join(tmpdir(), 'hg-caller-'));
  const listed = names.map((name) => ({
    Id: name,
    Names: [`/parent/alias-${name}`, `/${name}`],
    State: /^(old|new)/.test(name) ? 'exited' : 'running',
  }));
  const server = createServer(({ url = '' }, response) => {
    const id = /^\/containers\/(.+)\/json$/.exec(url)?.[1];
    const inspected = { Name: `/${id}`, State: {}, HostConfig: {} };
    if (!locked.includes(id ?? 'list')) response.end(JSON.stringify(id ? inspected : listed));
  });
  await new Promise<void>((resolve) => server.listen(join(home, 'sock'), resolve));
  const select = (all: readonly string[]) => new Set(all.filter((name) => name.startsWith('old')));
  try {
    return await findCaller(join(home, 'sock'), select, new AbortController().signal);
  } finally {
    server.closeAllConnections();
    server.close();
    rmSync(home, { recursive: true });
  }
}

const many = ['old1', 'old2', 'new', ...Array.from({ length: 30 }, (_, at) => `running${at}`)];

it.each([
  ['the only locked container', many, ['old2'], { name: 'old2' }],
  ['the only container', ['old1'], ['old1'], { name: 'old1' }],
  ['a container that is not wanted', many, ['new'], 'other'],
  ['no container, although one is listed', ['old1'], [], 'other'],
  ['one of two that start', many, ['old1', 'old2'], 'unknown'],
  ['a new container, or a wanted one', many, ['old1', 'new'], 'unknown'],
  [
    'a running container that is being connected, or a wanted one',
    many,
    ['old1', 'running29'],
    'unknown',
  ],
  ['any container, while Docker is starting', many, ['list'], 'unknown'],
])('names the caller only if it is certain: %s', async (_, names, locked, caller) => {
  expect(await search(names, locked)).toEqual(caller);
});

it('names nobody if Docker does not listen', async () => {
  const { signal } = new AbortController();
  expect(await findCaller('/nonexistent/sock', (all) => new Set(all), signal)).toBe('unknown');
});
