// The reference page of the local API lists the routes that the agent serves.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { streamPath } from '../../packages/node-agent/src/api/handle.ts';
import { operations } from '../../packages/node-agent/src/api/operations.ts';

it('the page lists every route, and no other', () => {
  const page = readFileSync(new URL('../../docs/reference/local-api.md', import.meta.url), 'utf8');
  const listed = Array.from(page.matchAll(/^\| `(\w+ \/\S+)` \|/gm), ([, route]) => route);
  const served = [
    ...operations.map(({ method, path }) => `${method} ${path}`),
    `GET ${streamPath}`,
  ];
  expect(listed.sort()).toEqual(served.sort());
});
