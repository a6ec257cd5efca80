import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, ok, refuse } from '@hedgerow/core';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startApi } from '../../api/server.ts';
import { testAgent } from '../../api/testAgent.ts';
import type { KubernetesClient } from '../client/index.ts';
import { runController, serveProbes } from './controller.ts';

it.each([
  [undefined, undefined, ['200 ok', '200 ok']],
  [undefined, 'no API', ['200 ok', '503 no API']],
  ['stuck', undefined, ['503 stuck', '503 stuck']],
])(
  "the controller's probes report the liveness problem %s and the readiness problem %s",
  async (live, ready, expected) => {
    const probes = { notLive: () => live, notReady: () => ready };
    const served = await serveProbes({ host: '127.0.0.1', port: 0 }, probes);
    if (!served.ok) throw new Error(served.error.message);
    onTestFinished(() => served.value.close());
    const answers = ['healthz', 'readyz'].map(async (path) => {
      const response = await fetch(`http://127.0.0.1:${served.value.port}/${path}`);
      return `${response.status} ${(await response.text()).trim()}`;
    });
    expect(await Promise.all(answers)).toEqual(expected);
  },
);

/** A Kubernetes API with a free Lease, and one Node that asks its member to leave. */
function clientWithLeavingNode(name: string, signal: AbortSignal): KubernetesClient {
  const node = { metadata: { name, annotations: { 'hedgerow.dev/leave': 'true' } } };
  const nodes = { items: [node], metadata: { resourceVersion: '1' } };
  return {
    namespace: 'hedgerow',
    request: async <T>(_: string, path: string) => ok((path.includes('/nodes') ? nodes : {}) as T),
    async watch(_path, _read, onOpen) {
      onOpen();
      await once(signal, 'abort');
      return ok(undefined);
    },
  };
}

it('the controller stays ready while its own node refuses to leave, and warns once', async () => {
  const runDir = mkdtempSync(join(tmpdir(), 'hedgerow-'));
  const leave = vi.fn(() => refuse('durable', 'it has durable addresses'));
  const api = must(await startApi(runDir, { ...testAgent, leave }));
  const end = new AbortController();
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const running = runController({
    client: clientWithLeavingNode(testAgent.status().name, end.signal),
    runDir,
    lease: 'controller',
    afterMs: 1_000,
    checkIntervalMs: 10,
    health: { host: '127.0.0.1', port: 0 },
    hasEvents: false,
    signal: end.signal,
    order: async () => ok({}),
    log,
  });
  onTestFinished(async () => {
    end.abort();
    await running;
    await api.close();
    rmSync(runDir, { recursive: true });
  });
  await expect.poll(() => leave.mock.calls.length, { timeout: 30_000 }).toBeGreaterThan(2);
  const ready = await fetch(`http://127.0.0.1:${log.info.mock.calls[0]?.[0].healthPort}/readyz`);
  expect(await ready.text()).toBe('ok\n');
  expect(log.warn.mock.calls).toEqual([[{}, 'this node cannot leave: it has durable addresses']]);
});
