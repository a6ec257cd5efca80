// Nomad with two clients, as docs/reference/nomad.md sets it up.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { requires } from '../support/requires.ts';
import { sample } from '../support/sample.ts';
import { simulateHours } from '../support/simulateHours.ts';
import { hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { commonBinaries, type ListedAddress } from './callerSetup.ts';
import { createNomadHosts, type NomadHost, page } from './nomadHost.ts';

const binaries = [...commonBinaries, 'micromamba', 'ptp', 'portmap', 'iptables', 'sysctl', 'ss'];
const updates = sample([1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12], 12);
const fixed = '10.244.0.50';

interface Allocation {
  readonly ID: string;
  readonly ClientStatus: string;
  readonly TaskStates: unknown;
}

interface Detail {
  readonly NetworkStatus: { readonly Address: string };
  readonly AllocatedResources: {
    readonly Shared: { readonly Ports: [{ readonly Value: number }] };
  };
}

const fetchPage = (place: string): string => `timeout 3 busybox wget -Y off -qO- http://${place}/`;
/** Unlike wget, this client always waits for the server to close the connection. */
const fetchUntilClosed = (address: string): string =>
  `bash -ec 'exec 3<>/dev/tcp/${address}/80; printf "GET / HTTP/1.0\\r\\n\\r\\n" >&3; cat <&3'`;
/** Nomad names an allocation's network namespace by its id. */
const inside = ({ container }: ListedAddress, command: string): string =>
  `ip netns exec ${container} ${command}`;

async function untilServed(from: NomadHost, command: string): Promise<void> {
  await until(`${command} succeeds`, async () => (await from.type(command)) === 'hello\n');
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('Nomad', () => {
  const cleanup = createCleanup();
  let first: NomadHost;
  let second: NomadHost;
  beforeAll(async () => {
    [first, second] = await createNomadHosts(cleanup);
  }, 900_000);
  afterAll(() => cleanup.run());

  const allHeld = async () => [...(await first.held()), ...(await second.held())];
  const oneOn = async (client: NomadHost) => (await client.held())[0] as ListedAddress;
  async function allocations(job: string, status: string): Promise<readonly Allocation[]> {
    const all = await first.get<readonly Allocation[]>(`job/${job}/allocations`);
    return all.filter(({ ClientStatus }) => ClientStatus === status);
  }

  /** Nomad and the nodes agree on who has which address, and no address occurs twice. */
  async function expectRunning(job: string, count: number): Promise<void> {
    const running = await allocations(job, 'running');
    const inNomad = await Promise.all(
      running.map(async ({ ID }) => {
        const { NetworkStatus } = await first.get<Detail>(`allocation/${ID}`);
        return { container: ID, address: NetworkStatus.Address };
      }),
    );
    expect(new Set(inNomad.map(({ address }) => address)).size).toBe(count);
    const held = (await allHeld()).map(({ container, address }) => ({ container, address }));
    expect(new Set(held)).toEqual(new Set(inNomad));
    expect(await oneOn(first)).toMatchObject({
      pod: expect.stringMatching(/^default\/.+\/.+@global$/),
    });
  }

  it('reads the version of the plugin', async () => {
    type Self = { readonly ID: string; readonly Attributes: Readonly<Record<string, string>> };
    const [node] = await first.get<readonly Self[]>('nodes');
    const { Attributes } = await first.get<Self>(`node/${node?.ID}`);
    expect(Attributes['plugins.cni.version.hedgerow-ipam']).toMatch(/^v\d+\.\d+\.\d+/);
  });

  it('gives each Nomad allocation an address, at which its task can reach itself', async () => {
    await first.writeJob('web.nomad.hcl', page.file('web.nomad.hcl'));
    const said = await first.type(page.after('list the addresses of a client by allocation id:'));
    await expectRunning('web', 4);
    const own = await oneOn(first);
    expect(said).toContain(own.address);
    for (const place of ['127.0.0.1', own.address])
      await untilServed(first, inside(own, fetchPage(place)));
  });

  it('connects containers across clients and maps ports, once the documented rules open a dropping firewall', async () => {
    const [from, to] = [await oneOn(first), await oneOn(second)];
    await second.type('iptables -P FORWARD DROP');
    await expect(first.type(inside(from, fetchPage(to.address)))).rejects.toThrow();
    expect(await second.type('hedgerow doctor || :')).toMatch(/PROBLEM +firewall/);
    await second.type(page.after('Run these commands now and at each boot:'));
    expect(await second.type('hedgerow doctor')).toMatch(/ok +firewall/);
    await untilServed(first, inside(from, fetchPage(to.address)));
    // The side that closes first lingers in TIME_WAIT, which shows the source address that the server saw.
    await first.type(inside(from, fetchUntilClosed(to.address)));
    expect(await second.type(inside(to, 'ss -tan'))).toContain(from.address);
    const { AllocatedResources } = await first.get<Detail>(`allocation/${to.container}`);
    const [{ Value: port }] = AllocatedResources.Shared.Ports;
    await untilServed(first, fetchPage(`${second.address}:${port}`));
  });

  it('restarts a client and starts allocations an hour after the agent died', async () => {
    const before = await second.held();
    await Promise.all([second.agent.kill(), second.stopNomad()]);
    simulateHours(1, second.node.place.runDir);
    await second.startNomad();
    await first.type('nomad job scale -detach web 6');
    await until('six run', async () => (await allocations('web', 'running')).length === 6);
    await second.startAgent();
    await expectRunning('web', 6);
    expect(await second.held()).toHaveLength(3);
    expect(await second.held()).toEqual(expect.arrayContaining([...before]));
    await untilServed(first, inside(await oneOn(first), fetchPage(before[0]?.address ?? '')));
  });

  it('releases all addresses of a job that stops', async () => {
    await first.type('nomad job stop -detach web');
    await until('nothing is held', async () => (await allHeld()).length === 0);
  });

  let version = 0;
  /** Runs a script with a changed task, which Nomad can only apply by replacing the allocation. */
  async function update(script: string): Promise<void> {
    const before = await allHeld();
    const job = page.file('db.nomad.hcl').replace('100000', `${100_000 + version++}`);
    await first.writeJob('db.nomad.hcl', job);
    await first.type(script);
    await expectRunning('db', 1);
    const [now] = await first.held();
    expect(now?.address).toBe(fixed);
    expect(now?.container).not.toBe(before[0]?.container);
    await until('it answers', () => second.type(`busybox ping -c 1 -W 1 ${fixed}`));
  }

  const run = page.after('Start or update the job as usual:');
  const stopFirst = page.after('On that client, while its agent runs:');

  // Whether an update meets its predecessor's address is a race inside Nomad, so here the address is certainly in use at first.
  it("starts a job in the same deployment once another container releases the job's fixed address", async () => {
    const config = networkConfig(first.node.place.runDir);
    const call = { plugin: hedgerowIpam, containerId: 'old', config, prefix: first.host.enter };
    expect(addressOf(await callCni({ ...call, verb: 'ADD', args: `IP=${fixed}` }))).toBe(fixed);
    const failed = until('it fails', async () => (await allocations('db', 'failed'))[0]);
    await Promise.all([update(run), failed.then(() => callCni({ ...call, verb: 'DEL' }))]);
  });

  it.each(updates)(
    'reuses a fixed address without a failure if the job stops first (%i)',
    async () => {
      const before = await allocations('db', 'failed');
      await update(stopFirst);
      expect(await allocations('db', 'failed')).toHaveLength(before.length);
    },
  );

  it.each(updates)('keeps a fixed address through a plain job update (%i)', async () => {
    await update(run);
    for (const { TaskStates } of await allocations('db', 'failed'))
      expect(JSON.stringify(TaskStates)).toContain(`${fixed} of pool default is in use`);
  });

  it('releases the address of an allocation whose last plugin fails', async () => {
    await first.type('nomad job stop -detach db');
    await until('nothing is held', async () => (await allHeld()).length === 0);
    const failing =
      '#!/bin/sh\n[ "$CNI_COMMAND" != ADD ] || { echo \'{"msg":"broken"}\'; exit 1; }';
    await first.host.write('/opt/cni/bin/portmap', failing, '755');
    const job = page.file('db.nomad.hcl').replace('job "db"', 'job "bad"').replace('"5s"', '"1h"');
    await first.writeJob('bad.nomad.hcl', job);
    await first.type('nomad job run -detach bad.nomad.hcl');
    const failed = await until('it fails', async () => (await allocations('bad', 'failed'))[0]);
    expect(JSON.stringify(failed.TaskStates)).toContain('broken');
    expect(await first.type('cat nomad.log')).toContain('already has');
    await until('nothing is held', async () => (await allHeld()).length === 0);
  });

  it('the tests above have run every command of the Nomad reference', () => {
    expect(page.untyped()).toEqual([]);
  });
});
