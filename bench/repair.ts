// How soon the agent restores deleted kernel state. Run as root with
//   npm run bench -- --only repair [--runs 5] [--write]
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Member, statusOf } from '../tests/network/routedCluster.ts';
import { unitSandbox } from '../tests/network/shippedSandbox.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import { formCluster, startReady } from '../tests/support/processCluster.ts';
import { createSubnets, enableForwarding, shellIn } from '../tests/support/subnets.ts';
import { createHome, createNode } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import {
  createSection,
  describeDateAndLoad,
  describeMachine,
  logProgress,
  median,
} from './page.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '5' },
    write: { type: 'boolean' },
  },
});
const runs = Number(values.runs);
const cleanup = createCleanup();

/** A part of the kernel's state, as two shell scripts. */
interface KernelPart {
  readonly remove: string;
  readonly show: string;
}

function kernelParts(device: string): Readonly<Record<string, KernelPart>> {
  const ip = (args: string): string => `ip -4 ${args}; ip -6 ${args}`;
  const iptables = (args: string): string => `iptables -w ${args}; ip6tables -w ${args}`;
  const flushablePart = (object: string, selector: string): KernelPart => ({
    remove: ip(`${object} flush ${selector}`),
    show: ip(`-brief ${object} show ${selector}`),
  });
  const addresses = flushablePart('address', `dev ${device} scope global`);
  const neighbours = flushablePart('neigh', `dev ${device} nud permanent`);
  const routes = flushablePart('route', 'proto 104 type unicast');
  const peers = `bridge fdb show dev ${device}`;
  return {
    'tunnel device, with its addresses, peers and routes': {
      remove: `ip link delete ${device}`,
      show: [addresses.show, neighbours.show, peers, routes.show].join(';'),
    },
    'tunnel addresses': addresses,
    "peers' neighbour entries": neighbours,
    "peers' forwarding entries": {
      remove: `${peers} | sed 's/.*/fdb delete & dev ${device}/' | bridge -batch -`,
      show: peers,
    },
    routes,
    blackholes: flushablePart('route', 'type blackhole'),
    'packet filter': {
      remove: `nft delete table inet ${device}_dns`,
      show: `nft list table inet ${device}_dns`,
    },
    'forwarding rules': { remove: iptables('-F'), show: iptables('-S') },
    'NAT rules': { remove: iptables('-t nat -F'), show: iptables('-t nat -S') },
    'the whole nftables ruleset': {
      remove: 'nft flush ruleset',
      show: 'nft --stateless list ruleset',
    },
    'forwarding settings': {
      remove: enableForwarding.replaceAll('=1', '=0'),
      show: 'sysctl net.ipv4.ip_forward net.ipv6.conf.all.forwarding',
    },
  };
}

/** Three agents with default timers, each in the unit's sandbox on a subnet of its own. */
async function startCluster(): Promise<readonly [Member, ...Member[]]> {
  const home = createHome(cleanup);
  const [subnets, sandbox] = [await createSubnets(cleanup), await unitSandbox(home)];
  const add = async (name: string) => {
    const host = await subnets.addHost(name);
    await shellIn(host, enableForwarding);
    const node = await createNode(cleanup, home, name, [...host.enter, ...sandbox], '');
    return { host, node };
  };
  const hosts = [await add('a'), await add('b'), await add('c')] as const;
  const pools = ['default=10.244.0.0/16', 'six=fd00:244::/112,block=122'];
  const options = ['--routes', 'vxlan', '--preserve-source', 'on', '--forwarding', 'on'];
  const { started } = await formCluster(hosts, pools, async (each) => ({
    ...each,
    agent: await startReady(each, ...options),
  }));
  return started;
}

/** Milliseconds from the start of the deletion until the listing is as before. */
async function timeRepair({ host, agent }: Member, { remove, show }: KernelPart): Promise<number> {
  const list = (): Promise<string> => shellIn(host, `{ ${show}; } | sort`);
  const before = await list();
  const beganMs = performance.now();
  // The agent is suspended until the deletion is confirmed, so that one without effect cannot pass for a quick repair.
  process.kill(agent.pid, 'SIGSTOP');
  try {
    await shellIn(host, remove);
    if ((await list()) === before) throw new Error(`"${remove}" changed nothing`);
  } finally {
    process.kill(agent.pid, 'SIGCONT');
  }
  await until(`"${remove}" is undone`, async () => (await list()) === before);
  return performance.now() - beganMs;
}

async function repairRows(member: Member): Promise<readonly (readonly string[])[]> {
  const rows: string[][] = [];
  const { tunnel } = await statusOf(member);
  for (const [name, part] of Object.entries(kernelParts(tunnel?.device ?? ''))) {
    logProgress(name);
    const [firstTimesMs, repeatTimesMs]: [number[], number[]] = [[], []];
    for (let run = 0; run < runs; run++) {
      await sleep(2_500);
      firstTimesMs.push(await timeRepair(member, part));
      repeatTimesMs.push(await timeRepair(member, part));
    }
    const cell = (times: readonly number[]): string =>
      `${median(times).toFixed(0)} / ${Math.max(...times).toFixed(0)}`;
    rows.push([name, cell(firstTimesMs), cell(repeatTimesMs)]);
  }
  return rows;
}

try {
  const conditions = describeDateAndLoad();
  const [member] = await startCluster();
  const rows = await repairRows(member);
  const section = createSection('Repair of kernel state');
  section.print(`Three agents run with \`routes: vxlan\`, \`forwarding: on\`, \`preserve-source: on\` and a pool of each family (\`npm run bench -- --only repair\`). They have the
capabilities and the system call filter of the shipped unit. On one host, each part is deleted ${runs} times after a pause, and each time again as soon as
it is back, which meets the agent's rate limit. A time runs from the start of the deleting command until a listing is as before. The goal is 2,000 ms.

Machine: ${describeMachine('.')};
${conditions}, and ${loadavg()[0]?.toFixed(1)} at the end of the deletions; ${(await shellIn(member.host, 'iptables --version')).trim()}.

${table(['<deleted', 'back after, ms', 'deleted again, ms'], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
