// A host that is in use before Hedgerow arrives, and a record of what its users would notice.

import type { Cleanup } from '../support/cleanup.ts';
import type { Namespace } from '../support/namespaces.ts';
import { mustRun } from '../support/run.ts';
import { createSubnets } from '../support/subnets.ts';
import { createHome } from '../support/testNode.ts';
import { type BareHost, createBareHost, networkPackages } from './bareHost.ts';
import { firewalls } from './firewalls.ts';
import { addOutsiders, type Outsiders } from './outsiders.ts';

/** The host, with an office that uses it and a client that it has banned. */
export interface UsedHost extends BareHost, Outsiders {
  /** Repeats every observation of `expectedObservations`. */
  record(): Promise<Record<string, string>>;
}

type Observer = 'host' | 'office' | 'banned';

const [hostAddress, office, banned] = ['198.18.1.2', '198.18.2.2', '198.18.3.2'];
const secondNameServer = '198.18.2.3';

function connect(target: string, prefix = ''): string {
  return `${prefix} busybox timeout 20 wget -qO/dev/null http://${target}/hosts && echo open || echo closed`;
}

/**
 * A new network namespace stands for the next boot. nft loads a file whole or not at all. nft 1.1.7 prints the comment of
 * any iptables rule in a place where it cannot parse one, so those comments are omitted, as earlier versions do.
 */
const reloadRuleset = `nft list ruleset | sed 's/[[:space:]]comment "[^"]*" / /' >/etc/nftables.conf
  unshare --net sh -c 'nft -f /etc/nftables.conf 2>&1; nft list table inet own' | grep -om1 'Error.*\\|dport 8082 reject'`;

/** For each observation: where it is made, its script, and what that prints on the undisturbed host. */
const observations: Record<string, readonly [Observer, string, string]> = {
  'a port opened at runtime': ['office', connect(`${hostAddress}:8080`), 'open'],
  'a port that firewalld closes': ['office', connect(`${hostAddress}:8081`), 'closed'],
  'that port in the runtime zone of the VPN': ['office', connect('10.8.0.1:8081'), 'open'],
  'a port that the saved ruleset closes': ['office', connect('10.8.0.1:8082'), 'closed'],
  'a ban by a direct rule': ['banned', connect(`${hostAddress}:8080`), 'closed'],
  'a ban by a rich rule': ['banned', connect(`${hostAddress}:8083`), 'closed'],
  'that port for others': ['office', connect(`${hostAddress}:8083`), 'open'],
  'a published port on docker0': ['office', connect(`${hostAddress}:8090`), 'open'],
  'a published port on another bridge': ['office', connect(`${hostAddress}:8091`), 'open'],
  'a port published on loopback': ['office', connect(`${hostAddress}:8092`), 'closed'],
  'the office, from a container by name': [
    'host',
    connect('wiki.test', 'docker exec shop'),
    'open',
  ],
  'the office, through the VPN': ['host', connect('10.8.0.2'), 'open'],
  'a name of the first server': [
    'host',
    'getent ahostsv4 wiki.test | head -1 | cut -d" " -f1',
    office,
  ],
  'the name servers for containers': [
    'host',
    "sed -n 's/^nameserver //p' /run/systemd/resolve/resolv.conf | xargs",
    `${office} ${secondNameServer}`,
  ],
  'the ruleset, saved and loaded': ['host', reloadRuleset, 'dport 8082 reject'],
  'a native rule in ip nat': [
    'host',
    'nft list chain ip nat mesh | grep -o masquerade',
    'masquerade',
  ],
  'a stopped container': ['host', "docker inspect -f '{{.State.Status}}' stopped", 'exited'],
};

/** The record of a host on which everything works as its administrator set it up. */
export const expectedObservations: Record<string, string> = Object.fromEntries(
  Object.entries(observations).map(([name, [, , output]]) => [name, output]),
);

/**
 * What fail2ban and wg-quick would tell firewalld. A reload loses all of it. firewalld flushes iptables before its first
 * direct rule, so Docker must then restart.
 */
const runtimeRules: string = `firewall-cmd --zone=trusted --change-interface=wg0
  firewall-cmd --add-port={8080,8083}/tcp
  firewall-cmd --add-rich-rule='rule family=ipv4 source address=${banned} port port=8083 protocol=tcp reject'
  firewall-cmd --direct --add-rule ipv4 filter INPUT 0 -s ${banned} -p tcp --dport 8080 -j REJECT
  systemctl reset-failed; systemctl restart docker`;

