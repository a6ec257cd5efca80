/** Collects the facts for the checks. A source that fails does not affect the others. */

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { refusal } from '@hedgerow/core/internal/diagnostics';
import { apiSocketPath, callAgent } from '../../api/index.ts';
import {
  areBlocksUnconfirmed,
  canAllocate,
  countLocalRoutes,
  hostOverlapWarnings,
  readRunDirPools,
  runDirProblem,
} from '../../containers/doctor/gather.ts';
import { libraryOpenerOf } from '../../containers/rundir/libraryMarker.ts';
import { gatherDnsFacts } from '../../dns/doctor/gather.ts';
import { lookUpAtGateway, lookUpOnHost } from '../../dns/doctor/lookup.ts';
import { absentEphemeralMembers, noticesOf } from '../../member/wording/notices.ts';
import { gatherFirewall } from '../../network/doctor/firewall/gather.ts';
import { unloadableRulesets } from '../../network/doctor/firewall/savedRuleset.ts';
import { gatherTransitDrops } from '../../network/doctor/firewall/transit.ts';
import { bridgeSysctls } from '../../network/doctor/hostChecks.ts';
import { gatherKernelDifferences, gatherMissingModules } from '../../network/doctor/kernel.ts';
import { neededModules } from '../../network/doctor/kernelModules.ts';
import { gatherPackets } from '../../network/doctor/packets/gather.ts';
import { answersInTunnel } from '../../network/doctor/packets/tunnelNeighbour.ts';
import { forwardingSysctls, readSysctl } from '../../network/forwarding.ts';
import { publishedState, realKernel, routeModeOf, scriptFile } from '../../network/index.ts';
import { gatherDriverlessNetworks } from '../../runtimes/doctor/driverlessNetworks.ts';
import { type CniDirectories, gatherCni } from '../../runtimes/doctor/gatherCni.ts';
import { gatherTunnelMtu } from '../../runtimes/doctor/mtu.ts';
import { gatherRuntimes } from '../../runtimes/doctor/runtimes.ts';
import { gatherServices } from '../../runtimes/doctor/services.ts';
import { version } from '../../support/version.ts';
import type { Config } from '../config/index.ts';
import { defaultStateDir, upConfigFile, upDoneFile } from '../config/paths.ts';
import { detectEnvironment } from '../environment.ts';
import { explainMissingAgent } from '../missingAgent.ts';
import { type Host, hasService } from '../system/host.ts';
import { installAdvice } from '../system/packages.ts';
import { awaitsConfirmDisk } from '../text/healthText.ts';
import { endpointOf, tryConnect } from './dial.ts';
import type { AgentFacts, DialAttempt, Facts, PortFacts } from './facts.ts';
import { inspectDirectory, inspectState } from './gatherState.ts';

/** The most peer addresses to try. Each attempt can take 1.5 s. */
const maxDialAttempts = 16;

/** Queries the agent, the kernel, the runtimes, the plugin and other members, and then sends test packets. */
export async function gatherFacts(
  config: Config,
  cniDirs: CniDirectories,
  host: Host,
): Promise<Facts> {
  const [node, runtimes, modules] = await Promise.all([
    gatherNodeFacts(config, cniDirs, host),
    wasSetUpByUp(config) ? gatherRuntimes(host, readRunDirPools(config.run)) : undefined,
    gatherMissingModules(config.run, host),
  ]);
  const facts = {
    ...node,
    runtimes,
    isInPod: detectEnvironment(process.env) === 'pod',
    modules: neededModules(modules, { ...config, routes: (node.agent.status ?? config).routes }),
    lookup: await lookUpOnHost(config.run),
    transitDrops: await gatherTransitDrops(realKernel, publishedState(config.run)?.state),
    tunnelMtu: await gatherTunnelMtu(node.agent),
    pluginAdvice: installAdvice(host, ['cni-plugins']),
  };
  return {
    ...facts,
    services: await gatherServices(facts, host),
    driverless: await gatherDriverlessNetworks(facts, host),
    packets: await gatherPackets(facts, host, facts.lookup && lookUpAtGateway),
    names: await gatherDnsFacts(facts, host),
  };
}

