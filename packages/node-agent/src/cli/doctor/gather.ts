/** Collects what checks look at. Each part works whatever became of the others. */
import { callAgent } from '../../api/index.ts';
import type { NodeReport } from '../../contract/nodes.ts';
import { hostWarningsOf } from '../../contract/status.ts';
import { checkStateDirectory, openState } from '../../store/index.ts';
import { version } from '../../support/version.ts';
import type { Config } from '../config/index.ts';
import { endpointOf, tryConnect } from './connect.ts';
import type { AgentFacts, Facts, PortFacts, TryFacts } from './facts.ts';
import { gatherFirewall } from './firewall/gather.ts';
import { type CniPlaces, gatherCni } from './gatherCni.ts';
import {
  aboutDirectory,
  isUnconfirmed,
  overlapsOf,
  poolsIn,
  readSwitches,
  routesHere,
  runProblem,
} from './gatherHost.ts';
import { bridgeSwitches, forwardingSwitches } from './hostChecks.ts';

/** Places that are tried: each may cost a second and a half. */
const maxTries = 16;

/** Asks the agent, the kernel, the plugin and the others. Takes seconds at most. */
export async function gatherFacts(config: Config, places: CniPlaces): Promise<Facts> {
  const agent = await askAll(config.run);
  const pools = poolsIn(config.run);
  const known: string[] = [];
  const state = aboutDirectory(config.state, () => {
    const opened = agent.status === undefined ? openState(config.state) : undefined;
    if (opened?.ok === true) {
      known.push(...opened.value.store.identity.bootstrap);
      opened.value.store.close();
    }
    const checked = opened ?? checkStateDirectory(config.state);
    return checked.ok ? undefined : checked.error.message;
  });
  const [cni, firewall, routes, overlaps, ports, tries] = await Promise.all([
    gatherCni(places),
    gatherFirewall(),
    routesHere(pools),
    agent.status === undefined ? overlapsOf(pools) : hostWarningsOf(agent.status),
    tryPorts(agent.status?.listen ?? config.listen),
    tryPeers(agent.nodes, known),
  ]);
  const bridges = cni.networks.flatMap(({ bridge }) => bridge ?? []).map(bridgeSwitches);
  const names = [...Object.values(forwardingSwitches), ...bridges.flatMap((b) => [b.arp, b.delay])];
  return {
    config,
    version,
    agent,
    state,
    run: aboutDirectory(config.run, () => runProblem(config.run)),
    pools,
    overlaps,
    switches: readSwitches(names),
    firewall,
    routes,
    ports,
    tries,
    cni,
  };
}

async function askAll(run: string): Promise<AgentFacts> {
  const status = await callAgent(run, 'GET /v1/status');
  if (!status.ok) return { problem: status.error.message };
  const nodes = await callAgent(run, 'GET /v1/nodes');
  const unconfirmed = isUnconfirmed(run) ? { unconfirmed: true } : {};
  return { status: status.value, ...unconfirmed, ...(nodes.ok ? { nodes: nodes.value } : {}) };
}

function tryPorts(listen: readonly string[]): Promise<readonly PortFacts[]> {
  const ends = listen.flatMap((address) => {
    const end = endpointOf(address);
    return end === undefined ? [] : [{ address, ...end }];
  });
  return Promise.all(
    ends.map(async ({ address, host, port }) => {
      const problem = await tryConnect(host, port);
      return { address, answers: problem === undefined };
    }),
  );
}

/** Members that are not connected; with the agent down those that let this node in. */
function tryPeers(
  nodes: readonly NodeReport[] | undefined,
  known: readonly string[],
): Promise<readonly TryFacts[]> {
  const silent = nodes?.filter(({ state }) => state === 'silent') ?? [];
  const places = [
    ...silent.flatMap(({ name, dial }) => dial.slice(0, 2).map((at) => ({ name, at }))),
    ...known.map((at) => ({ name: '', at })),
  ];
  const tried = places.slice(0, maxTries).map(async ({ name, at }) => {
    const end = endpointOf(at);
    if (end === undefined) return [];
    const problem = await tryConnect(end.host, end.port);
    const address = `${end.host}:${end.port}`;
    return [{ name, address, ...(problem === undefined ? {} : { problem }) }];
  });
  return Promise.all(tried).then((all) => all.flat());
}