/** As Tailscale writes in its nftables mode. iptables cannot list the rule. */
const nativeRule: string = `nft 'add chain ip nat mesh
  add rule ip nat mesh meta mark & 0xff0000 == 0x40000 masquerade'`;

const dnsmasq = 'dnsmasq -C /dev/null -R -h -z -u root --pid-file= --local=/#/';

/** Only the first name server knows the office's names. */
const startOffice = `ip address add ${secondNameServer}/24 dev eth0
  ${dnsmasq} -a ${office} --host-record=wiki.test,${office}
  ${dnsmasq} -a ${secondNameServer}
  busybox httpd -h /etc`;

const startResolved = `printf '%s\\n' [Resolve] 'DNS=${office} ${secondNameServer}' FallbackDNS= LLMNR=no MulticastDNS=no DNSSEC=no >/etc/systemd/resolved.conf
  echo 'hosts: files resolve [!UNAVAIL=return] dns' >/etc/nsswitch.conf
  ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf
  systemctl enable --now systemd-resolved`;

const serverArgs = '--restart unless-stopped --stop-signal KILL busybox httpd -f -h /etc';

const startServices = `for port in 8080 8081 8082 8083; do busybox httpd -p $port -h /etc; done
  nft 'table inet own { chain input { type filter hook input priority 0; tcp dport 8082 reject with tcp reset; }; }'
  docker network create shop
  docker run -d --name blog -p 8090:80 -p 127.0.0.1:8092:80 ${serverArgs}
  docker run -d --name shop --network shop -p 8091:80 ${serverArgs}
  docker run -d --name stopped ${serverArgs}
  docker stop stopped`;

/** End 0 of the VPN is the host, and end 1 the office. */
function startVpn(end: 0 | 1, peer: string): string {
  return `wireguard-go wg${end} >/dev/null 2>&1
    wg set wg${end} private-key wg${end}.key listen-port 51820 peer $(wg pubkey <wg${1 - end}.key) endpoint ${peer}:51820 allowed-ips 10.8.0.0/24
    ip address add 10.8.0.${end + 1}/24 dev wg${end}
    ip link set wg${end} up`;
}

/** Runs scripts with the host's programs in another network namespace, which saves booting a second host. */
function shellAt(host: BareHost, { path }: Namespace): BareHost['sh'] {
  const enter = host.enter().map((word) => (word === '--net' ? `--net=${path}` : word));
  return async (script) =>
    (await mustRun('env', [...enter, 'bash', '-ec', `cd; ${script}`])).stdout.trim();
}

/** Boots the host, with this package in /root but not installed. */
export async function createUsedHost(cleanup: Cleanup, debian: string): Promise<UsedHost> {
  const subnets = await createSubnets(cleanup);
  const lanHost = await subnets.addHost('alder');
  const others = [await subnets.addHost('office'), await subnets.addHost('banned')] as const;
  const host = await createBareHost(cleanup, {
    name: 'alder',
    on: lanHost,
    home: createHome(cleanup),
    debian,
    extraPackages: networkPackages,
    runtimes: ['containerd', 'docker'],
  });
  const shells = {
    host: host.sh,
    office: shellAt(host, others[0]),
    banned: shellAt(host, others[1]),
  };
  await host.sh('umask 077; wg genkey >wg0.key; wg genkey >wg1.key');
  await shells.office(`${startOffice}; ${startVpn(1, hostAddress)}`);
  await host.sh(
    `${firewalls.firewalld.start(['51820/udp', '4710/tcp', '4710/udp'])}; ${startResolved}`,
  );
  // Docker reloads firewalld when it first meets it.
  await host.sh('systemctl restart docker');
  await host.sh(`${startVpn(0, office)}; ${runtimeRules}; ${startServices}; ${nativeRule}`);
  return {
    ...host,
    ...(await addOutsiders(subnets, lanHost, host)),
    async record() {
      const results: Record<string, string> = {};
      for (const [name, [place, script]] of Object.entries(observations))
        results[name] = await shells[place](script).catch(String);
      return results;
    },
  };
}
