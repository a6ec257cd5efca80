// Follows docs/how-to/migrate.md for each source, with the mistakes that its readers make.

import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { formCluster, startReady } from '../support/processCluster.ts';
import { requires } from '../support/requires.ts';
import { until } from '../support/until.ts';
import { allocatedOn, claim, dockerAddresses, start } from './dockerContainers.ts';
import { createDockerHosts, type DockerHost } from './dockerHost.ts';
import { openPage } from './docPage.ts';
import { createOldCluster, type Machine, networkText, oldClusterNeeds } from './oldCluster.ts';

const page = openPage('how-to/migrate.md');
const reference = openPage('reference/migration.md');
const scripts = {
  begin: page.after('On the first host, run:'),
  review: page.after('review the plan:'),
  hostLocal: page.after('`old.conflist.before-hedgerow`:'),
  whereabouts: reference.after('save the current allocations and import:'),
  docker: reference.after('import the network:'),
  dockerAgain: reference.after('remove the network and import again:'),
  end: page.after('lift the fence on an operator:'),
  undoHostLocal: reference.after('and restores the file:'),
  undoWhereabouts: reference.after('apply the restored file:'),
  undoDocker: reference.after('releases the imported addresses:'),
};
const cleanup = createCleanup();
afterAll(() => cleanup.run());
const slow = { timeout: 600_000 };
const binaries = [...oldClusterNeeds, 'bridge'];

it('these tests run every command of the migration guide and reference', () => {
  expect([...page.untyped(), ...reference.untyped()]).toEqual([]);
});

async function must(machine: Machine, script: string): Promise<string> {
  const { code, stdout, stderr } = await machine.type(script);
  expect({ script, code, stderr }).toMatchObject({ code: 0, stderr: expect.any(String) });
  return stdout;
}

async function refused(machine: Machine, script: string): Promise<string> {
  const { code, stderr } = await machine.type(script);
  expect({ script, code }).toEqual({ script, code: 1 });
  return stderr;
}

/** Gives the machine a `kubectl` that prints this. */
function kubectl({ host }: Machine, output: string): void {
  const script = `#!/bin/sh\necho '${output}'`;
  writeFileSync(host.outside(`${host.scratch}/kubectl`), script, { mode: 0o755 });
}

