// Runs examples/wireguard-mesh with the packed library and its default timers. On a kernel without WireGuard, it starts wireguard-go.
// The tests share the hosts, in order. After each, every host pings every range of the others.

import { randomBytes } from 'node:crypto';
import { cpSync, globSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '@hedgerow/node-agent';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { canPing, createLan, type Lan } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun } from '../support/run.ts';
import { shellIn } from '../support/subnets.ts';
import { until } from '../support/until.ts';
import {
  addPlace,
  cidrs,
  installExample,
  type Place,
  type Program,
  startExample,
} from './installedExample.ts';

interface Peer extends Place {
  program: Program;
}

const cleanup = createCleanup();
/** The pool has room for four ranges. */
const settings = {
  SECRET: randomBytes(32).toString('hex'),
  HOSTS: '192.0.2.1:4710,192.0.2.2:4710,192.0.2.3:4710',
  POOL: '10.244.0.0/22',
};
const peers: Peer[] = [];
let project = '';
let lan: Lan;

/** wireguard-go ends with its device. */
const deleteDevice = async ({ host }: Place) =>
  void (await shellIn(host, '[ ! -e /sys/class/net/wg0 ] || ip link delete wg0'));

async function add(number: number): Promise<Peer> {
  const { name, host, folder } = await addPlace(lan, project, number);
  // All hosts give their device the same name, so each needs its own folder for wireguard-go's socket.
  const sockets = join(folder, 'sockets');
  for (const path of [sockets, '/run/wireguard']) mkdirSync(path, { recursive: true });
  const mount = ['sh', '-ec', 'mount --bind "$0" /run/wireguard; exec "$@"', sockets];
  const place = { name, folder, host: { ...host, enter: [...host.enter, ...mount] } };
  cleanup.add(`the device of ${name}`, () => deleteDevice(place));
  const peer = { ...place, program: startExample(cleanup, place, settings) };
  peers.push(peer);
  return peer;
}

/** Ends the program and the device, and deletes the state and the key. */
async function destroy(peer: Peer): Promise<void> {
  await peer.program.kill();
  await deleteDevice(peer);
  for (const path of globSync(join(peer.folder, '{state,private.key,wg0.conf}')))
    rmSync(path, { recursive: true });
}

/** Starts the example anew, and returns the host's ranges. */
async function restart(peer: Peer, variables = {}): Promise<readonly string[]> {
  await peer.program.kill();
  peer.program = startExample(cleanup, peer, { ...settings, ...variables });
  return own(peer);
}

const own = async ({ program }: Peer) => cidrs(await program.call('own')).sort();

/** The sorted lines that `wg show` prints for this field. */
async function wg({ host }: Peer, field: string): Promise<readonly string[]> {
  const { stdout } = await mustRun('env', [...host.enter, 'wg', 'show', 'wg0', field]);
  return stdout.trim().split('\n').sort();
}

const keyOf = async (peer: Peer) => String((await wg(peer, 'public-key'))[0]);

const oneOfEachFamily = [
  expect.stringMatching(/^10\.244\.\d\.0\/24$/),
  expect.stringMatching(/^fd00:244:.*:\/64$/),
];
const needs = { root: true, netns: true, binaries: ['ping', 'wg', 'wireguard-go'] } as const;

describe.skipIf(requires(needs))('a WireGuard mesh', () => {
  let h1: Peer;
  let h2: Peer;
  let h3: Peer;
  beforeAll(async () => {
    project = await installExample(cleanup, 'wireguard-mesh');
    lan = await createLan(cleanup);
    [h1, h2, h3] = [await add(1), await add(2), await add(3)];
  });
  afterAll(() => cleanup.run());

  afterEach(async () => {
    const all = (await Promise.all(peers.map(own))).flat();
    expect(new Set(all).size).toBe(all.length);
    for (const peer of peers) {
      const others = peers.filter((other) => other !== peer);
      await until(`${peer.name} has exactly the keys of the others`, async () => {
        expect(await wg(peer, 'peers')).toEqual((await Promise.all(others.map(keyOf))).sort());
        return true;
      });
    }
    for (const to of peers)
      for (const { gateway = '' } of must(await to.program.call('own')))
        for (const from of peers.filter((other) => other !== to))
          await until(`${from.name} reaches ${gateway}`, () => canPing(from.host, gateway));
  });

  it('gives each host a /24 and a /64', async () => {
    for (const peer of peers) expect(await own(peer)).toEqual(oneOfEachFamily);
  });

  it('follows a changed key and port', async () => {
    const [ranges, key] = [await own(h2), await keyOf(h2)];
    rmSync(join(h2.folder, 'private.key'));
    expect(await restart(h2, { PORT: '51821' })).toEqual(ranges);
    await until('the device has a new key', async () => (await keyOf(h2)) !== key);
  });

  it('deletes the routes and addresses of ranges that ended while it was stopped', async () => {
    const add = (kind: string, cidr: string) => `ip ${kind} add ${cidr} dev wg0`;
    const stale = [
      add('route', '10.244.99.0/24'),
      add('route', 'fd00:99::/64'),
      add('address', 'fd00:99:1::1/128'),
    ];
    await own(h3);
    await shellIn(h3.host, stale.join(' && '));
    await restart(h3);
    await shellIn(h3.host, "! { ip route; ip -6 route; } | grep -E '10.244.99|fd00:99'");
  });

  it('takes in the replacement of a destroyed host', async () => {
    await destroy(h1);
    await restart(h2, { REMOVE: h1.name });
    expect(await restart(h1)).toEqual(oneOfEachFamily);
  });

  it('keeps the later ranges of a host that is restored from a backup with an earlier key', async () => {
    const files = ['state', 'private.key'];
    const backup = join(project, 'backup');
    const key = await keyOf(h3);
    await h3.program.kill();
    for (const file of files)
      cpSync(join(h3.folder, file), join(backup, file), { recursive: true });
    rmSync(join(h3.folder, 'private.key'));
    await restart(h3);
    const later = must(await h3.program.call('requestRange'));
    for (const { gateway = '' } of later)
      await until(`h1 reaches ${gateway}`, () => canPing(h1.host, gateway));
    const ranges = await own(h3);

    await destroy(h3);
    cpSync(backup, h3.folder, { recursive: true });
    expect(await restart(h3)).toEqual(ranges);
    await until('the device has the earlier key', async () => (await keyOf(h3)) === key);
  });

  it('grows a full pool for a host that is not listed', async () => {
    expect(await h1.program.call('requestRange')).toMatchObject({ error: { code: 'no-space' } });
    await restart(h2, { SET_POOL: 'mesh=10.244.0.0/21' });
    expect(await own(await add(4))).toEqual([
      expect.stringMatching(/^10\.244\.[4-7]\.0\/24$/),
      oneOfEachFamily[1],
    ]);
  });
});