async function gatherNodeFacts(
  config: Config,
  cniDirs: CniDirectories,
  host: Host,
): Promise<Facts> {
  const agent = await gatherAgentFacts(config, host);
  const pools = readRunDirPools(config.run);
  const foreignListen = await foreignAddresses(config.listen);
  const { state, bootstrapAddresses, removal } = inspectState(config, agent, wasSetUpByUp(config));
  const [cni, firewall, routes, overlaps, ports, dialAttempts, probes, kernel] = await Promise.all([
    gatherCni(cniDirs, pools),
    gatherFirewall(),
    countLocalRoutes(pools),
    agent.status === undefined
      ? hostOverlapWarnings(pools, config.state, config.run)
      : noticesOf(agent.status).host,
    foreignListen.length > 0 ? [] : connectToOwnPorts(agent.status?.listen ?? config.listen),
    dialUnreachablePeers(agent, bootstrapAddresses),
    probeMembers(config.run, agent),
    gatherKernelDifferences(config.run, agent.status !== undefined),
  ]);
  const bridges = cni.networks.flatMap(({ bridge }) => bridge ?? []).map(bridgeSysctls);
  const names = [...Object.values(forwardingSysctls), ...bridges.flatMap((b) => [b.arp, b.delay])];
  return {
    config,
    version,
    isPinningUnset:
      config.pinBlocks === undefined &&
      config.offlineBlocks !== 0 &&
      !config.forgetAfterMs &&
      config.tuning.forgetRestMs !== 0,
    isUpUnfinished:
      config.state === defaultStateDir &&
      existsSync(upConfigFile) &&
      ![upDoneFile, scriptFile].some(existsSync),
    agent: { ...agent, ...(removal && { removal }) },
    state,
    run: inspectDirectory(config.run, () => runDirProblem(config.run)),
    pools,
    overlaps,
    sysctls: Object.fromEntries(names.map((name) => [name, readSysctl(name)])),
    firewall,
    unloadableRulesets: unloadableRulesets(host),
    routes,
    ports,
    foreignListen,
    dialAttempts,
    probes,
    kernel,
    cni,
  };
}

/**
 * Builds the facts about an agent that does not answer. If this host is a member and `problem` is the generic "not
 * running" message, the facts include the start command, because that message's advice for new hosts would mislead. Any
 * other `problem` already explains itself.
 */
function missingAgentFacts(run: string, host: Host, problem: string): AgentFacts {
  if (libraryOpenerOf(run) !== undefined) return { problem, isLibrary: true };
  const genericRefusal = refusal('agent-down', 'not-running', { socket: apiSocketPath(run) });
  if (problem !== genericRefusal.error.message || !host.node.hasState()) return { problem };
  return {
    problem,
    startCommand: hasService(host) ? 'systemctl start hedgerow' : 'hedgerow agent',
  };
}

async function gatherAgentFacts(config: Config, host: Host): Promise<AgentFacts> {
  const { run } = config;
  const status = await callAgent(run, 'GET /v1/status');
  if (!status.ok) {
    const { message } = explainMissingAgent(status.error, config, host);
    return { ...missingAgentFacts(run, host, message), canAllocate: canAllocate(run) };
  }
  const nodes = await callAgent(run, 'GET /v1/nodes');
  const unconfirmed = areBlocksUnconfirmed(run) ? { unconfirmed: true } : {};
  return { status: status.value, ...unconfirmed, ...(nodes.ok ? { nodes: nodes.value } : {}) };
}

/** The errors of a connection to ::1 if sysctls or the kernel's command line turn IPv6 off. */
const noIpv6Codes: ReadonlySet<unknown> = new Set(['EADDRNOTAVAIL', 'ENETUNREACH', 'EAFNOSUPPORT']);

