/** The packet probe: it attaches a short-lived namespace to each network, and sends what a container would send. */
import type { Refusal } from '@hedgerow/core';
import type { Facts } from '../../../cli/doctor/facts.ts';
import type { Host } from '../../../cli/system/host.ts';
import { installAdvice } from '../../../cli/system/packages.ts';
import { familyOf } from '../../../support/addresses.ts';
import { shellQuote } from '../../../support/text.ts';
import { forwardingSysctls } from '../../forwarding.ts';
import { publishedState } from '../../index.ts';
import { attach, detach, type ProbeDirectories } from './attach.ts';
import { explainFullNetwork } from './fullNetwork.ts';
import { openNamespace, type ProbeOrigin } from './namespace.ts';
import { probedNetworks } from './networks.ts';
import { type ProbeTargets, tracePaths } from './paths.ts';
import type { PacketFacts, ProbedNetwork } from './types.ts';

type ProbeOutcome = Partial<PacketFacts> & { readonly isSubnetFull?: boolean };

/** Looks up a name from the probe's namespace. */
type NameProbe = (origin: ProbeOrigin) => Promise<PacketFacts['lookup']>;

const noAddressText = 'no address is available for the packet probe';

/** How many networks are probed together. Each costs a process and an address for some seconds. */
const maxParallelProbes = 4;

/**
 * Sends test packets through each network, as a container would. `facts` has all else that `doctor` gathered. Never
 * rejects.
 */
export async function gatherPackets(
  facts: Facts,
  host: Host,
  probeNames?: NameProbe,
): Promise<readonly PacketFacts[]> {
  const networks = probedNetworks(facts);
  const results: PacketFacts[] = [];
  for (let at = 0; at < networks.length; at += maxParallelProbes) {
    const batch = networks.slice(at, at + maxParallelProbes);
    results.push(
      ...(await Promise.all(batch.map((each) => examineNetwork(each, facts, host, probeNames)))),
    );
  }
  return results;
}

async function examineNetwork(
  network: ProbedNetwork,
  facts: Facts,
  host: Host,
  probeNames: NameProbe | undefined,
): Promise<PacketFacts> {
  const dirs = { runDir: facts.config.run, binDirs: facts.cni.binDirs };
  const targets = {
    members: facts.probes,
    // An internal network reaches only its own pool, as if all pools were isolated.
    pools: network.isInternal
      ? facts.pools.map((pool) => ({ ...pool, isolated: true as const }))
      : facts.pools,
    outbound: network.isInternal ? [] : (publishedState(dirs.runDir)?.state.forwarded ?? []),
    ping: [['ping'], ['busybox', 'ping']].find(([program = '']) => host.isInstalled(program)),
  };
  const skipReason = probeSkipReason(network, facts, host);
  const outcome: ProbeOutcome = skipReason
    ? { skipped: skipReason }
    : await runPacketProbe(network, dirs, targets, probeNames).catch(({ message }: Error) => ({
        skipped: message,
      }));
  const untested = { label: network.label, repair: network.repair, paths: [] };
  if (outcome.paths?.length) return { ...untested, ...outcome, attachedIn: network.pools };
  if (!outcome.isSubnetFull) return { ...untested, ...outcome };
  const explanation = await explainFullNetwork(network, facts, host);
  if (explanation === undefined) return { ...untested, skipped: noAddressText };
  return { ...untested, ...outcome, ...explanation };
}

function probeSkipReason(network: ProbedNetwork, facts: Facts, host: Host): string | undefined {
  // Require a running agent in this network namespace. Only such an agent can tell a running packet probe from a killed
  // one, whose addresses it must release.
  if (facts.agent.status === undefined || facts.kernel === undefined)
    return 'the packet probe needs a running agent of this version that manages routes or forwarding';
  if (process.geteuid?.() !== 0) return 'the packet probe needs root';
  const missing = ['unshare', 'nsenter', 'ip', 'nft'].filter((name) => !host.isInstalled(name));
  if (missing.length > 0)
    return `the packet probe needs ${missing.join(' and ')}; ${installAdvice(host, missing)}`;
  if (network.createsBridgeLate && !host.exists(`/proc/sys/net/ipv4/conf/${network.bridge}`))
    return 'its bridge is created with its first container';
  // Do not probe while forwarding is off, because the standard CNI plugins would turn it on.
  const isForwardingOff = facts.pools
    .filter(({ name }) => network.pools.includes(name))
    .some(({ prefix }) => facts.sysctls[forwardingSysctls[familyOf(prefix)]] === '0');
  return isForwardingOff ? 'forwarding is off' : undefined;
}

function refusedOutcome(
  { bridge = '' }: ProbedNetwork,
  { code, message: failure }: Refusal,
): ProbeOutcome {
  if (code === 'no-address') return { skipped: noAddressText };
  if (code === 'bridge-down')
    return { failure, repair: `run: ip link set ${shellQuote(bridge)} up` };
  return { failure, isSubnetFull: code === 'subnet-full' };
}

async function runPacketProbe(
  network: ProbedNetwork,
  dirs: ProbeDirectories,
  targets: ProbeTargets,
  probeNames: NameProbe | undefined,
): Promise<ProbeOutcome> {
  const namespace = await openNamespace();
  let sources: readonly string[] = [];
  try {
    const attached = await attach(namespace, network, dirs);
    if (!attached.ok) return refusedOutcome(network, attached.error);
    sources = attached.value;
    return {
      paths: await Promise.all(sources.map((each) => tracePaths(namespace, each, targets))),
      lookup: await probeNames?.(namespace),
    };
  } finally {
    await detach(namespace, network, sources, dirs);
    namespace.close();
  }
}
