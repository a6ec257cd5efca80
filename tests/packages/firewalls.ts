// Host firewalls with their distribution's defaults, in which only the given ports are opened.

/** The scripts that operate a firewall. */
interface Firewall {
  /** Each port is written as in `4710/tcp`. */
  start(ports: readonly string[]): string;
  readonly reload: string;
  /** The reload also deletes the chains of other programs, such as Docker. */
  readonly flushes?: boolean;
}

/** These rules have the shape of Red Hat's `iptables-services`: the policies accept, and the last rules reject. */
function rejectingRules(icmp: string, ports: readonly string[]): string {
  return [
    '*filter',
    ':INPUT ACCEPT',
    ':FORWARD ACCEPT',
    '-A INPUT -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT',
    `-A INPUT -p ${icmp} -j ACCEPT`,
    '-A INPUT -i lo -j ACCEPT',
    ...ports.map((port) => port.replace(/(\d+)\/(\w+)/, '-A INPUT -p $2 --dport $1 -j ACCEPT')),
    '-A INPUT -j REJECT',
    '-A FORWARD -j REJECT',
    'COMMIT',
  ].join('\n');
}

const restoreRules = 'iptables-restore /etc/rules.v4; ip6tables-restore /etc/rules.v6';

export type FirewallName = 'none' | 'ufw' | 'firewalld' | 'final-reject';

/** Packages on a bare host are not configured, so the first lines for ufw and firewalld do what their installation would. */
export const firewalls: Record<FirewallName, Firewall> = {
  none: {
    start: () => ':',
    // Debian's nftables.service begins each reload with this command, even if it has no rules to load.
    reload: 'nft flush ruleset',
    flushes: true,
  },
  ufw: {
    start: (ports) => `cp /usr/share/ufw/{ufw.conf,iptables/*.rules} /etc/ufw
      ${ports.map((port) => `ufw allow ${port}`).join('\n')}
      ufw --force enable`,
    reload: 'ufw reload',
  },
  firewalld: {
    start: (ports) => `systemd-sysusers; systemctl start dbus
      cp /usr/share/polkit-1/actions/org.fedoraproject.FirewallD1.{server.policy.choice,policy}
      firewall-offline-cmd ${ports.map((port) => `--add-port=${port}`).join(' ')}
      systemctl start firewalld
      timeout 200 sh -c 'until firewall-cmd --state; do sleep 2; done'`,
    reload: 'firewall-cmd --reload',
  },
  'final-reject': {
    start: (ports) => `echo '${rejectingRules('icmp', ports)}' >/etc/rules.v4
      echo '${rejectingRules('ipv6-icmp', ports)}' >/etc/rules.v6
      ${restoreRules}`,
    reload: restoreRules,
    flushes: true,
  },
};
