// The runbooks that messages and alerts name are installed with the programs, and `hedgerow status` prints where.

import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runbookPath } from '../../packages/node-agent/src/cli/manual.ts';
import { installDocs } from '../../scripts/package/contents/docs.ts';
import { writeNpmPayload } from '../../scripts/package/contents/npmPayload.ts';
import { docDir } from '../../scripts/package/contents/payload.ts';
import { dist } from '../../scripts/setup/paths.mjs';
import { sections } from '../generators/diagnosticsPage.ts';
import { mustRun, run } from '../support/run.ts';

const top = mkdtempSync(join(tmpdir(), 'hedgerow-runbooks-'));
const runbooks = new Set(sections.flatMap(({ entries }) => entries.map(({ runbook }) => runbook)));
const fileOf = (link: string): string => link.replace(/#.*/, '');

beforeAll(() => {
  installDocs(join(top, 'usr', docDir));
  const programOf = (name: string): string => join(dist, 'bin', name);
  writeNpmPayload(top, { node: undefined, programOf, parts: [] });
});
afterAll(() => rmSync(top, { recursive: true }));

test.each([
  ['usr/lib/hedgerow', 'usr/share/doc/hedgerow'],
  ['dist/npm/lib', 'dist/npm'],
])('the program in %s finds every runbook in %s, with the pages that it links to', (code, docs) => {
  expect(runbooks.size).toBeGreaterThan(10);
  for (const runbook of runbooks) {
    const path = runbookPath(runbook, join(top, code));
    expect(path).toBe(join(top, docs, runbook));
    const links = [...readFileSync(fileOf(path), 'utf8').matchAll(/\]\(([^)#:]+)[)#]/g)];
    const targets = links.map(([, link = '']) => join(dirname(fileOf(path)), link));
    expect(targets.filter((target) => !existsSync(target))).toEqual([]);
  }
});

test('without installed docs, a runbook keeps its path in the repository', () => {
  const runbook = 'docs/runbooks/clone.md';
  expect(runbookPath(runbook, join(top, 'elsewhere/lib'))).toBe(runbook);
});

test("the installed `hedgerow status` prints the full path of an alarm's runbook", async () => {
  const runbook = 'docs/runbooks/dispute.md';
  const alarm = { code: 'dispute', message: 'granted twice', runbook };
  const status = {
    ...{ member: '12D3KooWAlder', name: 'alder', cluster: 'test', network: 'c1', zone: '' },
    ...{ version: '0.1.0', upMs: 1, listen: [], routes: 'none', state: 'ready' },
    ...{ alarms: [alarm], waiting: [], pools: [], peers: [] },
    guardians: { members: [], quorum: 1, epoch: 1, connections: [] },
  };
  const agent = createServer(({ url }, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(url === '/v1/status' ? status : []));
  });
  await once(agent.listen(join(top, 'api.sock')), 'listening');
  try {
    const bundle = join(top, 'dist/npm/lib/hedgerow.mjs');
    const { stdout } = await mustRun(process.execPath, [bundle, 'status', '--run', top]);
    expect(stdout).toContain(`Runbook: ${join(top, 'dist/npm', runbook)}`);
  } finally {
    agent.close();
  }
});

test('an error of an installed command cites the full path of a guide', async () => {
  const message = 'See docs/how-to/pools.md#grow-a-pool, and not /srv/docs/how-to/pools.md.';
  const agent = createServer((_request, response) => {
    response.writeHead(409, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ code: 'refused', message }));
  });
  const runDir = mkdtempSync(join(top, 'run-'));
  await once(agent.listen(join(runDir, 'api.sock')), 'listening');
  try {
    const words = [join(top, 'dist/npm/lib/hedgerow.mjs'), 'names', '--run', runDir];
    expect((await run(process.execPath, words)).stderr).toContain(
      `See ${top}/dist/npm/docs/how-to/pools.md#grow-a-pool, and not /srv/docs/how-to/pools.md.`,
    );
    expect((await run(process.execPath, [...words, '--json'])).stdout).toContain(message);
  } finally {
    agent.close();
  }
});
