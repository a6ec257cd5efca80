// WireGuard gateways on the installed libraries share a pool with containers, and keep their peers' addresses through a power loss on each node.
// A power loss is SIGKILL, an empty run directory and a new boot id. Only the simulator also loses unflushed writes.
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { packLibraries } from '../../scripts/package/formats/npmPackages.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addressOf, callCni } from '../support/cni.ts';
import { freePort } from '../support/freePort.ts';
import { requires } from '../support/requires.ts';
import { createHome, hedgerowIpam, networkConfig } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { commandTimeoutMs, installInProject } from './user.ts';

const cleanup = createCleanup();
afterAll(() => cleanup.run());

const driver = `
import { existsSync } from 'node:fs';
import { createAgent, initCluster, joinCluster, must } from '@hedgerow/node-agent';
const [home, listen, token] = process.argv.slice(2);
const stateDir = home + '/state';
const pools = ['vpn=10.8.0.0/20,routes=none', 'vpn6=fd00:8::/112,routes=none'];
if (!existsSync(stateDir))
  must(token ? await joinCluster({ stateDir, token }) : initCluster({ stateDir, cluster: 'vpn', pools }));
const agent = must(await createAgent({ stateDir, runDir: home + '/run', listen: [listen] }));
async function addPeer(name) {
  const [four, six] = must(await agent.allocateDurable({ name, pools: ['vpn', 'vpn6'], waitMs: 60_000 }));
  return 'AllowedIPs = ' + four.address + '/32, ' + six.address + '/128';
}
await agent.untilReady();
process.on('message', async (keys) => {
  for (const key of keys) process.send({ key, section: await addPeer(key) });
});
process.send({ token: agent.createToken().value });
`;

/** Who has each address that is in use: a key or a container. */
const holders = new Map<string, string>();
const sections = new Map<string, string>();
const problems: string[] = [];

function hold(address: string, holder: string): void {
  if ((holders.get(address) ?? holder) !== holder) problems.push(`${address} was allocated twice`);
  holders.set(address, holder);
}

async function createGateway(project: string, name: string) {
  const home = join(project, name);
  const listen = `/ip4/127.0.0.1/tcp/${await freePort()}`;
  const bind = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';
  const unshare = ['--mount', 'sh', '-c', bind, `${home}.boot`];
  const keys = Array.from({ length: 500 }, () => randomBytes(32).toString('base64'));
  const counts = { answers: 0, containers: 0 };
  let child: ChildProcess | undefined;
  let runtime: Promise<void> | undefined;

  /** Starts and ends containers from before the agent is up until the power fails. */
  async function runContainers(): Promise<void> {
    const config = networkConfig(`${home}/run`, { pool: 'vpn', waitMs: 500 });
    const call = { plugin: hedgerowIpam, config, prefix: ['unshare', ...unshare] };
    const running: { containerId: string; address: string }[] = [];
    while (child !== undefined) {
      const containerId = randomUUID();
      const added = await callCni({ ...call, verb: 'ADD', containerId });
      if (!added.ok) continue;
      counts.containers++;
      hold(addressOf(added), containerId);
      running.push({ containerId, address: addressOf(added) });
      for (const ended of running.splice(0, running.length - 20)) {
        holders.delete(ended.address);
        await callCni({ ...call, verb: 'DEL', containerId: ended.containerId });
      }
    }
    for (const { address } of running) holders.delete(address);
  }

  async function powerOff(): Promise<void> {
    const exited = child?.kill('SIGKILL') && once(child, 'exit');
    child = undefined;
    await Promise.all([exited, runtime]);
    rmSync(`${home}/run`, { recursive: true, force: true });
  }

  /** Asks for all keys after each boot, in the reverse order each time. Resolves to a join token. */
  async function boot(...token: readonly string[]): Promise<string> {
    writeFileSync(`${home}.boot`, `${randomUUID()}\n`);
    Object.assign(counts, { answers: 0, containers: 0 });
    child = spawn('unshare', [...unshare, process.execPath, 'driver.mjs', home, listen, ...token], {
      cwd: project,
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    runtime = runContainers();
    const [ready] = await once(child, 'message', { signal: AbortSignal.timeout(120_000) });
    child.on('message', ({ key, section }: { key: string; section: string }) => {
      counts.answers++;
      if ((sections.get(key) ?? section) !== section) problems.push(`${key} lost its addresses`);
      sections.set(key, section);
      for (const cidr of section.split('AllowedIPs = ')[1]?.split(', ') ?? [])
        hold(cidr.split('/')[0] ?? '', key);
    });
    child.send(keys.reverse());
    return ready.token;
  }

  cleanup.add(name, powerOff);
  const served = (peers: number) =>
    until(
      `${name} has served ${peers} peers`,
      () => counts.answers >= peers && counts.containers >= 60,
      300_000,
    );
  return { boot, powerOff, served };
}

test.skipIf(requires({ root: true, netns: true }))(
  '1,000 WireGuard peers keep their durable addresses through power losses of both gateways',
  async () => {
    const home = createHome(cleanup);
    const project = join(home, 'project');
    await installInProject(project, await packLibraries(home));
    writeFileSync(join(project, 'driver.mjs'), driver);
    const east = await createGateway(project, 'east');
    const west = await createGateway(project, 'west');
    await west.boot(await east.boot());
    // The first round interrupts allocations, and the second has all peers.
    for (const peers of [150, 500]) {
      for (const gateway of [west, east]) {
        await gateway.served(peers);
        await gateway.powerOff();
        await gateway.boot();
      }
    }
    for (const gateway of [east, west]) await gateway.served(500);
    for (const gateway of [east, west]) await gateway.powerOff();
    expect(problems).toEqual([]);
    expect([sections.size, holders.size]).toEqual([1_000, 2_000]);
  },
  commandTimeoutMs,
);
