// The CNI plugin beside host-local and whereabouts.
import { parseArgs } from 'node:util';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { debianPluginDir } from '../tests/support/cni.ts';
import { mustRun } from '../tests/support/run.ts';
import { hedgerowIpam } from '../tests/support/testNode.ts';
import { type Allocator, hedgerowWithoutAgent, hostLocal } from './cni/allocators.ts';
import { type ApiServer, startApiServer } from './cni/apiServer.ts';
import { type Caller, createCaller } from './cni/caller.ts';
import { measureBursts, measureLatency } from './cni/calls.ts';
import { measureCluster } from './cni/cluster.ts';
import { measureOutage } from './cni/outage.ts';
import { report } from './cni/report.ts';
import { type Results, type RunSize, thisBuildLabel } from './cni/results.ts';
import { whereabouts } from './cni/whereabouts.ts';
import { logProgress, runSection } from './section.ts';

/** With whereabouts, this takes less than five minutes on two idle CPUs. */
const fullRun: RunSize = {
  allocated: [0, 1000, 10_000],
  turns: 4,
  callsPerTurn: 250,
  turnLimitMs: 2500,
  bursts: [100, 1000],
  rounds: 3,
  repeatLimitMs: 20_000,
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
  },
});

async function startWhereabouts(
  cleanup: Cleanup,
  caller: Caller,
  versions: string[],
): Promise<{ allocator: Allocator; api: ApiServer } | undefined> {
  const path = options.whereabouts;
  if (path === undefined) return undefined;
  logProgress('starting etcd and the API server');
  const api = await startApiServer(cleanup, caller.directory());
  // Without a command, a CNI plugin prints its version.
  const [version] = /v\d[\w.+-]*/.exec((await mustRun(path, [])).stderr) ?? ['(unversioned)'];
  versions.push(`whereabouts ${version} with ${api.versions}`);
  return { allocator: await whereabouts(caller, api, path), api };
}

await runSection(async (cleanup) => {
  const extent = options.quick ? quickRun : fullRun;
  const debian = await mustRun('dpkg-query', ['-W', 'containernetworking-plugins']);
  const versions = [`host-local ${/\d[\d.]+/.exec(debian.stdout)?.[0]}`];
  const results: Results = {
    versions,
    extent,
    latencies: [],
    bursts: [],
    newBlocks: [],
    outages: [],
  };
  const caller = await createCaller(cleanup);
  const peers = [hostLocal(caller, `${debianPluginDir}/host-local`)];
  const whereaboutsSetup = await startWhereabouts(cleanup, caller, versions);
  if (whereaboutsSetup !== undefined) peers.push(whereaboutsSetup.allocator);
  const allocators = [hedgerowWithoutAgent(caller, thisBuildLabel, hedgerowIpam), ...peers];
  for (const allocated of extent.allocated)
    results.latencies.push(...(await measureLatency(caller, allocators, allocated, extent)));
  for (const { name, network } of peers)
    results.bursts.push(...(await measureBursts(caller, name, () => network(0), extent)));
  if (whereaboutsSetup !== undefined) {
    logProgress('whereabouts: the API server is killed');
    const { allocator, api } = whereaboutsSetup;
    const network = await allocator.network(0);
    const outage = await measureOutage(caller, network, api.kill, extent.outageLimitMs);
    results.outages.push(`With whereabouts' API server killed, ${outage}.`);
  }
  await measureCluster(cleanup, caller, results);
  return report(results);
});
