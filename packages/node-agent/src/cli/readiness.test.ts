import { once } from 'node:events';
import { mkdtempDisposableSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { apiSocketPath } from '../api/handle.ts';
import { waitUntilReady } from './readiness.ts';

it('a wait for readiness outlasts a request that the agent does not answer', async () => {
  using runDir = mkdtempDisposableSync(join(tmpdir(), 'hedgerow-ready-'));
  let requests = 0;
  await using server = createServer((request, response) => {
    requests += 1;
    if (requests === 1) request.socket.destroy();
    else response.end(JSON.stringify({ state: 'ready' }));
  });
  await once(server.listen(apiSocketPath(runDir.path)), 'listening');
  expect(await waitUntilReady(runDir.path, '5m')).toMatchObject({ ok: true });
  expect(requests).toBe(2);
});
