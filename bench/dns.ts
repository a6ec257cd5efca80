// Measures how soon a name resolves on another host, and what names cost an idle host. Run as root with
//   npm run bench -- --only dns [--runs 10] [--idle 600] [--write]
import { globSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { type BareHost, createBareHost } from '../tests/packages/bareHost.ts';
import { builtPackage } from '../tests/packages/builtPackage.ts';
import { upCluster } from '../tests/packages/upCluster.ts';
import { createCleanup } from '../tests/support/cleanup.ts';
import type { ProcessUsage } from '../tests/support/processUsage.ts';
import { releaseBuild } from '../tests/support/releases.ts';
import { mustRun } from '../tests/support/run.ts';
import { createSubnets } from '../tests/support/subnets.ts';
import { createHome } from '../tests/support/testNode.ts';
import { until } from '../tests/support/until.ts';
import { type IdleCost, idleCost, settle } from './idle.ts';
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
    runs: { type: 'string', default: '10' },
    idle: { type: 'string', default: '600' },
    write: { type: 'boolean' },
  },
});
const idleSeconds = Number(values.idle);
const release = 'cab37533';
const cleanup = createCleanup();

type Cluster = readonly [BareHost, BareHost];

async function releasedPackage(): Promise<string> {
  const { tree } = await releaseBuild(release);
  const pattern = `${tree}/dist/packages/*.deb`;
  const pack = `npm run package -- --only deb --arch ${process.arch} --compression 0`;
  if (globSync(pattern).length === 0)
    await mustRun('env', ['-C', tree, ...pack.split(' ')], { timeoutMs: 600_000 });
  return globSync(pattern)[0] as string;
}

function startContainer(host: BareHost, name: string): Promise<string> {
  return host.sh(`docker run -dt --name ${name} --network hedgerow busybox`);
}

/** Sets up two Docker hosts as the quick start does, with one container each. */
async function startCluster(debian: string, upOptions = ''): Promise<Cluster> {
  const home = createHome(cleanup);
  const subnets = await createSubnets(cleanup);
  const install = async (name: string): Promise<BareHost> => {
    const host = await createBareHost(cleanup, {
      name,
      home,
      debian,
      on: await subnets.addHost(name),
      runtimes: ['containerd', 'docker'],
      extraPackages: ['dnsmasq-base'],
    });
    await host.sh('apt install ./hedgerow_*.deb');
    return host;
  };
  const [alder, birch] = await Promise.all([install('alder'), install('birch')]);
  await upCluster(alder, birch, () => upOptions);
  for (const host of [alder, birch]) await startContainer(host, 'web-$HOSTNAME');
  return [alder, birch];
}

/** Returns the mean per host over all of Hedgerow's services. Their cgroups also count the programs that have exited. */
async function usageOf(cluster: Cluster): Promise<ProcessUsage> {
  const script = `cd /sys/fs/cgroup/system.slice; cat hedgerow*.service/cpu.stat
    for pid in $(cat hedgerow*.service/cgroup.procs); do grep VmRSS /proc/$pid/status || :; done`;
  const text = (await Promise.all(cluster.map((host) => host.sh(script)))).join('\n');
  const mean = (pattern: RegExp): number =>
    [...text.matchAll(pattern)].reduce((sum, [, value]) => sum + Number(value), 0) / cluster.length;
  return {
    cpuMs: mean(/^usage_usec (\d+)/gm) / 1000,
    residentMb: mean(/^VmRSS:\s+(\d+)/gm) / 1024,
  };
}

async function idleUsage(cluster: Cluster): Promise<IdleCost> {
  await settle(idleSeconds);
  return idleCost(() => usageOf(cluster), idleSeconds);
}

/** Starts a container, and returns the milliseconds until the other host resolves exactly its address. */
async function timeLookup([host, other]: Cluster, name: string): Promise<number> {
  await startContainer(host, name);
  const beganMs = performance.now();
  const address = await host.sh(
    `docker inspect -f '{{.NetworkSettings.Networks.hedgerow.IPAddress}}' ${name}`,
  );
  const lookup = `getent ahostsv4 ${name}.hedgerow.internal. | cut -d ' ' -f 1 | sort -u`;
  await until(`${name} resolves`, async () => (await other.sh(lookup)) === address);
  return performance.now() - beganMs;
}

async function lookupRows([alder, birch]: Cluster): Promise<string[][]> {
  const times = { new: [] as number[], moved: [] as number[] };
  for (let run = 0; run < Number(values.runs); run++) {
    const name = `db${run}`;
    times.new.push(await timeLookup([alder, birch], name));
    await alder.sh(`docker rm -f ${name}`);
    times.moved.push(await timeLookup([birch, alder], name));
  }
  return Object.entries(times).map(([label, ms]) => [
    label,
    median(ms).toFixed(0),
    Math.max(...ms).toFixed(0),
  ]);
}

try {
  const [released, current] = [await releasedPackage(), await builtPackage()];
  const conditions = describeDateAndLoad();
  logProgress('setting up three clusters');
  const [releaseCluster, dnsOffCluster, dnsOnCluster] = await Promise.all([
    startCluster(released),
    startCluster(current, '--dns off'),
    startCluster(current),
  ]);
  logProgress('measuring idle hosts');
  const [releaseCost, dnsOffCost, dnsOnCost] = await Promise.all([
    idleUsage(releaseCluster),
    idleUsage(dnsOffCluster),
    idleUsage(dnsOnCluster),
  ]);
  const idleRows = Object.entries({
    [release]: releaseCost,
    'names off': dnsOffCost,
    'names on': dnsOnCost,
  }).map(([label, { cpuMsPerMinute, residentMb }]) => [
    label,
    cpuMsPerMinute.toFixed(0),
    (cpuMsPerMinute / releaseCost.cpuMsPerMinute).toFixed(2),
    residentMb.toFixed(0),
    (residentMb / releaseCost.residentMb).toFixed(2),
  ]);
  const section = createSection('Names in DNS');
  section.print(`Three clusters run side by side (\`npm run bench -- --only dns\`). Each has two Docker hosts with systemd, set up by the package and \`hedgerow up\`
with the default timers. A container starts on one host and then moves to the other, ${values.runs} times. A time runs from the end of \`docker run\` until
the opposite host resolves exactly the new address. The goal is 2,000 ms.

Machine: ${describeMachine('.')}; ${conditions}.

${table(['<container', 'median, ms', 'slowest, ms'], await lookupRows(dnsOnCluster))}

An idle host has one container, and is measured for ${idleSeconds} s. The figures cover the agent, its child processes, the Docker driver and dnsmasq.
The goal is at most 1.1 times the release ${release}, which has no names.

${table(['<idle host', 'CPU in ms per minute', 'ratio', 'resident MB', 'ratio'], idleRows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
