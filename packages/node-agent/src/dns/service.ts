/**
 * Writes the DNS names of the cluster's containers to the hosts files that dnsmasq serves. While the option `dns` is
 * off, the task starts no timer and queries no member.
 */

import { existsSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { formatAddress } from '@hedgerow/core/address';
import { attachmentsPath, dnsProbePath } from '@hedgerow/core/internal/claims';
import { seemsAlive } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Condition, warning } from '@hedgerow/core/internal/diagnostics';
import type { Host } from '../containers/host.ts';
import { runLocation } from '../containers/locations.ts';
import { readProjectsAtRisk } from '../containers/rundir/dockerClashes.ts';
import {
  type DockerContainer,
  dockerNamesPath,
  isDockerEndpoint,
} from '../containers/rundir/dockerNames.ts';
import type { StatusMethods } from '../contract/status.ts';
import { findOwner, locateAddress } from '../member/addresses/addressViews.ts';
import type { Feature, FeatureTasks } from '../member/feature.ts';
import { namedMember } from '../member/status/peers.ts';
import { intervalTask, serializeRuns } from '../member/tasks/schedule.ts';
import { detach, reportBug } from '../support/bugs.ts';
import { nameOrId } from '../support/text.ts';
import { TokenBucket } from '../support/tokenBucket.ts';
import { TreeWatch } from '../support/treeWatch.ts';
import type { NameClaim } from './claims.ts';
import { readClaims, writeClaims } from './claimsFile.ts';
import { copiesToSend, type ServiceCopies } from './copies.ts';
import {
  readCopies,
  readCopiesInUse,
  removeCopies,
  writeCopies,
  writeCopiesInUse,
} from './copiesFile.ts';
import { NameExchange } from './exchange.ts';
import { clearHosts, readHosts, writeHosts } from './hostsFiles.ts';
import { localNames, servedMembers } from './local.ts';
import { type MemberRecords, recordsOf } from './names.ts';
import { ownContainers } from './ownContainers.ts';
import { type AttachedContainer, type PodmanClient, readPodmanClients } from './podmanClients.ts';
import { prunePodmanLabels } from './podmanLabels.ts';
import type { SentServiceCopy } from './sentCopies.ts';
import { type NameTable, nameTable } from './table.ts';

/** The delay before the DNS names are updated, so that one update covers several changes. Lists from Docker's driver and from members are complete, and do not wait. */
const batchDelayMs = 100;
/** The delay after an allocation for Docker. It has no name until the driver lists its container, which causes an update too. */
const dockerNameDelayMs = 2000;
/** During a long burst, the agent reads the claims and writes the files at these intervals, which bounds the cost. */
const burstIntervalsMs = { read: 350, write: 1000 };
/**
 * How often the agent rereads its claims and asks one member for its DNS names. Events normally trigger the updates, so
 * this only makes up for a missed event.
 */
const refreshIntervalMs = 120_000;
/** How often the agent reads the names on Podman's own networks, and looks for a stopped copy's removal. No driver tells it of either. */
const podmanPollMs = 5000;
/** The delay before a failed update of the DNS names is retried. */
const retryMs = 5000;
/**
 * After a start, all members count as reachable for this long, so that a DNS name with containers on several members
 * keeps all its addresses.
 */
const connectGraceMs = 5000;

/** Creates the running feature. While the option `dns` is off, it answers other members with an empty list. */
export function serveDnsNames(parts: Host): Feature {
  return new DnsNameService(parts);
}

type DnsJob = 'read' | 'write';

