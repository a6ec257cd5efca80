/** CNI networks of host-local and whereabouts as sources of an import. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { ok, type Result, refuse } from '@hedgerow/core';
import { formatAddress, prefixOf } from '@hedgerow/core/address';
import { addressesHere, addressesOfHost } from '../leaks/index.ts';
import { fileErrorText } from '../report/index.ts';
import { rangesIn, readCluster } from './fence.ts';
import type { Fields } from './goJson.ts';
import { keptPath } from './networkFile.ts';
import { newIpam } from './newIpam.ts';
import { type OldNetwork, type ReadOptions, readLeases, readOldNetwork } from './oldNetwork.ts';
import { isIn, planSteps } from './plan.ts';
import { isUnknownToRuntime, withPodName } from './podNames.ts';
import type { Leases } from './ranges.ts';
import type { Plan, Site, Source } from './types.ts';

/** A network's file, and how to read it. */
export interface CniNetwork {
  readonly allocator: OldNetwork['source'];
  readonly conf: string;
  readonly options: ReadOptions;
}

/** Codes of its plan: `blind`, those of the readers, of `Allocator` and of `callAgent`. */
export function cniSource(site: Site, network: CniNetwork): Source {
  return {
    ranges: network.allocator === 'host-local' ? 'per-node' : 'shared',
    listsAllNodes: network.options.ippools !== undefined,
    plan: () => planNetwork(site, network),
    remember({ isSwitched, manualStep }) {
      // A file of several NetworkAttachmentDefinitions is imported once for each, and only the first copy has them all unchanged.
      const isKept = isSwitched || (manualStep !== undefined && existsSync(keptPath(network.conf)));
      return isKept ? ok(undefined) : keepOld(site, network.conf);
    },
  };
}

async function planNetwork(site: Site, network: CniNetwork): Promise<Result<Plan>> {
  const { conf, options } = network;
  const read = readOldNetwork(conf, network.allocator, options);
  if (!read.ok) return read;
  const old = read.value;
  const allocator = site.allocatorOf('import');
  if (!allocator.ok) return allocator;
  const cluster = await readCluster(site);
  if (!cluster.ok) return cluster;
  const made = newIpam(allocator.value, old, cluster.value);
  if (!made.ok) return made;
  // Interfaces first: a container that starts meanwhile has its lease before it has its address.
  const here = await addressesHere();
  if (!here.ok) return here;
  const leases = readLeases(old, options);
  if (!leases.ok) return leases;
  const { ipam, text, objections, notes, gateways } = made.value;
  const facts = {
    allocator: allocator.value,
    cluster: cluster.value,
    here: here.value,
    onHost: addressesOfHost().filter((address) => isAtRisk(old, ipam, address)),
    subnets: old.subnets,
    space: old.space,
    isInterleaved: old.source === 'whereabouts',
    gateways,
    ...(old.isDone ? {} : { whyUnlisted: whyUnlisted(old, leases.value) }),
  };
  const named = leases.value.held.map((each) => {
    if (!here.value.has(each.address)) return each;
    const isStale = old.source === 'whereabouts' && isUnknownToRuntime(each);
    return isStale ? { ...each, container: '' } : withPodName(each);
  });
  const isCopy = old.file.isObject || options.name !== undefined;
  const manualStep = `Put the new contents of ${conf} into the NetworkAttachmentDefinition with kubectl`;
  return ok({
    steps: planSteps(facts, named),
    ranges: rangesIn(cluster.value, old.space),
    exclusions: [],
    notes: [
      ...notes,
      ...leases.value.notes,
      ...(leases.value.isFound ? [] : [missingText(old, leases.value)]),
    ],
    isSwitched: old.isDone,
    objections: old.isDone ? [] : objections,
    ...(old.isDone ? {} : { file: { path: conf, text, ipam }, ...(isCopy && { manualStep }) }),
  });
}

/** False for an address of the host that the network's new file excludes anyway. Files on other nodes may not exclude this node's gateway. */
function isAtRisk(old: OldNetwork, ipam: Fields, address: string): boolean {
  if (gatewaysOf(old).includes(address)) return true;
  const excluded: readonly string[] = Array.isArray(ipam['exclude']) ? ipam['exclude'] : [];
  return !isIn(excluded.map(prefixOf), address);
}

/** The gateways of the old network's containers. */
export function gatewaysOf({ sets }: OldNetwork): readonly string[] {
  return sets.flat().flatMap(({ gateway }) => (gateway ? [formatAddress(gateway)] : []));
}

function missingText({ source }: OldNetwork, { where }: Leases): string {
  if (source === 'host-local') return `the lease directory ${where} does not exist`;
  return where === '' ? '--ippools was not given' : `${where} has no IPPool for this network`;
}

function whyUnlisted(old: OldNetwork, leases: Leases): string {
  const cause = leases.isFound ? `${leases.where} does not list it` : missingText(old, leases);
  const todo =
    old.source === 'host-local'
      ? 'Check the network\'s "name" and "dataDir"'
      : 'Pass the current output of "kubectl get ippools.whereabouts.cni.cncf.io -A -o json" as --ippools';
  return `${cause}. ${todo}, or add --partly to fence the address while it is in use`;
}

/** Copies the network's file for `--undo` and later runs. Codes: `io`, `install`. */
function keepOld({ placeFile }: Site, path: string): Result<void> {
  try {
    return placeFile(keptPath(path), readFileSync(path), statSync(path).mode & 0o777);
  } catch (error) {
    return refuse('io', `Cannot copy ${path}: ${fileErrorText(error)}. Nothing was changed.`);
  }
}
