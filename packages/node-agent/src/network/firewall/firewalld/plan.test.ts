import { beforeEach, expect, test } from 'vitest';
import { FakeKernel } from '../../testKernel.ts';
import { planFirewalld } from './plan.ts';

const pool = '10.0.0.0/16';
const zone = `create the firewalld zone hedgerowabcdef for ${pool}`;
const policy = `create the firewalld policy hedgerowabcdef-out for ${pool}`;
const guard = 'write the nftables table inet hedgerowabcdef_host';
const trust = 'firewall-cmd --zone=trusted --add-source=10.0.255.255/16';
let kernel: FakeKernel;
beforeEach(() => {
  kernel = new FakeKernel();
  kernel.files.set('/usr/lib/firewalld/zones/public.xml', '<zone/>');
  listZones();
});

function listZones(trusted = '', more = ''): void {
  const listing = `public\n  ports: 80/tcp\ntrusted\n  target: ACCEPT\n  sources: ${trusted}\n${more}`;
  kernel.outputs.set('firewall-cmd --list-all-zones', listing);
}

const cluster = { network: 'sha256:abcdef', pools: ['10.0.0.0/15'] };
const changes = async (...sources: string[]) =>
  (await planFirewalld(kernel, cluster, sources)).flatMap((repair) => repair.changes);

function configure(ownZone = `  <source address="${pool}"/>`): void {
  kernel.files.set('/etc/firewalld/zones/hedgerowabcdef.xml', ownZone);
  kernel.files.set(
    '/etc/firewalld/policies/hedgerowabcdef-out.xml',
    `<source address="${pool}"/><accept/>`,
  );
  kernel.outputs.set(
    'nft --terse',
    `hook forward hedgerowabcdef-out\nip saddr ${pool} jump filter_IN_hedgerowabcdef`,
  );
  listZones('', `hedgerowabcdef\n  sources: ${pool}`);
  kernel.outputs.set('nft list chain', `ip saddr ${pool} accept`);
}

test.each([
  ['nft --terse', '', []],
  ['nft --terse', 'hook forward filter_INPUT_ZONES', [policy, guard, trust]],
  ['nft --terse', 'hook forward filter_FORWARD_POLICIES', [zone, policy, guard, trust]],
  ['nft --terse', 'hook forward filter_FORWARD_dispatch', [zone, policy, guard, trust]],
  ['iptables-save', ':FORWARD_direct\n:INPUT_ZONES', [policy, guard, trust]],
])(
  'the plan creates what the running firewalld needs when %s lists "%s"',
  async (command, output, expected) => {
    kernel.outputs.set(command, output);
    expect(await changes(pool)).toEqual(expected);
  },
);

test('the agent checks firewalld without firewall-cmd, and updates a grown pool without a reload', async () => {
  configure();
  expect(await changes(pool)).toEqual([]);
  expect(kernel.started).not.toContain('firewall-cmd');
  const grown = await changes('10.0.0.0/15');
  expect(grown).toHaveLength(8);
  expect(grown.join()).not.toContain('reload');
});

test('the agent leaves a pool in the firewalld zone that the user chose', async () => {
  configure('<zone/>');
  kernel.outputs.set('nft --terse', 'hook forward hedgerowabcdef-out');
  listZones('', `work\n  sources: ${pool}`);
  expect(await changes(pool)).toEqual([]);
});

test("the agent removes its own sources from firewalld's trusted zone, and keeps the user's", async () => {
  kernel.outputs.set('nft --terse', `hook forward\nip saddr ${pool} jump filter_IN_trusted`);
  listZones(`${pool} 10.0.255.255/16 10.0.0.7/32 10.0.0.7/24 192.0.2.255/24 ipset:friends`);
  expect(await changes()).toEqual([trust.replace('add', 'remove')]);
});

test("the agent advises a firewalld reload if the user's zone has the pool and does not forward it", async () => {
  kernel.outputs.set('nft --terse', 'hook forward');
  listZones('', 'internal\n  sources: 10.0.0.0/8');
  kernel.outputs.set('firewall-cmd --permanent', '');
  const [repair] = await planFirewalld(kernel, cluster, [pool]);
  await expect(repair?.apply()).rejects.toThrow(/zone internal .* Run "firewall-cmd --reload"/);
});

test("the agent's host rules still accept the interfaces of a firewalld zone that accepts everything", async () => {
  kernel.outputs.set('nft --terse', 'hook forward');
  listZones('', 'docker\n  target: ACCEPT\n  interfaces: br+');
  kernel.outputs.set('firewall-cmd', '');
  for (const repair of await planFirewalld(kernel, cluster, [pool])) await repair.apply();
  expect(kernel.tables.get('hedgerowabcdef_host')?.join()).toMatch(
    /zones iifname "br\*" accept .* zones tcp dport 80 accept .* zones reject/,
  );
});

test('the agent removes its policy and its zone from a stopped firewalld', async () => {
  configure();
  kernel.outputs.delete('nft --terse');
  expect((await changes()).join()).toMatch(
    /offline-cmd .*delete-policy.*offline-cmd .*delete-zone/,
  );
});
