// This build's commands against the agent of the last release, which is played by a server that gives its recorded answers.

import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';
import { currentBootId, recordingOf, restoreNode } from './recording.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

async function lastAgent(changed: Record<string, unknown> = {}) {
  const recording = recordingOf('0.8.0');
  const [node] = recording.nodes;
  const home = createHome(cleanup);
  const { stateDir, runDir } = restoreNode(recording, node, home, currentBootId());
  // The recording lacks the routes that ask other hosts.
  const unrecorded = { '/v1/nodes': [], '/v1/cluster/totals': [] };
  const answers: Record<string, unknown> = { ...unrecorded, ...node.answers, ...changed };
  const server = createServer(({ url = '', method }, response) => {
    const isQuery = method === 'GET' || url === '/v1/durable/find';
    const answer = isQuery && answers[url.split('?')[0] ?? ''];
    response.statusCode = answer ? 200 : 404;
    response.end(JSON.stringify(answer || { code: 'not-found', message: `There is no ${url}.` }));
  });
  await new Promise<void>((resolve) => server.listen(join(runDir, 'api.sock'), resolve));
  cleanup.add('the agent', () => new Promise((resolve) => server.close(resolve)));
  const config = join(home, 'config.yaml');
  writeFileSync(config, '');
  const env = { HEDGEROW_CONFIG: config, HEDGEROW_STATE: stateDir, HEDGEROW_RUN: runDir };
  return { run: (line: string) => runCommand(line.split(' '), env) };
}

const unreadable = /undefined|NaN|\[object/;

it.each([
  ['map', '10.45.0.0/24'],
  ['addr ls', 'alder-0'],
  ['status', 'alder'],
  ['member ls', 'alder'],
  ['pool ls', '10.45.0.0/24'],
  ['token ls', ''],
  ['authority ls', ''],
])('`%s` displays the answers of the last release', async (line, shown) => {
  const { code, out } = await (await lastAgent()).run(line);
  expect([code, out]).toEqual([0, expect.stringContaining(shown)]);
  expect(out).not.toMatch(unreadable);
});

it('the CLI names the version of an agent whose answer it cannot read', async () => {
  const agent = await lastAgent({ '/v1/status': { version: '0.0.7' } });
  const { code, out } = await agent.run('status --wait ready --json');
  expect([code, JSON.parse(out)]).toEqual([
    1,
    { code: 'agent-version', message: expect.stringContaining('version 0.0.7') },
  ]);
});

it.each(['events', 'events --follow'])(
  '`%s` reports that the agent is older if it lacks the API route',
  async (line) => {
    const { code, err } = await (await lastAgent({ '/v1/events': undefined })).run(line);
    expect([code, err]).toEqual([1, expect.stringContaining('it is older than this command')]);
  },
);
