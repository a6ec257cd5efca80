// Which containers the driver starts, with a fake of Docker's API.
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { silentLog } from '../../contract/log.ts';
import { StartLog } from '../restart/startLog.ts';
import { startRefusedContainers, temporaryRefusalSuffix } from './refused.ts';

const refusal = `remote: no free address (${temporaryRefusalSuffix})`;
const refused = { policy: 'always', error: refusal, status: 'exited', mode: 'hedgerow' };
const { signal } = new AbortController();

async function attempt(
  containers: Record<string, Partial<typeof refused>>,
  startError = '',
  log = new StartLog(silentLog),
) {
  const home = mkdtempSync(join(tmpdir(), 'hg-refused-'));
  const started: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    const [, , id = '', verb] = url.split('/');
    const { policy, error, status, mode } = { ...refused, ...containers[id] };
    const answer = (code: number, body: object) =>
      response.writeHead(code).end(JSON.stringify(body));
    if (url === '/networks/hedgerow') return answer(200, { IPAM: { Driver: 'hedgerow' } });
    if (verb === undefined)
      return answer(
        200,
        Object.keys(containers)
          .reverse()
          .map((Id) => ({ Id })),
      );
    if (status === 'hangs') return undefined;
    const HostConfig = { NetworkMode: mode, RestartPolicy: { Name: policy } };
    if (verb === 'json')
      return answer(200, {
        Name: `/${id}`,
        State: { Status: started.includes(id) ? 'running' : status, Error: error },
        HostConfig,
        NetworkSettings: { Networks: { [mode]: {} } },
      });
    started.push(id);
    return answer(startError ? 500 : 204, { message: startError });
  });
  onTestFinished(() => {
    server.close();
    rmSync(home, { recursive: true });
  });
  const socket = join(home, 'engine.sock');
  expect(await startRefusedContainers(socket, log, signal), 'while Docker is down').toBe(false);
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return { isDone: await startRefusedContainers(socket, log, signal), started };
}

it('the driver starts containers that were refused an address, then those that share their network, and no others', async () => {
  const result = await attempt({
    sidecar: { mode: 'container:web', error: 'cannot join network of a non running container: 3f' },
    stoppedSidecar: { mode: 'container:web', error: '' },
    web: {},
    job: { policy: 'on-failure' },
    early: { policy: 'unless-stopped', error: 'legacy plugin: plugin "hedgerow" not found' },
    stopped: { error: '' },
    once: { policy: 'no' },
    removed: { status: 'removing' },
    broken: { error: 'port is already allocated' },
  });
  expect(result).toEqual({ isDone: true, started: ['web', 'job', 'early', 'sidecar'] });
});

it('the driver starts the other refused containers while one hangs, and will try again', {
  timeout: 60_000,
}, async () => {
  const result = await attempt({ web: {}, stuck: { status: 'hangs' }, job: {} });
  expect(result).toEqual({ isDone: false, started: ['web', 'job'] });
});

it("the driver retries a container's start only if its address was temporarily refused again", async () => {
  expect((await attempt({ web: {} }, refusal)).isDone).toBe(false);
  expect((await attempt({ web: {} }, 'port is already allocated')).isDone).toBe(true);
});

it.each([
  [{ status: 'running' }, ['sidecar']],
  [{ status: 'running', mode: 'bridge' }, []],
  [{ status: 'exited' }, []],
])(
  'if a sidecar failed and its main container (%j) was not refused an address, the driver starts %j',
  async (web, started) => {
    const error =
      'cannot join network namespace of a non running container: container web is exited';
    const result = await attempt({
      web: { ...web, error: '' },
      sidecar: { mode: 'container:web', error },
    });
    expect(result).toEqual({ isDone: true, started });
  },
);

it('the driver starts a bystander of a name clash again, but not the container that caused it', async () => {
  const error =
    'remote: wiki-app-1 would make a plain name ambiguous: in wiki-app-1, "db" could lead to app-1';
  const { started } = await attempt({ 'wiki-app-1': { error }, 'app-1': { error } });
  expect(started).toEqual(['app-1']);
});

it('the driver logs which container waits for an address, once for each reason', async () => {
  const warn = vi.fn();
  const log = new StartLog({ ...silentLog, warn });
  const reasons = [
    `for 5 s: ${refusal}`,
    `for 2 min: ${refusal}`,
    `no quorum (${temporaryRefusalSuffix})`,
  ];
  for (const reason of reasons) await attempt({ web: {} }, reason, log);
  expect(warn.mock.calls.map(([fields]) => fields)).toEqual([
    { container: 'web', reason: expect.stringContaining('no free address') },
    { container: 'web', reason: expect.stringContaining('no quorum') },
  ]);
});