class DnsNameService implements Feature {
  readonly #parts: Host;
  readonly #exchange: NameExchange;
  readonly #watches: readonly TreeWatch[];
  readonly #scheduleRead = this.#createScheduler('read', () => this.#readClaims());
  readonly #scheduleWrite = this.#createScheduler('write', () => this.#writeFiles());
  readonly #read = (): void => this.#scheduleRead(batchDelayMs);
  readonly #write = (): void => this.#scheduleWrite(batchDelayMs);
  readonly #refresh = intervalTask(refreshIntervalMs, () => {
    this.#exchange.refreshNext();
    this.#read();
    this.#write();
  });
  readonly #podmanPoll = intervalTask(podmanPollMs, () => this.#readPodman());
  readonly #warnings: Record<DnsJob, readonly Condition[]> = { read: [], write: [] };
  #table: NameTable | undefined;
  #containers: readonly DockerContainer[] | undefined;
  #attached: readonly AttachedContainer[] = [];
  #podmanClients: readonly PodmanClient[] = [];
  #isConnecting = true;
  #isRunning = false;
  /**
   * dnsmasq starts with the first hosts file, which must wait for the rules that close its port to other machines. The
   * files of an earlier start are served already, so their updates do not wait.
   */
  #mayServe = false;

  constructor(parts: Host) {
    this.#parts = parts;
    this.#exchange = new NameExchange({
      self: parts.state.key.member,
      query: (member, question) => parts.transport.query(member, question),
      ownerOf: (address) => ownerOf(parts, address),
      claims: () => (this.#isRunning ? this.#claims() : []),
      copies: () => (parts.options.dns === 'on' ? this.#sentCopies() : []),
      onChange: () => this.#scheduleWrite(0),
    });
    const place = runLocation(parts);
    this.#watches = [
      new TreeWatch(
        attachmentsPath(place),
        2,
        (path) => this.#scheduleRead(readDelayMs(path)),
        isDockerAttachment,
      ),
      new TreeWatch(dirname(dockerNamesPath(place.root)), 0, () => this.#scheduleRead(0)),
    ];
  }

  tasks(): FeatureTasks {
    return { afterReducer: [this] };
  }

  methods(): Pick<StatusMethods, 'dnsNames'> {
    return { dnsNames: () => this.#table?.rows() ?? [] };
  }

  warnings(): readonly Condition[] {
    const atRisk = readProjectsAtRisk(runLocation(this.#parts).root);
    return [
      ...atRisk.map((project) => warning('dns-conflict', 'refused', project)),
      ...Object.values(this.#warnings).flat(),
      ...(this.#table?.warnings ?? []),
    ];
  }

  start(): void {
    if (this.#parts.options.dns !== 'on') {
      this.#clear();
      return;
    }
    for (const event of ['ownership', 'pools'] as const)
      this.#parts.events.on(event, () => this.#exchange.ownershipChanged());
    this.#parts.events.on('members', this.#write);
    this.#isRunning = true;
    this.#mayServe = existsSync(dnsProbePath(runLocation(this.#parts).root));
    this.#updateMembers();
    this.#read();
    this.#write();
    this.#refresh.start();
    this.#podmanPoll.start();
    Promise.resolve(this.#parts.routing?.firewallWritten)
      .then(() => {
        this.#mayServe = true;
        this.#write();
      })
      .catch(reportBug);
    setTimeout(() => {
      this.#isConnecting = false;
      this.#write();
    }, connectGraceMs).unref();
  }

  stop(): void {
    this.#isRunning = false;
    for (const part of [this.#refresh, this.#podmanPoll, this.#exchange, ...this.#watches])
      part.stop();
    // Clear all DNS names if this node has departed, because `leave` removes the rules that keep other machines from
    // querying dnsmasq.
    const { env, state } = this.#parts;
    if (env.replica.registers.isGone(state.key.member)) this.#clear();
  }

  connected(member: MemberId): void {
    detach(this.#exchange.refresh(member));
    this.#write();
  }

  /** If several members have the same DNS name, the reachable ones take precedence. */
  disconnected(): void {
    this.#write();
  }

  answer(question: Uint8Array, from: MemberId): Uint8Array | undefined {
    return this.#exchange.answer(question, from);
  }

  /**
   * Returns a function that schedules `work`, and merges calls into one run at the earliest of their times. `work`
   * returns the warnings that apply until its next run.
   */
  #createScheduler(
    job: DnsJob,
    work: () => Promise<readonly Condition[]> | readonly Condition[],
  ): (delayMs: number) => void {
    const rateLimit = new TokenBucket(burstIntervalsMs[job]);
    let timer: NodeJS.Timeout | undefined;
    let dueMs = Infinity;
    const run = serializeRuns(async () => {
      if (!this.#isRunning) return;
      try {
        this.#warnings[job] = await work();
      } catch (error) {
        this.#fail(job, error as Error);
        schedule(retryMs);
      }
      await rateLimit.pause();
    });
    const schedule = (delayMs: number): void => {
      if (!this.#isRunning || performance.now() + delayMs >= dueMs) return;
      dueMs = performance.now() + delayMs;
      clearTimeout(timer);
      timer = setTimeout(() => {
        dueMs = Infinity;
        detach(run(false));
      }, delayMs).unref();
    };
    return schedule;
  }

  async #readClaims(): Promise<readonly Condition[]> {
    for (const watch of this.#watches) watch.renew();
    const rows = await this.#parts.runDirectory.listAddresses();
    const place = runLocation(this.#parts);
    const isInPool = (address: string): boolean => ownerOf(this.#parts, address) !== undefined;
    const { list, projects, containers, attached, isPending, warnings } = localNames(
      place,
      rows,
      isInPool,
    );
    this.#exchange.publish(list, projects);
    if (!isDeepStrictEqual(containers, this.#containers)) this.#write();
    this.#containers = containers;
    this.#attached = attached;
    this.#readPodman();
    if (isPending) setTimeout(this.#read, retryMs).unref();
    prunePodmanLabels(
      place.root,
      rows.map(({ container }) => container),
    );
    return warnings;
  }

  #readPodman(): void {
    const clients = readPodmanClients(this.#attached, this.#podmanClients);
    const hasStoppedCopy = this.#table?.copies.some(({ copies }) =>
      copies.some(({ id, state }) => id !== undefined && state === 'stopped'),
    );
    if (hasStoppedCopy || !isDeepStrictEqual(clients, this.#podmanClients)) this.#write();
    this.#podmanClients = clients;
  }

  #updateMembers(): readonly Condition[] {
    const { members, warnings } = servedMembers(currentMembers(this.#parts));
    this.#exchange.setMembers(members, (member) =>
      readHosts(runLocation(this.#parts).root, member),
    );
    return warnings;
  }

  #writeFiles(): readonly Condition[] {
    const warnings = this.#updateMembers();
    const { shell, env, options } = this.#parts;
    const { state } = shell;
    const isReachable = (member: MemberId): boolean =>
      member === state.member || this.#isConnecting || seemsAlive({ state, env }, member);
    const sentBefore = this.#sentCopies();
    this.#table = nameTable({
      byMember: this.#exchange.byMember(),
      claims: this.#claims(),
      received: this.#exchange.takeClaims(),
      containers: this.#containers ?? [],
      own: ownContainers(this.#containers, this.#attached),
      podmanClients: this.#podmanClients,
      self: state.member,
      copiesBefore: this.#copies(),
      inUseBefore: this.#table?.inUse ?? readCopiesInUse(options.stateDir),
      servedBefore: this.#table?.served ?? this.#servedAtStart(),
      isInPool: (address) => ownerOf(this.#parts, address) !== undefined,
      nowMs: Date.now(),
      isReachable,
      hostOf: (member) => nameOrId(namedMember(env, member)),
    });
    if (!isDeepStrictEqual(this.#sentCopies(), sentBefore)) this.#exchange.announce();
    this.#confirmCopies();
    if (this.#mayServe) writeHosts(runLocation(this.#parts).root, this.#table.served);
    writeClaims(options.stateDir, this.#table.claims);
    writeCopies(options.stateDir, this.#table.copies);
    writeCopiesInUse(options.stateDir, this.#table.inUse);
    return warnings;
  }

  /** Asks the members of newly seen copies once more, because only a reply proves that the copies run together. */
  #confirmCopies(): void {
    const unconfirmedCopies = this.#copies()
      .flatMap(({ copies }) => copies)
      .filter(({ state, firstSeenIn }) => state === 'running' && firstSeenIn !== undefined);
    for (const { member } of unconfirmedCopies) detach(this.#exchange.refresh(member));
  }

  #copies(): readonly ServiceCopies[] {
    return this.#table?.copies ?? readCopies(this.#parts.options.stateDir);
  }

  #sentCopies(): readonly SentServiceCopy[] {
    return copiesToSend(this.#copies(), this.#parts.state.key.member);
  }

  #servedAtStart(): MemberRecords {
    const { root } = runLocation(this.#parts);
    const members = [...this.#exchange.byMember().keys()];
    return new Map(members.map((member) => [member, recordsOf(readHosts(root, member))]));
  }

  #claims(): readonly NameClaim[] {
    return this.#table?.claims ?? readClaims(this.#parts.options.stateDir);
  }

  #clear(): void {
    try {
      clearHosts(runLocation(this.#parts).root);
      removeCopies(this.#parts.options.stateDir);
    } catch (error) {
      this.#fail('write', error as Error);
    }
  }

  #fail(job: DnsJob, { message }: Error): void {
    this.#warnings[job] = [warning('dns-incomplete', 'files', { detail: message })];
  }
}

/** True for the directory of an allocation of the Docker driver, which has one address and no names. */
function isDockerAttachment(path: string): boolean {
  const [container = ''] = basename(path).split(':');
  return isDockerEndpoint(basename(dirname(path)), container);
}

/** Returns how long the names may wait after a change to this path among the attachments. */
function readDelayMs(path: string | undefined): number {
  return path && isDockerAttachment(path) && existsSync(path) ? dockerNameDelayMs : batchDelayMs;
}

/** Lists this node, and then the other members that have neither ended nor been revoked, by id. */
function currentMembers({ env, state }: Host): readonly MemberId[] {
  const { members, admissions, registers } = env.replica;
  const self = state.key.member;
  const others = [...members.keys()].filter(
    (member) => member !== self && admissions.isAdmitted(member) && !registers.isGone(member),
  );
  return [self, ...others.sort()];
}

function ownerOf(parts: Host, text: string): MemberId | undefined {
  const located = locateAddress(parts, text);
  if (!located.ok) return undefined;
  const { pool, address } = located.value;
  return pool && formatAddress(address) === text
    ? findOwner(parts, pool, address)?.member
    : undefined;
}
