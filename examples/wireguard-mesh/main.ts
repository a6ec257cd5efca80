// A WireGuard mesh: each host gets a /24 and a /64, and learns the keys of the others. README.md says how to start it.
import { execFileSync, execSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { must, openRanges } from 'hedgerow';

const { SECRET: secret, HOSTS, POOL = '10.244.0.0/16', PORT = '51820' } = process.env;
const { SET_POOL, REMOVE } = process.env;
process.umask(0o077);
if (!existsSync('private.key')) writeFileSync('private.key', execSync('wg genkey'));
const privateKey = readFileSync('private.key', 'utf8').trim();
const key = execSync('wg pubkey', { input: privateKey, encoding: 'utf8' }).trim();
if (!existsSync('/sys/class/net/wg0'))
  execSync('ip link add wg0 type wireguard || wireguard-go wg0');
execSync('ip link set wg0 up');

const pools = [`mesh=${POOL},block=24`, 'mesh6=fd00:244::/48,block=64'];
const value = { key, port: Number(PORT) };
const options = { name: hostname(), stateDir: 'state', secret, replicas: HOSTS?.split(',') };
const ranges = must(await openRanges<typeof value>({ ...options, pools, value }));
if (SET_POOL) must(await ranges.setPool(SET_POOL));
if (REMOVE) must(await ranges.remove(REMOVE, { now: true }));

/** Gives WireGuard the key, the endpoint and the ranges of every other host, and drops all other keys. */
function configurePeers(): void {
  const lines = ['[Interface]', `PrivateKey = ${privateKey}`, `ListenPort = ${PORT}`];
  const all = must(ranges.list());
  for (const { id, addresses, value } of new Map(all.map(({ peer }) => [peer.id, peer])).values()) {
    const address = addresses.find((each) => !each.includes(':'));
    if (id === ranges.id || value === undefined || address === undefined) continue;
    lines.push('[Peer]', `PublicKey = ${value.key}`, `Endpoint = ${address}:${value.port}`);
    for (const { cidr, peer } of all) if (peer.id === id) lines.push(`AllowedIPs = ${cidr}`);
  }
  writeFileSync('wg0.conf', `${lines.join('\n')}\n`);
  execSync('wg syncconf wg0 wg0.conf');
}

// watch() does not report the ranges that ended while this program was stopped.
const [own, all] = [must(ranges.own()), must(ranges.list())];
const listOf = (command: string): string => execSync(command, { encoding: 'utf8' });
const addresses = listOf('ip -oneline address show dev wg0 scope global');
for (const [address] of addresses.matchAll(/(?<=inet6? )[^/]+/g))
  if (!own.some(({ gateway }) => gateway === address))
    spawnSync('ip', ['address', 'flush', 'dev', 'wg0', 'to', address]);
for (const family of ['-4', '-6'])
  for (const [cidr] of listOf(`ip ${family} route show dev wg0 proto boot`).matchAll(/^\S+/gm))
    if (!all.some((each) => each.cidr === cidr && each.peer.id !== ranges.id))
      spawnSync('ip', ['route', 'del', cidr, 'dev', 'wg0']);

for await (const { type, range } of must(ranges.watch())) {
  const { cidr, gateway, peer } = range;
  console.log(type, cidr, peer.name);
  configurePeers();
  const [kind, target] = peer.id === ranges.id ? ['address', String(gateway)] : ['route', cidr];
  if (type === 'removed') spawnSync('ip', [kind, 'del', target, 'dev', 'wg0']);
  else execFileSync('ip', [kind, 'replace', target, 'dev', 'wg0']);
}
