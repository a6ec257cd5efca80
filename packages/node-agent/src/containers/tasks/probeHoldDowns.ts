/**
 * Probes the addresses of a forgotten member before their hold-down ends. The probe uses this host's links and, with
 * `host-gw` or a tunnel, a temporary route to the former owner. The reducer ends the hold-down of the blocks in which no
 * address answered, unless the probe failed.
 */

import { networkInterfaces } from 'node:os';
import {
  contains,
  enclosingPrefix,
  formatPrefix,
  lastAddress,
  overlaps,
  parseAddress,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import { addressOf } from '@hedgerow/core/internal/claims';
import { holdingsToProbe, prefixesToProbeFirst } from '@hedgerow/core/internal/cluster';
import {
  type MemberBody,
  type RecordId,
  recordId,
  type SignedRecord,
} from '@hedgerow/core/internal/entries';
import type { Holding } from '@hedgerow/core/internal/estate';
import { bindingsOf } from '@hedgerow/core/internal/estate';
import type { Pool } from '@hedgerow/core/internal/pool';
import { decodeProof } from '@hedgerow/core/internal/register';
import type { Replica } from '@hedgerow/core/internal/replica';
import * as z from 'zod';
import { isExcluded } from '../../member/machine/poolAddresses.ts';
import type { Task } from '../../member/runtime/tasks.ts';
import { withHostsExcluded } from '../../member/status/localPools.ts';
import { intervalTask } from '../../member/tasks/schedule.ts';
import type { Host } from '../host.ts';
import {
  filterCorrectlyRouted,
  findLink,
  type ProbeTarget,
  probe,
  sharedLinks,
  targetOf,
} from '../lan/index.ts';
import type { LocalNetwork } from '../networks/localNetwork.ts';
import { readLocalNetwork } from '../networks/localNetwork.ts';
import type { ProbeRoutes } from '../routing.ts';
import { addressesToProbe, batchesOf, batchSize } from './probeTargets.ts';

type Dependencies = Pick<
  Host,
  | 'options'
  | 'log'
  | 'state'
  | 'env'
  | 'shell'
  | 'events'
  | 'pools'
  | 'findings'
  | 'routing'
  | 'probeExempt'
>;

/** The last result of each batch, by its prefix: what was logged, and when it was reported. */
type ResultsByBatch = Map<string, { readonly text: string; readonly atMs: number }>;

const neverProbedMs = Number.MIN_SAFE_INTEGER;

/** One batch of a holding in hold-down, with the addresses that containers may have, and what the hold-down probe found. */
interface ProbeBatch {
  readonly holding: Holding;
  /** The batch: the prefix of the holding, or a part of it. */
  readonly prefix: string;
  readonly targets: readonly ProbeTarget[];
  /** True if the prefix is too large to probe completely. */
  readonly isSample: boolean;
  /**
   * The targets that the pool excludes. They may belong to another network, so the hold-down probe does not fail if the
   * kernel routes them elsewhere.
   */
  readonly excluded: ReadonlySet<string>;
  readonly answered: Set<string>;
  /** How the targets were reached: `on DEVICE` or `via HOST`. */
  readonly paths: Set<string>;
  failure?: string;
}

interface ProbeRound {
  readonly parts: Dependencies;
  readonly pool: Pool;
  readonly batches: readonly ProbeBatch[];
  readonly hosts: FormerHosts;
  readonly results: ResultsByBatch;
  readonly signal: AbortSignal;
}

/** Creates the task that probes addresses in hold-down. It does nothing if `holdDownProbe` is off. */
export function probeHoldDowns(parts: Dependencies): Task {
  const { shell, env, options } = parts;
  if (options.holdDownProbe === 'off') return {};
  const writesRoutes = parts.routing?.writesRoutes === true;
  const stop = new AbortController();
  const formerHosts = trackFormerHosts(parts);
  const results: ResultsByBatch = new Map();
  const lastRoundMs = new Map<string, number>();
  let running: Promise<void> | undefined;
  const check = (): void => {
    const hosts = writesRoutes ? formerHosts() : {};
    pruneExemptions(parts);
    if (shell.state.holdDownDeadlines.size === 0) return results.clear();
    const dueHoldings = running === undefined ? holdingsToProbe(shell.state, env.nowMs) : [];
    // Pools take turns, so that one whose addresses keep answering delays no other.
    const byPool = [...Map.groupBy(dueHoldings, ({ pool }) => pool)].sort(
      ([one], [other]) =>
        (lastRoundMs.get(one) ?? neverProbedMs) - (lastRoundMs.get(other) ?? neverProbedMs),
    );
    for (const [name, holdings] of byPool) {
      const pool = parts.pools.find((each) => each.name === name);
      const batches = pool === undefined ? [] : chooseBatches(parts, pool, holdings, results);
      if (pool === undefined || batches.length === 0) continue;
      lastRoundMs.set(name, env.nowMs);
      running = runRound({ parts, pool, batches, hosts, results, signal: stop.signal }).finally(
        () => {
          running = undefined;
        },
      );
      return;
    }
  };
  const timer = intervalTask(Math.min(1_000, shell.state.tuning.heartbeatMs), check);
  // React to reclaim records at once. A checkpoint that waited for the `forget` can drop them before the timer fires.
  const onRecords = (records: readonly SignedRecord[]): void => {
    const isHeir = records.some(
      ({ body }) => body.owner === shell.state.member && body.kind !== 'grant',
    );
    if (isHeir && writesRoutes) formerHosts();
  };
  return {
    start() {
      timer.start();
      parts.events.on('ownership', onRecords);
    },
    stop() {
      parts.events.off('ownership', onRecords);
      timer.stop();
      stop.abort();
    },
  };
}

/** Drops the probe exemptions of addresses that are no longer excluded, or no longer in hold-down. */
function pruneExemptions({ probeExempt, pools, shell }: Dependencies): void {
  for (const [text, address] of probeExempt) {
    const isHeld = shell.state.register.value.estate.holdings.some(
      ({ use, prefix }) => use === 'resting' && contains(prefixOf(prefix), address),
    );
    if (!isHeld || !pools.some((pool) => isExcluded(pool, address))) probeExempt.delete(text);
  }
}

/** Chooses the batches of the next round: the wanted ones, then the other new ones, then those probed longest ago. */
function chooseBatches(
  parts: Dependencies,
  pool: Pool,
  due: readonly Holding[],
  results: ResultsByBatch,
): readonly ProbeBatch[] {
  const chosen: ProbeBatch[] = [];
  const { shell, env } = parts;
  const versions = env.replica.pools.versions(pool);
  const [poolWithoutHosts] = withHostsExcluded(parts, [{ ...pool, exclude: [] }]);
  const hosts = (poolWithoutHosts?.exclude ?? []).map(prefixOf);
  const exclusions = (pool.exclude ?? []).map(prefixOf);
  const priorityPrefixes = prefixesToProbeFirst(shell.state, pool);
  const candidates = due.flatMap((holding) => {
    const holdingPrefix = prefixOf(holding.prefix);
    // The hold-down of a block with durable addresses ends only as a whole.
    const all =
      holding.durableKeys === undefined
        ? batchesOf(pool, versions, hosts, holdingPrefix)
        : [holdingPrefix];
    return all.flatMap((prefix) => {
      const probedAtMs = results.get(formatPrefix(prefix))?.atMs ?? neverProbedMs;
      if (env.nowMs - probedAtMs < shell.state.tuning.heartbeatMs) return [];
      const rank = priorityPrefixes.findIndex((each) => overlaps(each, prefix));
      return { holding, prefix, probedAtMs, rank: rank < 0 ? priorityPrefixes.length : rank };
    });
  });
  candidates.sort((one, other) => one.probedAtMs - other.probedAtMs || one.rank - other.rank);
  let total = 0;
  for (const { holding, prefix } of candidates) {
    const { addresses, isSample } = addressesToProbe(pool, versions, hosts, prefix);
    total += addresses.length;
    if (total > batchSize && chosen.length > 0) break;
    // Skip inherited durable addresses. Their devices keep running, and no container can get those addresses.
    const durableAddresses = new Set(bindingsOf(holding).map(addressOf));
    const targets = addresses
      .map((address) => targetOf(address, ''))
      .filter(({ text }) => !parts.probeExempt.has(text) && !durableAddresses.has(text));
    const overlapping = exclusions.filter((each) => overlaps(each, prefix));
    const excluded = new Set(
      targets
        .filter(({ address }) => overlapping.some((each) => contains(each, address)))
        .map(({ text }) => text),
    );
    chosen.push({
      holding,
      prefix: formatPrefix(prefix),
      targets,
      isSample,
      excluded,
      answered: new Set(),
      paths: new Set(),
    });
  }
  return chosen;
}

async function runRound(round: ProbeRound): Promise<void> {
  const { shell, env, log } = round.parts;
  await probeAll(round).catch((error: Error) => {
    for (const batch of round.batches) batch.failure = error.message;
  });
  if (round.signal.aborted) return;
  for (const batch of round.batches) {
    const { pool } = batch.holding;
    const { prefix, answered, isSample } = batch;
    // If only a sample of the prefix was probed, treat any answer as a failed probe. The blocks outside the sample then
    // stay in hold-down too.
    if (isSample && answered.size > 0)
      batch.failure ??= `${[...answered][0]} answered, and ${prefix} is too large to probe completely`;
    const failureField = batch.failure === undefined ? undefined : { failure: batch.failure };
    const result = `the hold-down of ${prefix} ${resultText(batch)}`;
    if (round.results.get(prefix)?.text !== result) log.info({ pool }, result);
    round.results.set(prefix, { text: result, atMs: env.nowMs });
    shell.dispatch({ type: 'probed', pool, prefix, answered: [...answered], ...failureField });
  }
}

function resultText({ targets, isSample, answered, paths, failure }: ProbeBatch): string {
  if (failure !== undefined) return `continues, because the probe failed: ${failure}`;
  if (targets.length === 0) return 'ends: it has no address to probe';
  if (paths.size === 0)
    return 'ends without a probe: this host has no link or route of its own to it';
  const probeText = `the probe ${isSample ? 'of its first addresses ' : ''}${[...paths].join(' and ')}`;
  const [first, ...more] = answered;
  if (first !== undefined)
    return `continues: ${first}${more.length > 0 ? ` and ${more.length} more` : ''} answered ${probeText}`;
  const caveat = [...paths].every((path) => path.startsWith('via'))
    ? '. This host has no address on that network, so the probe misses macvlan and ipvlan containers'
    : '';
  return `ends: no address answered ${probeText}${caveat}`;
}

async function probeAll(round: ProbeRound): Promise<void> {
  const { parts, pool, batches } = round;
  const probeRoutes = pool.routes === 'none' ? undefined : parts.routing?.probeRoutes;
  const localNetwork = await readLocalNetwork().catch((error: Error) => {
    // Ignore a failure of `ip` if the pool is neither routed nor on a local link, because it then needs no probe.
    const cidrs = Object.values(networkInterfaces()).flatMap((all = []) => all);
    const isOnLink = cidrs.some(
      ({ cidr }) => cidr !== null && sharesNetworkWithTargets(cidr, batches),
    );
    if (probeRoutes || isOnLink) throw error;
  });
  if (localNetwork === undefined) return;
  await probeLinks(round, localNetwork);
  if (probeRoutes) await probeFormerHosts(round, localNetwork, probeRoutes);
}

/** True if this address of an interface, with its prefix length, is on one network with any target. */
function sharesNetworkWithTargets(cidr: string, batches: readonly ProbeBatch[]): boolean {
  const [text = '', length] = cidr.split('/');
  const address = parseAddress(text);
  if (!address.ok) return false;
  const network = enclosingPrefix(address.value, Number(length));
  return batches.some(({ targets }) => targets.some((each) => contains(network, each.address)));
}

async function probeLinks(round: ProbeRound, localNetwork: LocalNetwork): Promise<void> {
  const links = sharedLinks([round.pool], localNetwork);
  const devicesWithCarrier = new Set(
    Object.keys(networkInterfaces()).map((name) => name.split(':')[0]),
  );
  const all = round.batches.flatMap(({ targets }) => targets);
  const onLink = localNetwork.networks.flatMap(({ device, prefix }) => {
    // Skip the network's broadcast or anycast address, which the kernel routes to this host itself.
    const broadcastValue =
      sizeNumber(prefix) > 2 && (prefix.family === 4 ? lastAddress(prefix) : prefix).value;
    const targets = all.filter(
      ({ address }) => contains(prefix, address) && address.value !== broadcastValue,
    );
    if (devicesWithCarrier.has(device)) return targets.map((target) => ({ ...target, device }));
    // Fail for a missing carrier only on a link that other machines share. A bridge for this host's own containers has
    // no carrier while it is empty.
    if (targets.length === 0 || !links.some((link) => link.device === device)) return [];
    throw new Error(`${device} has no carrier`);
  });
  const targets = await filterCorrectlyRouted(onLink);
  const misrouted = new Map(
    onLink.filter((each) => findLink(links, each)).map((each) => [each.text, each.device]),
  );
  for (const { text } of targets) misrouted.delete(text);
  for (const batch of round.batches) {
    const misroutedAddress = batch.targets.find(
      (each) => misrouted.has(each.text) && !batch.excluded.has(each.text),
    )?.text;
    if (misroutedAddress !== undefined)
      batch.failure = `${misroutedAddress} is on the network of ${misrouted.get(misroutedAddress)}, but \`ip route get ${misroutedAddress}\` shows another route`;
  }
  recordAnswers(round, targets, await probe(targets, links, round.signal));
}

async function probeFormerHosts(
  round: ProbeRound,
  localNetwork: LocalNetwork,
  probeRoutes: ProbeRoutes,
): Promise<void> {
  const { pool, batches, hosts } = round;
  const paths = batches.map((batch) => {
    const { targets, prefix, holding } = batch;
    const formerHostEntries = [...(hosts[holding.prefix] ?? []), ...(hosts[holding.record] ?? [])];
    if (formerHostEntries.length === 0 && batch.paths.size === 0 && targets.length > 0)
      batch.failure ??= `the host of the former owner of ${prefix} is unknown, so it cannot be probed`;
    const routes = formerHostEntries.flatMap((hostEntry) =>
      probeRoutes.through(hostEntry, prefix, pool, localNetwork),
    );
    return { routes, targets };
  });
  try {
    for (let at = 0; paths.some(({ routes }) => at < routes.length); at++) {
      const temporaryRoutes = paths.flatMap(({ routes }) => routes[at] ?? []);
      await probeRoutes.set(temporaryRoutes, round.signal);
      const targets = paths.flatMap(({ routes: { [at]: route }, targets: all }) =>
        route === undefined ? [] : all.map((target) => ({ ...target, via: route.via })),
      );
      const routed = new Set(await filterCorrectlyRouted(targets));
      const misrouted = targets.find(
        (target) =>
          !routed.has(target) && !batches.some(({ excluded }) => excluded.has(target.text)),
      );
      if (misrouted !== undefined)
        throw new Error(`cannot route ${misrouted.text} via ${misrouted.via}`);
      recordAnswers(round, [...routed], await probe([...routed], [], round.signal));
    }
  } finally {
    await probeRoutes.clear();
  }
}

function recordAnswers(
  round: ProbeRound,
  probed: readonly ProbeTarget[],
  answered: readonly string[],
): void {
  const [reached, live] = [new Map(probed.map((each) => [each.text, each])), new Set(answered)];
  for (const batch of round.batches) {
    for (const { text } of batch.targets) {
      const path = reached.get(text);
      if (path !== undefined) batch.paths.add(path.via ? `via ${path.via}` : `on ${path.device}`);
      if (live.has(text)) batch.answered.add(text);
    }
  }
}

// This note lists the hosts on which containers of a block in hold-down may still run. The heir stores their addresses
// when it first sees the block, because `forget` removes the routes to them and a checkpoint drops their announcements.

const formerHostsNote = 'hosts of blocks in hold-down';
const formerHostsSchema = z.record(z.string(), z.array(z.array(z.string())));
/**
 * The most former owners of one block that the hold-down probe tries. A block has several if its heir was forgotten
 * during the hold-down.
 */
const maxFormerOwners = 4;

/**
 * Maps each record in hold-down to its former owners, latest first. Each owner is a list of its node addresses,
 * followed by its member id and any tunnel key. The prefix of a handover maps to the handover's target in the same way.
 */
type FormerHosts = Readonly<Record<RecordId, readonly (readonly string[])[]>>;

/** Returns a function that updates and returns the stored host addresses of the former owners of space in hold-down. */
function trackFormerHosts({ state, shell, env, log, routing }: Dependencies): () => FormerHosts {
  const stored = state.store.note(formerHostsNote);
  let knownFormerHosts: FormerHosts = formerHostsSchema.parse(
    JSON.parse((stored.ok && stored.value) || '{}'),
  );
  let lastInputs = '';
  return () => {
    const next: Record<RecordId, FormerHosts[RecordId]> = {};
    const { holdings } = shell.state.register.value.estate;
    const holdingsToTrack = holdings.filter(
      ({ use, promisedTo }) => use === 'resting' || promisedTo,
    );
    // Search for former owners only if something has changed, because the search reads the whole replicated set.
    const inputs = `${env.replica.size} ${JSON.stringify(holdingsToTrack)}`;
    if (inputs === lastInputs) return knownFormerHosts;
    lastInputs = inputs;
    let transfers: TransferRecords | undefined;
    for (const { prefix, record, use, promisedTo } of holdingsToTrack) {
      // Also remember the host of a handover's target. If the target is forgotten, the VM's address enters hold-down,
      // and no record names the target as a former owner.
      const target = promisedTo && env.replica.members.get(promisedTo.member);
      const targets = target ? [memberHostEntry(target, routing)] : knownFormerHosts[prefix];
      if (targets !== undefined) next[prefix] = targets;
      if (use !== 'resting') continue;
      if (knownFormerHosts[record] === undefined) transfers ??= transfersIn(env.replica);
      const hosts =
        knownFormerHosts[record] ?? formerOwnerHosts(env.replica, transfers, record, routing);
      if (hosts.length > 0) next[record] = hosts;
    }
    if (JSON.stringify(next) === JSON.stringify(knownFormerHosts)) return knownFormerHosts;
    knownFormerHosts = next;
    const written = state.store.putNotes({ [formerHostsNote]: JSON.stringify(next) });
    if (!written.ok) log.warn({}, `cannot store the ${formerHostsNote}: ${written.error.message}`);
    return knownFormerHosts;
  };
}

type TransferRecords = ReadonlyMap<RecordId, SignedRecord>;

/** The records that took space from a member without a grant. Their certificates name that member. */
function transfersIn(replica: Replica): TransferRecords {
  const transfers = new Map<RecordId, SignedRecord>();
  for (const id of replica.ids()) {
    const entry = replica.get(id);
    if (entry?.type === 'ownership' && ['reclaim', 'take-back'].includes(entry.body.kind))
      transfers.set(recordId(entry.body), entry);
  }
  return transfers;
}

/**
 * Lists a member's host addresses, followed by its id and any tunnel key. The tunnel's last working endpoint comes first, because the
 * hold-down probe uses the first suitable address.
 */
function memberHostEntry(
  { member, nodeAddresses: announced, tunnelKey }: MemberBody,
  routing: Dependencies['routing'],
): readonly string[] {
  const workingAddresses = announced.filter(
    (address) => address === routing?.probeRoutes?.endpointOf(member),
  );
  return [
    ...new Set([...workingAddresses, ...announced]),
    member,
    ...(tunnelKey ? [tunnelKey] : []),
  ];
}

function formerOwnerHosts(
  replica: Replica,
  transfers: TransferRecords | undefined,
  record: RecordId,
  routing: Dependencies['routing'],
): FormerHosts[RecordId] {
  const hosts: (readonly string[])[] = [];
  let entry = transfers?.get(record);
  while (entry !== undefined && hosts.length < maxFormerOwners) {
    const proof = entry.certificate && decodeProof(entry.certificate);
    const owner = proof?.ok ? replica.members.get(proof.value.owner) : undefined;
    if (owner !== undefined) hosts.push(memberHostEntry(owner, routing));
    entry = transfers?.get(entry.body.predecessors[0] ?? '');
  }
  return hosts;
}
