import { expect, it, onTestFinished } from 'vitest';
import { serveProbes } from './controller.ts';

it.each([
  [undefined, undefined, ['200 ok', '200 ok']],
  [undefined, 'no API', ['200 ok', '503 no API']],
  ['stuck', undefined, ['503 stuck', '503 stuck']],
])('liveness %s, readiness %s', async (live, ready, expected) => {
  const probes = { notLive: () => live, notReady: () => ready };
  const served = await serveProbes({ host: '127.0.0.1', port: 0 }, probes);
  if (!served.ok) throw new Error(served.error.message);
  onTestFinished(() => served.value.close());
  const answers = ['healthz', 'readyz'].map(async (path) => {
    const response = await fetch(`http://127.0.0.1:${served.value.port}/${path}`);
    return `${response.status} ${(await response.text()).trim()}`;
  });
  expect(await Promise.all(answers)).toEqual(expected);
});
