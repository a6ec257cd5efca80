// A container network for hosts on one link: each host gets a /24, and a route to those of the others.
// A host that ran flannel keeps its subnet, and its containers keep running. README.md says how to start it.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, globSync, rmSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { type AddressRange, must, openRanges } from 'hedgerow';

const { JOIN: join, POOL = '10.244.0.0/16', OLD_SUBNETS, CNI_DIR = '/etc/cni/net.d' } = process.env;
const { FLANNEL_ENV = '/run/flannel/subnet.env' } = process.env;
// A reboot empties /run, so keep a copy.
if (existsSync(FLANNEL_ENV)) copyFileSync(FLANNEL_ENV, 'subnet.env');
if (existsSync('subnet.env')) process.loadEnvFile('subnet.env');
const { FLANNEL_SUBNET, FLANNEL_MTU = '1500' } = process.env;
const kept = FLANNEL_SUBNET?.replace(/\.1\/24$/, '.0/24'); // flannel writes the gateway's address

/** Covers the /24s with at most 32 spans, which is the most that a pool's `static` list holds. */
function spansOf(subnets: readonly string[]): string[] {
  const sorted = subnets.toSorted(new Intl.Collator('en', { numeric: true }).compare);
  const perSpan = Math.ceil(sorted.length / 32);
  const spans: string[] = [];
  while (sorted.length > 0) {
    const group = sorted.splice(0, perSpan);
    spans.push(`${group[0]?.replace('/24', '')}-${group.at(-1)?.replace(/0\/24$/, '255')}`);
  }
  return spans;
}

// No host gets a static subnet unless it asks for it, so those that still run flannel are safe.
const reserved = OLD_SUBNETS ? spansOf(OLD_SUBNETS.split(',')) : undefined;
const pools = [{ name: 'pods', prefix: POOL, blockLength: 24, static: reserved }];
const create = process.argv.includes('--create');
const options = { stateDir: 'state', pools, create, join, ranges: kept ? [kept] : undefined };
const ranges = must(await openRanges(options));
if (create || process.argv.includes('--invite')) {
  rmSync('invitation', { force: true }); // Only a new file gets the mode.
  writeFileSync('invitation', must(await ranges.invite()), { mode: 0o600 });
}

/** Tells this program's routes from all others, such as those that flannel left. */
const mark = ['proto', '244'];

function networkOf(range: AddressRange): { name: string; bridge: string; file: string } {
  const label = `pods${range.toIpNum().getFirst().getValue().toString(16)}`;
  // host-local records the addresses in use under the network's name, so flannel's must stay.
  const [name, bridge] = range.cidr === kept ? ['cbr0', 'cni0'] : [label, label];
  return { name, bridge, file: `${CNI_DIR}/${name}.conf` };
}

/** Tries the peer's addresses in turn. The kernel refuses one that is on no link of this host. */
function addRoute({ cidr, peer }: AddressRange): void {
  const local = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  for (const via of peer.addresses) {
    if (via.includes(':') || local.some(({ address }) => address === via)) continue;
    if (spawnSync('ip', ['route', 'replace', cidr, 'via', via, ...mark]).status === 0) return;
  }
  spawnSync('ip', ['route', 'del', cidr, ...mark]);
  console.error(`Cannot route ${cidr}: ${peer.name} has no address on a link of this host.`);
}

// watch() does not report the ranges that ended while this program was stopped.
const current = must(ranges.list());
const routes = execFileSync('ip', ['route', 'show', ...mark], { encoding: 'utf8' });
for (const cidr of routes.match(/^\S+/gm) ?? [])
  if (!current.some((each) => each.cidr === cidr && each.peer.id !== ranges.id))
    spawnSync('ip', ['route', 'del', cidr, ...mark]);
const ownFiles = must(ranges.own()).map((range) => networkOf(range).file);
for (const file of globSync('pods[0-9a-f]*.conf', { cwd: CNI_DIR }))
  if (!ownFiles.includes(`${CNI_DIR}/${file}`)) rmSync(`${CNI_DIR}/${file}`);

for await (const { type, range } of must(ranges.watch())) {
  const { cidr, peer } = range;
  console.log(type, cidr, peer.name);
  const { name, bridge, file } = networkOf(range);
  if (type === 'removed') {
    rmSync(file, { force: true });
    spawnSync('ip', ['route', 'del', cidr, ...mark]);
  } else if (peer.id === ranges.id) {
    const ipam = { type: 'host-local', subnet: cidr, routes: [{ dst: POOL }] };
    const link = { bridge, mtu: Number(FLANNEL_MTU), isDefaultGateway: true, hairpinMode: true };
    const network = { cniVersion: '1.0.0', name, type: 'bridge', ...link, ipam };
    writeFileSync(file, JSON.stringify(network));
  } else addRoute(range);
}
