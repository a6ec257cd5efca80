// `watchKernelEvents` on a real kernel, in the sandbox of the shipped unit. Each test has a network namespace of its own.

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { CommandPrefix } from '../support/agentProcess.ts';
import { createCleanup } from '../support/cleanup.ts';
import { addNamespace } from '../support/namespaces.ts';
import { childrenOf, statOf } from '../support/processUsage.ts';
import { requires } from '../support/requires.ts';
import { shellIn } from '../support/subnets.ts';
import { createHome, hedgerowIpam } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { sandboxPrograms, unitSandbox } from './shippedSandbox.ts';

const binaries = [...sandboxPrograms, 'ip', 'nft', 'iptables', 'ping', 'sysctl', hedgerowIpam];
const source = new URL(
  '../../packages/node-agent/src/network/kernel/kernelEvents.ts',
  import.meta.url,
);
/** Prints the scope of each change. Only its input keeps it alive, and any input stops the watch. */
const watcher = `const { watchKernelEvents } = await import('${source}');
  const watch = watchKernelEvents((scope = 'any') => console.log(scope));
  process.stdin.on('data', () => watch.stop());`;

const mac = '02:00:00:00:00:01';
/** Each command runs with `add` before the watch begins, and then with `delete`. */
const deletable = [
  'ip link add other type bridge',
  'ip address add 10.1.0.1/32 dev tunnel',
  'ip address add fd00::1/128 dev tunnel nodad',
  'ip route add 10.2.0.0/24 dev tunnel',
  'ip route add blackhole fd00:2::/64 table 4710',
  'ip rule add to 10.2.0.0/16 table 4710',
  'ip -6 rule add to fd00:2::/48 table 4710',
  `ip neigh add 240.0.0.1 lladdr ${mac} dev tunnel`,
  `ip neigh add fe80::1 lladdr ${mac} dev tunnel`,
  `bridge fdb add ${mac} dev tunnel dst 192.0.2.2 self permanent`,
  'nft add table inet filter',
];
const raw = 'iptables-nft -t raw';
const ownRawChain = `${raw} -N hedgerowabcdef-raw; ${raw} -A PREROUTING -j hedgerowabcdef-raw`;
const changes: readonly (readonly [change: string, before: string])[] = [
  ...deletable.map((command) => [command.replace(' add ', ' delete '), command] as const),
  ...['iptables-nft', 'iptables-legacy', 'ip6tables-legacy -t nat'].map(
    (program) => [`${program} -w -F`, `${program} -w -A OUTPUT -j ACCEPT`] as const,
  ),
  ...['ipv4.ip_forward', 'ipv6.conf.all.forwarding', 'ipv4.conf.tunnel.proxy_arp'].map(
    (name) => [`sysctl net.${name}=0`, `sysctl net.${name}=1`] as const,
  ),
  ['ip link set tunnel mtu 1300', ''],
  [
    `ip neigh replace 240.0.0.1 lladdr ${mac} dev tunnel nud stale`,
    `ip neigh add 240.0.0.1 lladdr ${mac} dev tunnel`,
  ],
  ...['-F PREROUTING', '-A hedgerowabcdef-raw -j DROP'].map(
    (change) => [`${raw} ${change}`, ownRawChain] as const,
  ),
];

function scopeOf(change: string): string {
  if (/nft|legacy/.test(change)) return 'firewall';
  return /^sysctl|^ip route .* dev/.test(change) ? 'routing' : 'any';
}

interface Watch {
  readonly child: ReturnType<typeof spawn>;
  /** The process id of the first listener. */
  readonly listener: number;
  readonly scopes: readonly string[];
  /** Counts from the report that listening has begun. */
  reports(): number;
  sh(script: string): Promise<string>;
}

function hasExited(pid: number): boolean {
  return !existsSync(`/proc/${pid}`) || statOf(pid)[0] === 'Z';
}

/** Sums a column over the netlink sockets of the process's namespace. */
function netlinkSum(pid: number, column: 'Rmem' | 'Drops'): number {
  const lines = readFileSync(`/proc/${pid}/net/netlink`, 'utf8').trim().split('\n');
  const [names = [], ...rows] = lines.map((line) => line.split(/\s+/));
  return rows.reduce((sum, row) => sum + Number(row[names.indexOf(column)]), 0);
}

function untilDrained(pid: number): Promise<boolean> {
  return until(
    'all events are read',
    () => netlinkSum(pid, 'Rmem') === 0 && statOf(pid)[0] === 'S',
  );
}

