// What the user docs of the last release show still works. Additions need no change here.
import { beforeAll, expect, it } from 'vitest';
import type { Surface } from './surface/shapes.ts';
import { currentSurface, unannouncedBreaks } from './surface/snapshot.ts';

let current: Surface;
beforeAll(async () => {
  current = await currentSurface();
});

it('nothing that the last release documents breaks without a step in the changelog', () => {
  expect(unannouncedBreaks(current)).toEqual([]);
});

it.each([
  ['export createAgent of @hedgerow/node-agent', 'Promise'],
  ['type Port of @hedgerow/cni', 'Port'],
  ['command hedgerow status', '--watch?'],
  ['exit code usage', '2'],
  ['configuration file', 'host-gw'],
  ['--json of hedgerow key', 'member'],
  ['--json of hedgerow addr ls', 'AddressReport'],
  ['--json of errors', 'message'],
  ['response 200 of GET /v1/status', 'guardians'],
  ['route GET /openapi.json', ''],
  ['ipam key waitMs', ''],
  ['metric hedgerow_alarms', 'label code'],
])('the recorded public API includes %s', (name, detail) => {
  expect(JSON.stringify(current.items.get(name)?.shape)).toContain(detail);
});

it('the recorded public API leaves out internal entry points', () => {
  expect([...current.items.keys()].filter((name) => name.includes('/internal'))).toEqual([]);
});
