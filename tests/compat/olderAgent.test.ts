// This build's commands against the agent of each release, which is played by a server that gives its recorded answers.

import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { runCommand } from '../../packages/node-agent/src/cli/testCli.ts';
import { createCleanup } from '../support/cleanup.ts';
import { createHome } from '../support/testNode.ts';
import { currentBootId, recordedReleases, recordingOf, restoreNode } from './recording.ts';

const cleanup = createCleanup();
afterEach(() => cleanup.run());

async function agentOf(release: string, changed: Record<string, unknown> = {}) {
  const recording = recordingOf(release);
  const [node] = recording.nodes;
  const home = createHome(cleanup);
  const { stateDir, runDir } = restoreNode(recording, node, home, currentBootId());
  const posted: string[] = [];
  const server = createServer(({ url = '', method }, response) => {
    if (method === 'POST') posted.push(url);
    const isQuery = method === 'GET' || url === '/v1/durable/find';
    const answer = isQuery && { ...node.answers, ...changed }[url.split('?')[0] ?? ''];
    response.statusCode = answer ? 200 : 404;
    response.end(JSON.stringify(answer || { code: 'not-found', message: `There is no ${url}.` }));
  });
  await new Promise<void>((resolve) => server.listen(join(runDir, 'api.sock'), resolve));
  cleanup.add('the agent', () => new Promise((resolve) => server.close(resolve)));
  const config = join(home, 'config.yaml');
  writeFileSync(config, '');
  const env = { HEDGEROW_CONFIG: config, HEDGEROW_STATE: stateDir, HEDGEROW_RUN: runDir };
  return { runDir, posted, run: (line: string) => runCommand(line.split(' '), env) };
}

const unreadable = /undefined|NaN|\[object/;

describe.each(recordedReleases())('the agent of %s', (release) => {
  it.each([
    ['map', '10.45.0.0/24'],
    ['addr ls', 'alder-0'],
  ])('gives answers that the current `%s` can display', async (line, shown) => {
    const { code, out } = await (await agentOf(release)).run(line);
    expect([code, out]).toEqual([0, expect.stringContaining(shown)]);
    expect(out).not.toMatch(unreadable);
  });
});

describe.each(recordedReleases().filter((each) => each !== '0.1.0'))('release %s', (release) => {
  it.each(['status', 'member ls', 'pool ls', 'token ls', 'authority ls'])(
    'has an agent whose answers the current `%s` can display',
    async (line) => {
      const { code, out, err } = await (await agentOf(release)).run(line);
      const advice = /^note: .*(only operator|authority key).*\n?/;
      expect([code, err.replace(advice, '')]).toEqual([0, '']);
      expect(out).not.toMatch(unreadable);
    },
  );
});

it.each([
  'status',
  'status --wait ready',
  'events',
  'member ls',
  'pool ls',
  'token create --uses 1',
  'token ls',
  'authority ls',
  'dispute ls',
  'key rotate',
  'forget birch --yes',
  'leave birch',
])('`%s` advises the import for an agent of 0.1.0, and sends it no change', async (line) => {
  const agent = await agentOf('0.1.0');
  const { code, err } = await agent.run(line);
  expect([code, err]).toEqual([1, expect.stringContaining('hedgerow import 623671a')]);
  expect(agent.posted).toEqual([]);
});

it('the CLI recognizes an agent of 0.1.0 by its answer if agent.json is missing', async () => {
  const agent = await agentOf('0.1.0');
  rmSync(join(agent.runDir, 'agent.json'));
  const { code, err } = await agent.run('status');
  expect([code, err]).toEqual([1, expect.stringContaining('hedgerow import 623671a')]);
});

it('the CLI names the version of an agent whose answer it cannot read', async () => {
  const agent = await agentOf('0.1.1', { '/v1/status': { version: '0.0.7' } });
  const { code, out } = await agent.run('status --wait ready --json');
  expect([code, JSON.parse(out)]).toEqual([
    1,
    { code: 'agent-version', message: expect.stringContaining('version 0.0.7') },
  ]);
});

it.each(['events', 'events --follow'])(
  '`%s` reports that the agent is older if it lacks the API route',
  async (line) => {
    const { code, err } = await (await agentOf('0.1.1')).run(line);
    expect([code, err]).toEqual([1, expect.stringContaining('it is older than this command')]);
  },
);