async function beginMigration(first: Machine, second: Machine, pool: string): Promise<void> {
  await formCluster([first, second], [pool], startReady);
  await must(first, scripts.begin);
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('a CNI migration', () => {
  it.concurrent('imports from host-local, and can be undone after it ends', slow, async () => {
    const conf = '/etc/cni/net.d/old.conflist';
    const { machines } = await createOldCluster(cleanup, 2);
    const [a, b] = machines as [Machine, Machine];
    const textOf = (at: number, more = {}): string =>
      networkText('old', {
        type: 'ptp',
        ipam: { type: 'host-local', subnet: `10.244.${at}.0/24`, ...more },
      });
    await a.host.write(conf, textOf(1), '600');
    await b.host.write(conf, textOf(0));
    expect([await a.add(conf, 'web'), await b.add(conf, 'db')]).toEqual([
      '10.244.1.2',
      '10.244.0.2',
    ]);
    // What libcni remembers of that ADD.
    const cniArgs = [
      ['K8S_POD_NAMESPACE', 'shop'],
      ['K8S_POD_NAME', 'web-0'],
    ];
    await a.host.write('/var/lib/cni/results/old-web-eth0', JSON.stringify({ cniArgs }));
    await beginMigration(a, b, 'default=10.244.0.0/16,sticky=10m');

    await b.host.write(conf, textOf(0, { dataDir: '/var/lib/elsewhere' }));
    expect(await refused(b, scripts.hostLocal)).toMatch(
      /10\.244\.0\.2: .*elsewhere\/old does not exist/,
    );
    expect(await must(b, scripts.review)).toContain('Resolve the problem marked REFUSE');
    await b.host.write(conf, textOf(0));

    expect(await must(a, scripts.review)).toContain('adopt   10.244.1.2  shop/web-0 old/web:eth0');
    await must(a, scripts.hostLocal);
    expect((await a.host.must('stat', ['-c', '%a', conf])).stdout).toBe('600\n');
    await a.remove(conf, 'web');
    const fresh = await a.add(conf, 'fresh');
    expect(fresh).toMatch(/^10\.244\.1\.(?![12]$)/);
    expect(await a.add(conf, 'web-again', 'web-0')).toBe('10.244.1.2');
    expect(await refused(a, scripts.end)).toContain('m2');

    await must(b, scripts.hostLocal);
    await must(a, scripts.end);
    await must(a, scripts.hostLocal);
    expect(await a.migration()).toMatchObject({ state: 'ended' });

    await must(a, scripts.begin);
    await must(a, scripts.undoHostLocal);
    expect(readFileSync(a.host.outside(conf), 'utf8')).toBe(textOf(1));
    const leases = (await a.host.must('ls', ['/var/lib/cni/networks/old'])).stdout.match(
      /^10\..*/gm,
    );
    expect(leases?.sort()).toEqual(['10.244.1.2', fresh].sort());
  });

  it.concurrent(
    'imports from whereabouts on a single machine, and keeps a sticky address',
    slow,
    async () => {
      const [conf, range] = ['/etc/cni/net.d/lan.conflist', '10.244.0.0/24'];
      const { machines, ipPools } = await createOldCluster(cleanup, 1);
      const [a] = machines as [Machine];
      const ipam = { type: 'whereabouts', range };
      await a.host.write(conf, networkText('lan', { type: 'macvlan', master: 'eth0', ipam }));
      const old = [await a.add(conf, 'web'), await a.add(conf, 'db', 'db-0')];
      await a.node.init(`default=${range},sticky=10m`);
      await a.node.start().untilReady();
      kubectl(a, ipPools(range));
      expect(await must(a, scripts.whereabouts)).toContain(
        'The migration of pool default has ended',
      );
      await a.remove(conf, 'db');
      expect([...old, undefined]).not.toContain(await a.add(conf, 'other'));
      expect(await a.add(conf, 'db-again', 'db-0')).toBe(old[1]);
    },
  );

  it.concurrent(
    'imports from a NetworkAttachmentDefinition, and fences a pod that the IPPools lack',
    slow,
    async () => {
      const [conf, range] = ['/etc/cni/net.d/lan.conflist', '10.244.0.0/24'];
      const { machines } = await createOldCluster(cleanup, 1);
      const [a] = machines as [Machine];
      const plugin = { type: 'macvlan', master: 'eth0', ipam: { type: 'whereabouts', range } };
      const config = networkText('lan', plugin);
      const object = {
        kind: 'NetworkAttachmentDefinition',
        metadata: { name: 'lan', resourceVersion: '7' },
        spec: { config },
      };
      await a.host.write(conf, JSON.stringify(object));
      await a.host.write('/run/in-cluster.json', config);
      const old = [await a.add('/run/in-cluster.json', 'web')];
      await a.node.init(`default=${range},gateway=none`);
      await a.node.start().untilReady();
      kubectl(a, '{"items":[]}');
      const first = await must(a, `${scripts.whereabouts.trim()} --partly`);
      expect(first).toMatch(/fence +10\.244\.0\.1[\s\S]*Not finished[\s\S]*kubectl/);
      await refused(a, scripts.end);
      expect(await must(a, `cat ${conf}`)).not.toContain('resourceVersion');
      await must(a, `${scripts.whereabouts.trim()} --undo`);
      expect(JSON.parse(await must(a, `cat ${conf}`))).toEqual({
        ...object,
        metadata: { name: 'lan' },
      });
      await must(a, `${scripts.whereabouts.trim()} --partly`);
      old.push(await a.add('/run/in-cluster.json', 'late'));
      await must(a, scripts.whereabouts);
      await must(a, scripts.end);
      expect(await a.migration()).toMatchObject({ state: 'ended', members: [{ held: old }] });
    },
  );

  it.concurrent('advises excluding the gateway that an old bridge keeps', slow, async () => {
    const conf = '/etc/cni/net.d/old.conflist';
    const { machines } = await createOldCluster(cleanup, 2);
    const [a, b] = machines as [Machine, Machine];
    for (const [at, machine] of machines.entries()) {
      const ipam = { type: 'host-local', subnet: `10.244.${at}.0/24` };
      await machine.host.write(conf, networkText('old', { type: 'bridge', isGateway: true, ipam }));
      await machine.add(conf, `web${at}`);
    }
    await beginMigration(a, b, 'default=10.244.0.0/16');
    for (const machine of machines) await must(machine, scripts.hostLocal);
    await must(a, scripts.end);
    await until('the end arrives', async () => (await b.migration())?.state === 'ended');
    for (const machine of machines)
      expect(await must(machine, 'hedgerow migration status')).toMatch(
        /m2 +its host has 10\.244\.1\.1\n.*exclude\+=ADDRESS/,
      );

    await must(b, 'hedgerow migration release 10.244.1.1');
    const advice = 'hedgerow pool set default exclude+=10.244.1.1';
    const status = () => must(b, 'hedgerow status');
    await until('status advises it', async () => (await status()).includes(advice));
    expect(await status()).not.toMatch(/migration begin|no routes/);
    await must(a, advice);
    await until('the warning ends', async () => !(await status()).includes('cni0'));
  });

  it.concurrent('holds addresses that host-local allocates after the import', slow, async () => {
    const conf = '/etc/cni/net.d/old.conflist';
    const { machines } = await createOldCluster(cleanup, 2);
    const [a, b] = machines as [Machine, Machine];
    const textOf = (at: number): string =>
      networkText('old', {
        type: 'ptp',
        ipam: { type: 'host-local', subnet: `10.244.${at}.0/24` },
      });
    const importCopy = 'hedgerow import host-local --conf /run/copy.conflist --yes';
    for (const [at, { host }] of machines.entries())
      for (const path of [conf, '/run/copy.conflist']) await host.write(path, textOf(at));
    await beginMigration(a, b, 'default=10.244.0.0/16');
    for (const machine of machines)
      expect(await must(machine, importCopy)).toContain('Runtimes do not read /run/copy.conflist');

    const first = await b.add(conf, 'first');
    await until('the operator hears of it', async () => {
      return (await a.migration())?.members[1]?.stage === 'importing';
    });
    expect(await must(a, 'hedgerow status')).toContain(`old containers hold ${first}`);
    expect(await refused(a, scripts.end)).toContain('m2 (import not finished)');
    await must(b, importCopy);

    // The operator's own node scans its containers before it ends the migration.
    const own = await a.add(conf, 'own');
    expect(await refused(a, scripts.end)).toContain('may still run on m1');
    expect(await must(a, scripts.hostLocal)).not.toContain('Runtimes do not read');
    const backup = `hedgerow import host-local --conf ${conf}.before-hedgerow --yes`;
    expect(await a.type(backup)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining(`Use --conf ${conf}.`),
    });
    expect(readFileSync(a.host.outside(`${conf}.before-hedgerow`), 'utf8')).toBe(textOf(0));

    // This is too late to prevent the end, unless a scan happens to come first.
    const last = await b.add(conf, 'last');
    await must(a, 'hedgerow migration end default --abandon');
    const held = async () => (await a.migration())?.members.flatMap((each) => each.held) ?? [];
    await until('the last one is held', async () => (await held()).includes(last ?? ''));
    expect(await held()).toEqual(expect.arrayContaining([own, first, last]));
  });

  it.concurrent('imports from whereabouts, and can be undone at each stage', slow, async () => {
    const [conf, range] = ['/etc/cni/net.d/lan.conflist', '10.244.0.0/24'];
    const { machines, ipPools } = await createOldCluster(cleanup, 2);
    const [a, b] = machines as [Machine, Machine];
    const text = networkText('lan', {
      type: 'macvlan',
      master: 'eth0',
      ipam: { type: 'whereabouts', range },
    });
    for (const { host } of machines) await host.write(conf, text);
    const old = [await a.add(conf, 'a1'), await b.add(conf, 'b1'), await a.add(conf, 'a2')];
    await beginMigration(a, b, `default=${range},gateway=none`);

    kubectl(a, '{"items":[]}');
    expect(await refused(a, scripts.whereabouts)).toMatch(/10\.244\.0\.3: .*has no IPPool/);
    const without = `hedgerow import whereabouts --conf ${conf} --yes`;
    expect(await refused(a, without)).toContain('--ippools was not given');

    kubectl(a, ipPools(range));
    await must(a, scripts.whereabouts);
    await must(a, scripts.undoWhereabouts);
    expect(readFileSync(a.host.outside(conf), 'utf8')).toBe(text);
    await must(a, scripts.whereabouts);
    expect(await a.add(conf, 'early')).toBeUndefined();

    old.push(await b.add(conf, 'late'));
    kubectl(b, ipPools(range));
    await must(b, scripts.whereabouts);
    await must(a, scripts.end);
    const fresh = await a.add(conf, 'fresh');
    expect([...old, undefined]).not.toContain(fresh);

    await must(a, scripts.begin);
    const forced = `${scripts.undoWhereabouts.trim()} --force`;
    expect(await refused(a, forced)).toContain(`have ${fresh}, which the IPPools do not list`);
    await a.remove(conf, 'fresh');
    await must(a, forced);
    expect(await a.add(conf, 'back')).toBe('10.244.0.5');
  });
});