/** Returns the listen addresses that the kernel refuses to bind, because this host does not have them. */
async function foreignAddresses(listen: readonly string[]): Promise<readonly string[]> {
  const attempts = listen.map(async (address) => {
    const host = endpointOf(address)?.host;
    if (host === undefined || address.startsWith('/ip6/::/')) return [];
    const server = createServer().listen(0, host);
    return once(server, 'listening')
      .then(
        () => [],
        ({ code }: NodeJS.ErrnoException) => (code === 'EADDRNOTAVAIL' ? [address] : []),
      )
      .finally(() => server.close());
  });
  return (await Promise.all(attempts)).flat();
}

function connectToOwnPorts(listen: readonly string[]): Promise<readonly PortFacts[]> {
  const endpoints = listen.flatMap((address) => {
    const endpoint = endpointOf(address);
    return endpoint === undefined ? [] : [{ address, ...endpoint }];
  });
  return Promise.all(
    endpoints.map(async ({ address, host, port }) => {
      const failure = await tryConnect(host, port);
      const lacksIpv6 = address.startsWith('/ip6/::/') && noIpv6Codes.has(failure?.code);
      return { address, answers: failure === undefined, lacksIpv6 };
    }),
  );
}

/** Connects to unreachable members or, if the agent is down, to the bootstrap addresses. */
function dialUnreachablePeers(
  { status, nodes = [] }: Facts['agent'],
  bootstrapAddresses: readonly string[],
): Promise<readonly DialAttempt[]> {
  const ephemeral = status && absentEphemeralMembers(status);
  const silent = nodes.filter(({ state, member }) => state === 'silent' && !ephemeral?.has(member));
  const targets = [
    ...silent.flatMap(({ name, dial }) => dial.slice(0, 2).map((at) => ({ name, at }))),
    ...bootstrapAddresses.map((at) => ({ name: '', at })),
  ];
  const attempts = targets.slice(0, maxDialAttempts).map(async ({ name, at }) => {
    const endpoint = endpointOf(at);
    if (endpoint === undefined) return [];
    const problem = (await tryConnect(endpoint.host, endpoint.port))?.message;
    const address = `${endpoint.host}:${endpoint.port}`;
    return [{ name, address, ...(problem === undefined ? {} : { problem }) }];
  });
  return Promise.all(attempts).then((all) => all.flat());
}

/**
 * Opens TCP connections to pool addresses of up to eight members, which needs no raw socket. A refused connection also
 * proves that the path works. It uses the agent's port, which most firewalls admit. If that gets no answer, the
 * member's tunnel device may still answer ARP.
 */
async function probeMembers(run: string, { status, nodes }: AgentFacts): Promise<Facts['probes']> {
  if (nodes === undefined || (status && !routeModeOf(status).writesRoutes)) return [];
  // A suspected copy has no WireGuard peers, and its alarm has the remedy.
  if (status?.tunnel?.encrypted && awaitsConfirmDisk(status)) return [];
  const connected = nodes.filter(({ state }) => state === 'connected');
  const sample = connected.filter((_, at) => at % Math.ceil(connected.length / 8) === 0);
  const probes = sample.map(async ({ member, name, dial }) => {
    const report = await callAgent(run, 'GET /v1/node/routes', { member });
    if (!report.ok) return [];
    const port = endpointOf(dial[0] ?? '')?.port ?? 4710;
    const { addresses } = report.value;
    const answers = await Promise.all(
      addresses.map(async (address) => {
        const failure = await tryConnect(address, port);
        if (failure === undefined || failure.code === 'ECONNREFUSED') return true;
        return status?.tunnel !== undefined && answersInTunnel(status.tunnel.device, address);
      }),
    );
    const answered = addresses.filter((_, at) => answers[at]);
    return { ...report.value, name: name || member, answered };
  });
  return (await Promise.all(probes)).flat();
}

/** True if `hedgerow up` has set up the host with this state directory. */
function wasSetUpByUp({ state }: Config): boolean {
  return state === defaultStateDir && [upDoneFile, scriptFile].some(existsSync);
}
