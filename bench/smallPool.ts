// A burst on one node, in a small pool that is spread over the cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { AgentProcess } from '../tests/support/agentProcess.ts';
import type { Cleanup } from '../tests/support/cleanup.ts';
import { hedgerowIpam } from '../tests/support/testNode.ts';
import { startApiServer } from './cni/apiServer.ts';
import { type Caller, createCaller } from './cni/caller.ts';
import { measureBursts } from './cni/calls.ts';
import { startFounder } from './cni/cluster.ts';
import { formatBursts } from './cni/report.ts';
import { type Bursts, thisBuildLabel } from './cni/results.ts';
import { whereabouts } from './cni/whereabouts.ts';
import { logProgress, runSection } from './section.ts';
import { table } from './tables.ts';

const { values } = parseArgs({
  options: {
    whereabouts: { type: 'string' },
    nodes: { type: 'string', default: '12' },
    // After a cluster has formed, its agents collect their garbage within so many seconds.
    idle: { type: 'string', default: '45' },
  },
});
const [nodes, size] = [Number(values.nodes), 50];
const extent = { bursts: [size], rounds: 3, repeatLimitMs: 60_000, burstLimitMs: 40_000 };
const prefixOf = (round: number): string => `10.244.${round}.0/26`;
/** The last writes and records of a burst have spread after this time. */
const settleMs = 1_500;

/** Each round has its own pool and its own node. */
async function measureHedgerow(cleanup: Cleanup, caller: Caller): Promise<readonly Bursts[]> {
  logProgress(`forming a cluster of ${nodes}`);
  const pools = Array.from({ length: extent.rounds }, (_, at) => `p${at}=${prefixOf(at)},block=32`);
  const { grow } = await startFounder(cleanup, caller, ...pools);
  const agents = await grow(nodes);
  const plugin = caller.install(hedgerowIpam);
  await sleep(Number(values.idle) * 1000);
  let round = 0;
  const nextNetwork = async () => {
    await sleep(settleMs);
    const { runDir } = (agents.pop() as AgentProcess).place;
    return caller.program(plugin, { type: 'hedgerow-ipam', runDir, pools: [`p${round++}`] });
  };
  return measureBursts(caller, thisBuildLabel, nextNetwork, extent);
}

async function measureWhereabouts(cleanup: Cleanup, caller: Caller): Promise<readonly Bursts[]> {
  if (values.whereabouts === undefined) return [];
  const api = await startApiServer(cleanup, caller.directory());
  const { name, network } = await whereabouts(caller, api, values.whereabouts, prefixOf(0));
  const bursts = await measureBursts(caller, name, () => network(0), extent);
  await api.kill();
  return bursts;
}

await runSection(async (cleanup) => {
  const caller = await createCaller(cleanup);
  const peer = await measureWhereabouts(cleanup, caller);
  const all = [...(await measureHedgerow(cleanup, caller)), ...peer];
  const row = [`${size} ADDs at once`, ...all.map(formatBursts)];
  return `The pool is a /26 of single-address blocks, which one of ${nodes} nodes must collect from the others.

${table(['ms', ...all.map(({ allocator }) => allocator)], [row])}`;
});
