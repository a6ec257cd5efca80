// A container network for hosts on one link: each host gets a /24, and a route to those of the others.
// A host that ran flannel keeps its subnet, and its containers keep running. README.md says how to start it.
import { execFileSync, spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { must, openRanges } from 'hedgerow';

const { JOIN: join, POOL = '10.244.0.0/16', OLD_SUBNETS, CNI_DIR = '/etc/cni/net.d' } = process.env;
const { FLANNEL_ENV = '/run/flannel/subnet.env' } = process.env;
// A reboot empties /run, so keep a copy.
if (existsSync(FLANNEL_ENV)) copyFileSync(FLANNEL_ENV, 'subnet.env');
if (existsSync('subnet.env')) process.loadEnvFile('subnet.env');
const { FLANNEL_SUBNET, FLANNEL_MTU = '1500' } = process.env;
const kept = FLANNEL_SUBNET?.replace(/\.1\/24$/, '.0/24'); // flannel writes the gateway's address

// No host gets a static subnet unless it asks for it, so those that still run flannel are safe.
const reserved = OLD_SUBNETS?.split(',').map((subnet) => `static=${subnet}`) ?? [];
const pools = [[`pods=${POOL}`, 'block=24', ...reserved].join()];
const create = process.argv.includes('--create');
const options = { stateDir: 'state', pools, create, join, ranges: kept ? [kept] : undefined };
const ranges = must(await openRanges(options));
if (create) console.log(`JOIN=${must(await ranges.invite())}`);

for await (const { type, range } of must(ranges.watch())) {
  const { cidr, peer } = range;
  console.log(type, cidr, peer.name);
  const label = `pods${range.toIpNum().getFirst().getValue().toString(16)}`;
  // host-local records the addresses in use under the network's name, so flannel's must stay.
  const [name, bridge] = cidr === kept ? ['cbr0', 'cni0'] : [label, label];
  const file = `${CNI_DIR}/${name}.conf`;
  const via = peer.addresses.find((address) => !address.includes(':'));
  if (type === 'removed') {
    rmSync(file, { force: true });
    spawnSync('ip', ['route', 'del', cidr]);
  } else if (peer.id === ranges.id) {
    const ipam = { type: 'host-local', subnet: cidr, routes: [{ dst: POOL }] };
    const link = { bridge, mtu: Number(FLANNEL_MTU), isDefaultGateway: true, hairpinMode: true };
    const network = { cniVersion: '1.0.0', name, type: 'bridge', ...link, ipam };
    writeFileSync(file, JSON.stringify(network));
  } else if (via !== undefined) {
    execFileSync('ip', ['route', 'replace', cidr, 'via', via]);
  }
}