describe.skipIf(requires({ root: true, netns: true, binaries }))('the kernel watcher', () => {
  const cleanup = createCleanup();
  let sandbox: CommandPrefix;
  beforeAll(async () => {
    sandbox = await unitSandbox(createHome(cleanup));
  });
  afterAll(() => cleanup.run());

  async function startWatch(before = ''): Promise<Watch> {
    const host = await addNamespace(`hg${randomBytes(3).toString('hex')}-events`, cleanup);
    await shellIn(host, `ip link add tunnel up type vxlan id 1 dstport 4710\n${before}`);
    const [command = '', ...args] = [...host.enter, ...sandbox, process.execPath, '-e', watcher];
    const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    cleanup.add('the watcher', () => child.kill('SIGKILL'));
    const scopes: string[] = [];
    child.stdout.on('data', (chunk: Buffer) => {
      scopes.push(...chunk.toString().trim().split('\n'));
    });
    const listener = await until(
      'it listens',
      () => scopes.length > 0 && childrenOf(Number(child.pid))[0],
    );
    return {
      child,
      listener,
      scopes,
      reports: () => scopes.length - 1,
      sh: (script) => shellIn(host, script),
    };
  }

  test.each(changes)('reports %s', async (change, before) => {
    const { child, scopes, reports, sh } = await startWatch(before);
    // The listener repeats a report about iptables-legacy, also the first.
    if (change.includes('legacy')) await expect.poll(reports).toBe(1);
    const earlier = scopes.length;
    await sh(change);
    await expect.poll(() => scopes.slice(earlier)).toContain(scopeOf(change));
    child.kill();
  });

  test("ignores ARP and containers' interfaces, and does not keep its program alive", async () => {
    const { child, listener, reports, sh } = await startWatch(
      `ip link add veth0 up type veth peer name veth1; ip link set veth1 up
      ip address add 192.0.2.1/24 dev veth0
      sysctl net.ipv4.neigh.veth0.retrans_time_ms=20`,
    );
    await sh(`ip link add veth2 up type veth peer name veth3; ip link set veth3 up
      until ip neigh show 192.0.2.2 | grep FAILED; do ping -c 1 -W 1 192.0.2.2 || :; done
      ip link delete veth2`);
    await untilDrained(listener);
    child.stdin?.end();
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(reports()).toBe(0);
  });

  test("ignores a container's bridge port and neighbour entry, and Docker's rules for it", async () => {
    const { child, listener, reports, sh } = await startWatch(
      `ip link add hedgerow0 address ${mac} up type bridge
      ip link add veth0 up master hedgerow0 type veth peer name veth1; ip link set veth1 up
      ${ownRawChain}; iptables-nft -N DOCKER
      until ip link show hedgerow0 | grep 'state UP'; do sleep 0.1; done`,
    );
    await sh(`ip link add veth2 up master hedgerow0 type veth peer name veth3; ip link set veth3 up
      for verb in -A -D; do
        ${raw} $verb PREROUTING -d 10.1.0.2 ! -i hedgerow0 -j DROP
        iptables-nft $verb DOCKER -d 10.1.0.2 -j ACCEPT
      done
      nft add table ip docker-bridges
      ip neigh replace 10.1.0.2 lladdr ${mac} dev hedgerow0 nud stale
      ip link delete veth2`);
    await untilDrained(listener);
    child.stdin?.end();
    await once(child, 'close');
    expect(reports()).toBe(0);
  });

  test('reports an overflow, and goes on listening', async () => {
    const { child, listener, reports, sh } = await startWatch();
    process.kill(listener, 'SIGSTOP');
    try {
      // These events alone would be ignored.
      while (netlinkSum(listener, 'Drops') === 0)
        await sh(`{ seq -f 'route add fe80::%g dev tunnel' 500
          seq -f 'route delete fe80::%g dev tunnel' 500; } | ip -batch -`);
    } finally {
      process.kill(listener, 'SIGCONT');
    }
    await expect.poll(reports).toBe(1);
    await sh('ip link delete tunnel');
    await expect.poll(reports).toBeGreaterThan(1);
    expect(childrenOf(Number(child.pid))).toEqual([listener]);
  });

  test('restarts a listener process that died, and reports that it may have missed changes', async () => {
    const { child, listener, reports, sh } = await startWatch();
    process.kill(listener, 'SIGKILL');
    await expect.poll(reports).toBe(1);
    await sh('ip link delete tunnel');
    await expect.poll(reports).toBeGreaterThan(1);
    expect(childrenOf(Number(child.pid))).toHaveLength(1);
  });

  test.each(['stop', 'SIGKILL'] as const)('leaves no process after %s', async (end) => {
    const { child, listener } = await startWatch();
    if (end === 'stop') child.stdin?.write('stop');
    else child.kill(end);
    await expect.poll(() => hasExited(listener)).toBe(true);
  });
});
