// The CNI plugin beside release 0.1.2, host-local and whereabouts, in one run:
//   npm run bench -- --only cni [--whereabouts PATH] [--quick] [--write]

import * as fs from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { mustRun } from '../tests/support/run.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { type Allocator, hedgerowWithoutAgent, hostLocal } from './cni/allocators.ts';
import { type ApiServer, startApiServer } from './cni/apiServer.ts';
import { type Caller, createCaller } from './cni/caller.ts';
import { measureBursts, measureLatency } from './cni/calls.ts';
import { measureCluster } from './cni/cluster.ts';
import { measureOutage } from './cni/outage.ts';
import { renderPlots } from './cni/plots.ts';
import { report } from './cni/report.ts';
import { noWaitLabel, type Results, type RunSize, thisBuildLabel } from './cni/results.ts';
import { whereabouts } from './cni/whereabouts.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { cniTitle } from './readme.ts';
import { buildOfVersion } from './releases.ts';

const release = '0.1.2';
const hostLocalPath = '/usr/lib/cni/host-local';
const samplesFile = fileURLToPath(new URL('../.cache/bench/cni.json', import.meta.url));

/** With whereabouts, this takes less than five minutes on two idle CPUs. */
const fullRun: RunSize = {
  allocated: [0, 1000, 10_000],
  turns: 4,
  callsPerTurn: 250,
  turnLimitMs: 2500,
  bursts: [100, 1000],
  rounds: 3,
  repeatLimitMs: 6000,
  burstLimitMs: 20_000,
  newBlocks: 20,
  outageLimitMs: 6000,
};
const quickRun: RunSize = {
  ...fullRun,
  turns: 1,
  callsPerTurn: 100,
  turnLimitMs: 2000,
  bursts: [100],
  rounds: 1,
  burstLimitMs: 6000,
  newBlocks: 5,
};

const { values: options } = parseArgs({
  options: {
    whereabouts: { type: 'string' },
    quick: { type: 'boolean', default: false },
    reuse: { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});
const cleanup = createCleanup();
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () =>
    cleanup.run().finally(() => process.exit(128 + constants.signals[signal])),
  );

const problem = findProblem();
if (problem !== undefined) {
  process.stderr.write(`${problem}\n`);
  process.exit(2);
}
if (!options.reuse) {
  const measured = await measure().finally(cleanup.run);
  fs.mkdirSync(dirname(samplesFile), { recursive: true });
  fs.writeFileSync(samplesFile, JSON.stringify(measured));
}
publish(JSON.parse(fs.readFileSync(samplesFile, 'utf8')));

function findProblem(): string | undefined {
  if (options.reuse && (options.quick || options.whereabouts !== undefined))
    return '--reuse measures nothing, so it takes neither --quick nor --whereabouts.';
  if (options.reuse)
    return fs.existsSync(samplesFile) ? undefined : 'No run has left samples yet. Drop --reuse.';
  if (!fs.existsSync(hostLocalPath))
    return `${hostLocalPath} is missing. Install Debian's containernetworking-plugins.`;
  const path = options.whereabouts;
  if (path !== undefined && !fs.statSync(path, { throwIfNoEntry: false })?.isFile())
    return `--whereabouts: ${path} is not a file. Name the executable of the plugin.`;
  return undefined;
}

async function measure(): Promise<Results> {
  const base = fs.mkdtempSync(join(fs.existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'hedgerow-'));
  cleanup.add(base, () => fs.rmSync(base, { recursive: true }));
  const { results, versions } = await describeRun(base);
  logProgress(`building the spawner and the release ${release}`);
  const caller = await createCaller(cleanup, base);
  const builds = [
    [thisBuildLabel, thisBuild],
    [results.release, await buildOfVersion(release)],
  ] as const;
  const hedgerowBuilds = builds.map(([name, build]) =>
    hedgerowWithoutAgent(caller, name, build.hedgerowIpam),
  );
  const peers = [hostLocal(caller, hostLocalPath)];
  const whereaboutsSetup = await startWhereabouts(caller, versions);
  if (whereaboutsSetup !== undefined) peers.push(whereaboutsSetup.allocator);
  const { extent } = results;
  const groups = [hedgerowBuilds, ...peers.map((peer) => [peer])];
  for (const allocated of extent.allocated)
    results.latencies.push(...(await measureLatency(caller, groups, allocated, extent)));
  const noWaitAllocator = hedgerowWithoutAgent(
    caller,
    noWaitLabel,
    thisBuild.hedgerowIpam,
    Math.max(...extent.bursts),
  );
  for (const { name, network } of [noWaitAllocator, ...peers])
    results.bursts.push(...(await measureBursts(caller, name, () => network(0), extent)));
  if (whereaboutsSetup !== undefined) {
    logProgress('whereabouts: the API server is killed');
    const { allocator, api } = whereaboutsSetup;
    const network = await allocator.network(0);
    const outage = await measureOutage(caller, network, api.kill, extent.outageLimitMs);
    results.outages.push({ allocator: allocator.name, down: 'the API server', ...outage });
  }
  for (const [name, programs] of builds)
    await measureCluster(cleanup, caller, name, programs, results);
  const order = [...hedgerowBuilds, noWaitAllocator, ...peers].map(({ name }) => name);
  for (const rows of [results.bursts, results.outages])
    rows.sort((a, b) => order.indexOf(a.allocator) - order.indexOf(b.allocator));
  return results;
}

/** Results without figures yet. */
async function describeRun(base: string): Promise<{ results: Results; versions: string[] }> {
  const debian = await mustRun('dpkg-query', ['-W', 'containernetworking-plugins']);
  const versions = [`host-local of ${debian.stdout.trim().replace('\t', ' ')}`];
  const flags = [
    options.whereabouts === undefined ? '' : ' --whereabouts PATH',
    options.quick ? ' --quick' : '',
  ];
  const results: Results = {
    command: `npm run bench -- --only cni${flags.join('')} --write`,
    machine: `${describeMachine(base)}; ${describeDateAndLoad()}`,
    versions,
    extent: options.quick ? quickRun : fullRun,
    release: `${thisBuildLabel} ${release}`,
    executableKb: Math.round(fs.statSync(thisBuild.hedgerowIpam).size / 1000),
    latencies: [],
    bursts: [],
    newBlocks: [],
    outages: [],
  };
  return { results, versions };
}

async function startWhereabouts(
  caller: Caller,
  versions: string[],
): Promise<{ allocator: Allocator; api: ApiServer } | undefined> {
  const path = options.whereabouts;
  if (path === undefined) return undefined;
  logProgress('starting etcd and the API server');
  const api = await startApiServer(cleanup, caller.directory());
  // Without a command, a CNI plugin prints its version.
  const [version] = /v\d[\w.+-]*/.exec((await mustRun(path, [])).stderr) ?? [
    '(an unversioned build)',
  ];
  versions.push(`whereabouts ${version} with ${api.versions}`);
  return { allocator: await whereabouts(caller, api, path), api };
}

function publish(results: Results): void {
  const section = createSection(cniTitle);
  section.print(report(results));
  if (!options.write) return;
  section.write();
  for (const [name, svg] of Object.entries(renderPlots(results)))
    fs.writeFileSync(new URL(`images/${name}`, import.meta.url), svg);
}
