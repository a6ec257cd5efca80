// `hedgerow doctor` against real firewalls: what it predicts is compared with what a packet meets, and its advice is followed.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createCleanup } from '../support/cleanup.ts';
import { canPing, createLan, ip, type Namespace } from '../support/namespaces.ts';
import { requires } from '../support/requires.ts';
import { mustRun, run } from '../support/run.ts';
import { createHome, createNode, hedgerow, type TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

interface Finding {
  readonly check: string;
  readonly level: string;
  readonly todo?: string;
}

const nft = (rules: string, more = ''): string =>
  `nft 'table inet own { ${more} chain through { type filter hook forward priority 0; ${rules}; }; }'`;

/** As dockerd leaves it. */
const docker = `
iptables-nft -P FORWARD DROP
iptables-nft -N DOCKER-USER
iptables-nft -A FORWARD -m comment --comment "-j ACCEPT of users" -j DOCKER-USER
iptables-nft -A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
iptables-nft -A FORWARD -i docker0 ! -o docker0 -j ACCEPT
iptables-nft -A FORWARD -s 172.17.0.0/16 -j ACCEPT`;

/** The firewall, its script, and the level for the IPv4 pool and for the IPv6 pool. */
const firewalls = [
  ['legacy policy', 'iptables-legacy -P FORWARD DROP', 'problem', 'ok'],
  ['IPv6 policy', 'ip6tables-nft -P FORWARD DROP', 'ok', 'problem'],
  ['legacy IPv6 reject', 'ip6tables-legacy -A FORWARD -j REJECT', 'ok', 'problem'],
  ['Docker', docker, 'problem', 'ok'],
  ['Docker, opened', `${docker}\niptables-nft -I DOCKER-USER -s 10.0.0.0/8 -j ACCEPT`, 'ok', 'ok'],
  ['one port', `${docker}\niptables-nft -A FORWARD -p tcp --dport 80 -j ACCEPT`, 'warning', 'ok'],
  ...['ip saddr { 192.0.2.7, 192.0.2.9 } drop', 'meta mark set 7', 'ct mark 7 drop'].map(
    (rule) =>
      [
        `"${rule}" among the rules of iptables`,
        `${docker}\niptables-nft -A FORWARD -m comment --comment open -j ACCEPT\nnft 'insert rule ip filter FORWARD ${rule}'`,
        'ok',
        'ok',
      ] as const,
  ),
  [
    'nftables policy',
    nft('policy drop; ct state vmap { established : accept, invalid : drop }'),
    'problem',
    'problem',
  ],
  [
    'nftables zone',
    nft(
      'ct state established,related accept; goto zone',
      'chain zone { ip saddr { 10.224.0.0/16, 192.0.2.1 } counter accept; reject; };',
    ),
    'ok',
    'problem',
  ],
] as const;

const reset = `
nft flush ruleset
for program in iptables-legacy ip6tables-legacy; do $program -P FORWARD ACCEPT; $program -F; done`;
const binaries = ['ip', 'ping', 'sysctl', 'nft', 'iptables-nft', 'iptables-legacy'];

describe.skipIf(requires({ root: true, netns: true, binaries }))('doctor and a firewall', () => {
  const cleanup = createCleanup();
  const targets = ['10.224.2.2', 'fd00:244::2:2'];
  let host: Namespace;
  let sender: Namespace;
  let node: TestNode;
  const inHost = (...words: readonly string[]): string[] => ['netns', 'exec', host.name, ...words];
  const type = (script: string) => mustRun('ip', inHost('sh', '-ec', script));
  const untilAllPass = () =>
    Promise.all(targets.map((to) => until(`${to} answers`, () => canPing(sender, to))));

  async function findings(): Promise<readonly Finding[]> {
    const places = ['--state', node.place.stateDir, '--run', node.place.runDir];
    const { stdout } = await run('ip', inHost(hedgerow, 'doctor', '--json', ...places));
    const all: readonly Finding[] = JSON.parse(stdout).findings;
    return all.filter(({ check }) => check === 'firewall');
  }

  beforeAll(async () => {
    const lan = await createLan(cleanup);
    host = await lan.addHost('host', '192.0.2.1');
    node = await createNode(cleanup, createHome(cleanup), 'a', host.enter);
    await node.init('default=10.224.0.0/16', 'six=fd00:244::/64');
    await node.start().untilReady();
    sender = await lan.addContainer('sender');
    for (const [at, end] of [sender, await lan.addContainer('receiver')].entries()) {
      const [four, six, link] = [`10.224.${at + 1}.`, `fd00:244::${at + 1}:`, `end${at}`];
      await ip(host, ['link', 'add', link, 'type', 'veth', 'peer', 'eth0', 'netns', end.name]);
      for (const [side, device, last] of [[host, link, 1] as const, [end, 'eth0', 2] as const]) {
        await ip(side, ['address', 'add', `${four}${last}/24`, 'dev', device]);
        await ip(side, ['address', 'add', `${six}${last}/112`, 'dev', device, 'nodad']);
        await ip(side, ['link', 'set', device, 'up']);
      }
      for (const start of [four, six])
        await ip(end, ['route', 'add', 'default', 'via', `${start}1`]);
    }
    await type('sysctl -w net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1');
    await untilAllPass();
  });
  afterAll(() => cleanup.run());

  it('the check creates no firewall table', async () => {
    expect(await findings()).toMatchObject([{ level: 'ok' }]);
    const tables = 'nft list ruleset; cat /proc/net/ip*_tables_names || :';
    expect((await type(tables)).stdout).toBe('');
  });

  it.each(firewalls)(
    'doctor predicts which packets are dropped, and its advice works: %s',
    async (_, script, ...levels) => {
      await type(`${reset}\n${script}`);
      const wrong = (await findings()).filter(({ level }) => level !== 'ok');
      expect(wrong.map(({ level }) => level)).toEqual(levels.filter((level) => level !== 'ok'));
      const dropped = targets.filter((_, at) => levels[at] !== 'ok');
      for (const to of dropped) expect(await canPing(sender, to)).toBe(false);
      for (const { todo = '' } of wrong) await type(todo.replace(/^.*at each boot: /, ''));
      await untilAllPass();
      if (wrong.length > 0) expect(await findings()).toMatchObject([{ level: 'ok' }]);
    },
  );
});
