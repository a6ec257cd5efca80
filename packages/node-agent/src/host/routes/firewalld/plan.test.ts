import { beforeEach, expect, test } from 'vitest';
import { FakeKernel } from '../testKernel.ts';
import { planFirewalld } from './plan.ts';

const pool = '10.0.0.0/16';
const zone = `create the firewalld zone hedgerowabcdef for ${pool}`;
const policy = `create the firewalld policy hedgerowabcdef-out for ${pool}`;
const reload = 'firewall-cmd --reload';
let kernel: FakeKernel;
beforeEach(() => {
  kernel = new FakeKernel();
  kernel.files.set('/usr/lib/firewalld/zones/public.xml', '<zone/>');
});

const changes = async (...sources: string[]) =>
  (await planFirewalld(kernel, 'sha256:abcdef', sources)).flatMap((repair) => repair.changes);

function configure(ownZone = `  <source address="${pool}"/>`): void {
  kernel.files.set('/etc/firewalld/zones/hedgerowabcdef.xml', ownZone);
  kernel.files.set(
    '/etc/firewalld/policies/hedgerowabcdef-out.xml',
    `<source address="${pool}"/><accept/>`,
  );
  kernel.outputs.set('nft --terse', `hook forward\nip saddr ${pool} jump filter_IN_zone`);
  kernel.outputs.set('nft list chain', `ip saddr ${pool} accept`);
}

test.each([
  ['nft --terse', '', []],
  ['nft --terse', 'hook forward filter_INPUT_ZONES', [policy, reload]],
  ['nft --terse', 'hook forward filter_FORWARD_POLICIES', [zone, policy, reload]],
  ['nft --terse', 'hook forward filter_FORWARD_dispatch', [zone, policy, reload]],
  ['iptables-save', ':FORWARD_direct\n:INPUT_ZONES', [policy, reload]],
])('creates what this firewalld needs: %s lists "%s"', async (command, output, expected) => {
  kernel.outputs.set(command, output);
  expect(await changes(pool)).toEqual(expected);
});

test('compares without firewall-cmd, and follows a grown pool without a reload', async () => {
  configure();
  expect(await changes(pool)).toEqual([]);
  expect(kernel.started).not.toContain('firewall-cmd');
  const grown = await changes('10.0.0.0/15');
  expect(grown).toHaveLength(8);
  expect(grown).not.toContain(reload);
});

test('leaves a pool in the zone that the user chose', async () => {
  configure('<zone/>');
  expect(await changes(pool)).toEqual([]);
});

test('removes both objects from a stopped firewalld', async () => {
  configure();
  kernel.outputs.delete('nft --terse');
  expect((await changes()).join()).toMatch(
    /offline-cmd .*delete-policy.*offline-cmd .*delete-zone/,
  );
});