const dockerNeeds = [
  ...oldClusterNeeds,
  'dockerd',
  'crun',
  'iptables',
  'tar',
  'systemd-socket-activate',
];

describe.skipIf(requires({ root: true, netns: true, binaries: dockerNeeds }))('Docker', () => {
  it('migrates a network with a gateway and an auxiliary address', slow, async () => {
    const [host] = (await createDockerHosts(cleanup, 1, [])) as [DockerHost];
    const type = (script: string) =>
      host.type(`export HEDGEROW_STATE=${host.node.place.stateDir}\n${script}`);
    // The driver must not be what releases the imported address.
    await host.driver.kill();
    host.startDriver('--look-every', '1h');
    const addresses =
      '--subnet 10.244.0.0/16 --gateway 10.244.0.3 --aux-address printer=10.244.0.4';
    await type(`docker network create -d macvlan -o parent=eth0 ${addresses} old`);
    await type('docker run -d --network old --ip 10.244.0.9 --name web busybox sleep 100000');

    // Without the state directory, import finds no authority key.
    await expect(host.type(scripts.docker)).rejects.toThrow(
      'hedgerow pool set default exclude+=10.244.0.3 exclude+=10.244.0.4',
    );
    await type(scripts.docker);
    expect(await allocatedOn(host)).toEqual(await dockerAddresses(host, 'old'));
    await expect(type(scripts.end)).rejects.toThrow('d1');
    await expect(claim(host, 'early', { address: '10.244.0.2' })).rejects.toThrow(/fence/);

    await type(scripts.undoDocker);
    expect(await allocatedOn(host)).toEqual([]);
    await type(scripts.docker);
    expect(await allocatedOn(host)).toEqual(['10.244.0.9']);

    await type('docker rm -f web');
    await type(scripts.dockerAgain);
    expect(await allocatedOn(host)).toEqual([]);
    await type(scripts.end);
    await type('docker network create --ipam-driver hedgerow --subnet 10.244.0.0/16 pods');
    await type('docker run -d --network pods --ip 10.244.0.9 --name web busybox sleep 100000');
    for (const name of ['one', 'two']) await start(host, name);
    expect(await dockerAddresses(host)).toHaveLength(3);
    for (const address of ['10.244.0.3', '10.244.0.4'])
      await expect(claim(host, 'late', { address })).rejects.toThrow(/exclude/);
  });
});
