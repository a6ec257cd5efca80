/** Forwarding, firewall rules and masquerading for the pools: a script, and a unit that runs it at each boot. */

import { ok, type Result } from '@hedgerow/core';
import { familyOf } from '../../../support/addresses.ts';
import { scriptFile } from '../../config/places.ts';
import { type Host, hasService, systemctl, systemPath } from './host.ts';
import { writeOwn } from './ownFiles.ts';
import type { Step } from './runner.ts';
import { bridgeName } from './runtime.ts';

const unit = 'hedgerow-forwarding.service';
const unitText = `[Unit]
Description=Forwarding and firewall rules for Hedgerow's pools
# Docker sets the policy of FORWARD to DROP only if it finds forwarding off.
After=network-online.target docker.service nftables.service netfilter-persistent.service ufw.service firewalld.service

[Service]
Type=oneshot
ExecStart=/bin/sh ${scriptFile}
`;

const scriptHead = `# Written by "hedgerow up". With the argument "stop", it removes its firewall rules.
set -e
PATH=${systemPath}
action=\${1:-start}

# rule PROGRAM TABLE -I|-A CHAIN RULE...
rule() {
  program="$1 -w -t $2" add=$3 chain=$4
  shift 4
  set -- "$chain" -m comment --comment hedgerow "$@"
  if $program -C "$@" 2>/dev/null; then
    [ "$action" != stop ] || $program -D "$@"
  elif [ "$action" != stop ]; then
    # Only Docker needs these two chains.
    case $chain in DOCKER-USER | PREROUTING) $program -S "$chain" >/dev/null 2>&1 || return 0 ;; esac
    $program "$add" "$@"
  fi
}
`;

const ipv4Switches = `echo 1 >/proc/sys/net/ipv4/ip_forward
# Docker's bridge answers ARP for the containers of other hosts.
if [ -d /proc/sys/net/ipv4/conf/${bridgeName} ]; then
  echo 1 >/proc/sys/net/ipv4/conf/${bridgeName}/proxy_arp
  echo 0 >/proc/sys/net/ipv4/neigh/${bridgeName}/proxy_delay
fi`;

const ipv6Switches = `# With accept_ra=1, forwarding would remove the host's default route.
for device in $(ip -6 route show default proto ra | sed -n 's/.* dev \\([^ ]*\\).*/\\1/p'); do
  file=/proc/sys/net/ipv6/conf/$device/accept_ra
  [ "$(cat "$file")" != 1 ] || echo 2 >"$file"
done
echo 1 >/proc/sys/net/ipv6/conf/all/forwarding`;

/** Traffic between pools passes first. Other traffic is accepted last, so the user's rules and Docker's isolation apply to it. */
function rulesOf(pool: string, all: readonly string[]): readonly string[] {
  const rule = familyOf(pool) === 4 ? 'rule iptables' : 'rule ip6tables';
  const peers = all.filter((other) => familyOf(other) === familyOf(pool));
  return [
    ...peers.flatMap((peer) => [
      `${rule} filter -I FORWARD -s ${pool} -d ${peer} -j ACCEPT`,
      `${rule} filter -I DOCKER-USER -s ${pool} -d ${peer} -j ACCEPT`,
      // Docker 28 drops packets from untrusted interfaces, such as those of another runtime's containers.
      `${rule} raw -I PREROUTING -s ${pool} -d ${peer} -j ACCEPT`,
      ...(peer === pool ? [] : [`${rule} nat -A POSTROUTING -s ${pool} -d ${peer} -j ACCEPT`]),
    ]),
    `${rule} filter -A FORWARD -s ${pool} -j ACCEPT`,
    `${rule} filter -A FORWARD -d ${pool} -m conntrack --ctstate ESTABLISHED,RELATED,DNAT -j ACCEPT`,
    `${rule} nat -A POSTROUTING -s ${pool} ! -d ${pool} -m addrtype --dst-type UNICAST -j MASQUERADE`,
  ];
}

/** Writes the script for the routed pools, and runs it. Code: `install`. */
export const forwardingStep: Step = {
  title: 'Turn on forwarding',
  detail: `, let containers through the firewall, and masquerade their outbound traffic (${scriptFile})`,
  run: startForwarding,
};

async function startForwarding(host: Host): Promise<Result<unknown>> {
  const pools = await host.node.pools();
  if (!pools.ok) return pools;
  const prefixes = pools.value
    .filter(({ routes }) => routes !== 'none')
    .map(({ prefix }) => prefix);
  const script = [
    scriptHead,
    ...prefixes.flatMap((prefix) => rulesOf(prefix, prefixes)),
    '[ "$action" != stop ] || exit 0\n',
    ...new Set(prefixes.map((prefix) => (familyOf(prefix) === 4 ? ipv4Switches : ipv6Switches))),
    '',
  ].join('\n');
  if (host.read(scriptFile) !== script) {
    const cleared = await stopForwarding(host);
    if (!cleared.ok) return cleared;
  }
  const unitFile = `/etc/systemd/system/${unit}`;
  const links = ['multi-user.target', 'docker.service', 'nftables.service'].map((wanting) => [
    `/etc/systemd/system/${wanting}.wants/${unit}`,
    { link: unitFile },
  ]);
  const units = hasService(host) ? { [unitFile]: unitText, ...Object.fromEntries(links) } : {};
  const written = writeOwn(host, { [scriptFile]: script, ...units });
  if (!written.ok) return written;
  const loaded = await systemctl(host, 'daemon-reload');
  if (!loaded.ok) return loaded;
  return host.exec('sh', scriptFile);
}

/** Removes the rules. Forwarding stays on, because other networks may have come to depend on it. */
export async function stopForwarding(host: Host): Promise<Result<unknown>> {
  return host.exists(scriptFile) ? host.exec('sh', scriptFile, 'stop') : ok(undefined);
}
