/**
 * Finds the foreign machines that use addresses of this node.
 *
 * Guarantee: a cached entry of the neighbour table is not enough to withhold an address. The entry may belong to a
 * container that has ended, on this node or on the block's previous owner. The survey makes the kernel repeat its ARP
 * or NDP request. An answer counts if this node owns the address and none of its containers can have sent the answer.
 * The exception is the first round on a node that has never allocated, which trusts cached entries.
 */
import { type Address, compareAddress, type Prefix, sizeNumber } from '@hedgerow/core/address';
import { lapSize } from '@hedgerow/core/internal/book';
import {
  keyOf,
  type NeighbourEntry,
  type NeighbourTable,
  type NeighbourTarget,
  parseArp,
  targetOf,
} from './kernel.ts';
import { type ArpProxy, findArpProxies, findLink, type PoolLink } from './links.ts';
import {
  confirmDelayMs,
  isMachineGone,
  isProbeDue,
  type Machine,
  recordAnswer,
  slowConfirmDelayMs,
} from './machines.ts';

/**
 * How this node uses an address. `free` and `allocated` apply to addresses that the node owns, and `other` to addresses
 * that it would never allocate.
 */
export type AddressUsage = 'free' | 'allocated' | 'other';

/** The foreign machines and ARP proxies that were found on this host's networks. */
export interface LanFindings {
  /** The foreign machines, in address order. */
  readonly machines: readonly Machine[];
  readonly proxies: readonly ArpProxy[];
}

/** What the search for foreign machines needs from the agent and the host. */
export interface SurveyDependencies {
  readonly kernel: NeighbourTable;
  links(): readonly PoolLink[];
  /** Returns a function that tells whether an address is free or allocated here. It is valid until the next `await`. */
  usageLookup(): (pool: string, address: Address) => AddressUsage;
  /** The MAC addresses of the container that has this address. Undefined if they cannot be determined. */
  macsOf(pool: string, address: Address): Promise<readonly string[] | undefined>;
  /** Returns the wall-clock time in milliseconds. */
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  /** Receives the findings at the end of each round that has read the neighbour table. */
  onFindings(findings: LanFindings): void;
}

/** Searches this host's networks for foreign machines that use this node's addresses. */
export interface Survey {
  /**
   * Runs one round of the search. With `isFull`, it reads the neighbour tables even if nothing seems to have changed.
   * Calls must not overlap.
   */
  scan(isFull: boolean): Promise<void>;
  /** Queues the free addresses of a block, so that the next calls of `scan` probe them. */
  probe(pool: string, block: Prefix): void;
  /** Drops what is known of the foreign machine at this address. The survey finds it anew if it answers again. */
  forget(text: string): void;
}

/** How long one round waits for ARP and NDP answers, in milliseconds. The next round finds later ones. */
const answerWaitMs = 100;
/** An address without an answer after this time is silent. By default, the kernel gives up after 3 s. */
const probeTimeoutMs = 4_000;
/** The interval between reads of the IPv6 neighbour table, in milliseconds. Each is costly because it starts `ip`. */
const fullScanIntervalMs = 10_000;
/** The most addresses to probe at once. Each takes one of the neighbour table's 1,024 default entries. */
export const maxProbes = 256;

interface Probe extends NeighbourTarget {
  readonly pool: string;
  /** The MAC address in the neighbour table, if it differs from those of the container that holds this IP address. */
  readonly foreignMac?: string;
}

interface PendingProbe extends Probe {
  readonly atMs: number;
  /**
   * False if the agent could not make the kernel repeat its ARP or NDP request. A cached neighbour entry then counts as
   * an answer.
   */
  readonly isFresh: boolean;
}

/**
 * Creates the search for foreign machines. `isUnused` says that this node has never allocated, so that the first round
 * can trust cached neighbour entries.
 */
export function createSurvey(
  ports: SurveyDependencies,
  remembered: readonly Machine[],
  isUnused: boolean,
): Survey {
  return new HostSurvey(ports, remembered, isUnused);
}

class HostSurvey implements Survey {
  readonly #ports: SurveyDependencies;
  /** The known foreign machines, by address. */
  readonly #machines: Map<string, Machine>;
  readonly #probedAtMs = new Map<string, number>();
  /** The neighbour table as last read. This map and the next three are indexed by `keyOf`. */
  #entries: ReadonlyMap<string, NeighbourEntry> = new Map();
  readonly #pendingProbes = new Map<string, PendingProbe>();
  readonly #probeQueue = new Map<string, Probe>();
  /**
   * For each allocated address, the MAC address from the neighbour table that was last checked against the container's
   * own. It avoids repeating that check.
   */
  readonly #checkedMacs = new Map<string, string>();
  readonly #proxyTestAtMs = new Map<string, number>();
  #arp = '';
  #fullScanAtMs = Number.NEGATIVE_INFINITY;
  #isUnused: boolean;

  constructor(ports: SurveyDependencies, remembered: readonly Machine[], isUnused: boolean) {
    this.#ports = ports;
    this.#machines = new Map(remembered.map((each) => [each.text, each]));
    this.#isUnused = isUnused;
  }

  probe(pool: string, block: Prefix): void {
    const links = this.#ports.links().filter((link) => link.pool === pool);
    // Of a larger block, containers get the first addresses.
    for (let at = 0; at < Math.min(sizeNumber(block), lapSize); at++) {
      const address = { family: block.family, value: block.value + BigInt(at) };
      const targets = links.map(({ device }) => targetOf(address, device));
      const target = targets.find((each) => findLink(links, each) !== undefined);
      if (target !== undefined) this.#probeQueue.set(keyOf(target), { ...target, pool });
    }
  }

  forget(text: string): void {
    this.#machines.delete(text);
    this.#report();
  }

  async scan(isFull: boolean): Promise<void> {
    if (!(await this.#read(isFull))) return;
    if (this.#isUnused) this.#trustCachedEntries();
    const followUpProbes = [...(await this.#suspectProbes()), ...this.#recheckProbes()];
    const probes = this.#dequeueProbes(followUpProbes.length);
    await this.#sendProbes([...followUpProbes, ...probes], this.#proxyTestTargets(probes));
    if (this.#pendingProbes.size > 0) {
      this.#setEntries(await this.#ports.kernel.table());
      this.#evaluateAnswers();
    }
    this.#report();
  }

  /** Reads the neighbour table. Returns false if nothing has changed and no work is pending. */
  async #read(isForced: boolean): Promise<boolean> {
    const { kernel, links, nowMs } = this.#ports;
    const hasFamily = (family: number): boolean =>
      links().some(({ prefix }) => prefix.family === family);
    const arp = hasFamily(4) ? kernel.arp() : '';
    const isFullScan = isForced || Math.abs(nowMs() - this.#fullScanAtMs) >= fullScanIntervalMs;
    const hasUnconfirmedMachine = [...this.#machines.values()].some((each) => each.confirmFromMs);
    const isBusy = this.#pendingProbes.size + this.#probeQueue.size > 0 || hasUnconfirmedMachine;
    if (!isFullScan && !isBusy && arp === this.#arp) return false;
    this.#arp = arp;
    if (isFullScan) this.#fullScanAtMs = nowMs();
    const ipv6Entries = [...this.#entries.values()].filter(({ address }) => address.family === 6);
    this.#setEntries(
      isFullScan && hasFamily(6) ? await kernel.table() : [...parseArp(arp), ...ipv6Entries],
    );
    return true;
  }

  #setEntries(all: readonly NeighbourEntry[]): void {
    const links = this.#ports.links();
    const inPools = all.filter((entry) => findLink(links, entry) !== undefined);
    this.#entries = new Map(inPools.map((entry) => [keyOf(entry), entry]));
    for (const key of this.#checkedMacs.keys())
      if (!this.#entries.has(key)) this.#checkedMacs.delete(key);
  }

  #proxies(): readonly ArpProxy[] {
    return this.#ports.links().flatMap((link) => findArpProxies(link, this.#entries));
  }

  /** Returns the neighbour entries for addresses of this node, except those of ARP proxies. */
  #ownEntries(): readonly (NeighbourEntry & {
    readonly pool: string;
    readonly usage: AddressUsage;
  })[] {
    const [links, usageOf] = [this.#ports.links(), this.#ports.usageLookup()];
    const proxies = this.#proxies();
    return [...this.#entries.values()].flatMap((entry) => {
      const pool = findLink(links, entry)?.pool;
      if (pool === undefined || isProxied(proxies, pool, entry.mac)) return [];
      const usage = usageOf(pool, entry.address);
      return usage === 'other' ? [] : [{ ...entry, pool, usage }];
    });
  }

  #trustCachedEntries(): void {
    this.#isUnused = false;
    for (const entry of this.#ownEntries()) {
      if (entry.state === 'static' || entry.usage !== 'free') continue;
      this.#machines.set(entry.text, toMachine(entry, entry.pool, this.#ports.nowMs()));
    }
  }

  async #suspectProbes(): Promise<readonly Probe[]> {
    const found: Probe[] = [];
    for (const { usage, state, mac, ...probe } of this.#ownEntries()) {
      const key = keyOf(probe);
      if (state === 'static' || this.#pendingProbes.has(key)) continue;
      if (this.#machines.get(probe.text)?.mac === mac) continue;
      if (usage === 'free') {
        this.#checkedMacs.delete(key);
        found.push(probe);
      } else if (this.#checkedMacs.get(key) !== mac) {
        this.#checkedMacs.set(key, mac);
        const containerMacs = await this.#ports.macsOf(probe.pool, probe.address);
        if (containerMacs?.includes(mac) === false) found.push({ ...probe, foreignMac: mac });
      }
    }
    return found;
  }

  #recheckProbes(): readonly Probe[] {
    const nowMs = this.#ports.nowMs();
    return [...this.#machines.values()].flatMap((machine) => {
      const { text, address, pool } = machine;
      if (!isProbeDue(machine, this.#probedAtMs.get(text) ?? 0, nowMs)) return [];
      // Find the link again: the address may have moved to another interface, or this host may have left the network.
      const links = this.#ports.links();
      const target = [machine, ...links]
        .map(({ device }) => targetOf(address, device))
        .find((each) => findLink(links, each) !== undefined);
      if (target === undefined && isMachineGone(machine, nowMs)) this.#machines.delete(text);
      if (target === undefined || this.#pendingProbes.has(keyOf(target))) return [];
      this.#probedAtMs.set(text, nowMs);
      return [{ ...target, pool }];
    });
  }

  /** Takes the next addresses to probe from the queue. Skips those with a neighbour entry, which `#suspectProbes` checks. */
  #dequeueProbes(otherCount: number): readonly Probe[] {
    const usageOf = this.#ports.usageLookup();
    const probes: Probe[] = [];
    for (const [key, probe] of this.#probeQueue) {
      if (this.#pendingProbes.size + otherCount + probes.length >= maxProbes) break;
      this.#probeQueue.delete(key);
      const isNew = !this.#entries.has(key) && !this.#pendingProbes.has(key);
      if (isNew && usageOf(probe.pool, probe.address) === 'free') probes.push(probe);
    }
    return probes;
  }

  /**
   * Chooses the addresses with which to test links for an ARP proxy. A link is tested when it is probed, or when one
   * MAC address has answered for two addresses, but at most every 10 minutes.
   */
  #proxyTestTargets(probes: readonly Probe[]): readonly NeighbourTarget[] {
    const nowMs = this.#ports.nowMs();
    return this.#ports.links().flatMap((link) => {
      const key = `${link.pool} ${link.device}`;
      if (Math.abs(nowMs - (this.#proxyTestAtMs.get(key) ?? 0)) < 600_000) return [];
      const isOnLink = (target: NeighbourTarget): boolean => findLink([link], target) !== undefined;
      const macs = [...this.#machines.values()].filter(isOnLink).map(({ mac }) => mac);
      const isProxy = findArpProxies(link, this.#entries).length > 0;
      if (!isProxy && new Set(macs).size === macs.length && !probes.some(isOnLink)) return [];
      this.#proxyTestAtMs.set(key, nowMs);
      return link.sampleTargets;
    });
  }

  async #sendProbes(
    questions: readonly Probe[],
    proxyTests: readonly NeighbourTarget[],
  ): Promise<void> {
    if (questions.length + proxyTests.length === 0) return;
    const { kernel, nowMs, sleep } = this.#ports;
    const isCached = (target: NeighbourTarget): boolean =>
      (this.#entries.get(keyOf(target))?.state ?? 'static') !== 'static';
    const cached = questions.filter(isCached);
    const isFresh = cached.length === 0 || (await kernel.reconfirm(cached));
    kernel.resolve([...questions.filter((each) => !isFresh || !isCached(each)), ...proxyTests]);
    for (const each of questions)
      this.#pendingProbes.set(keyOf(each), {
        ...each,
        atMs: nowMs(),
        isFresh: isFresh || !isCached(each),
      });
    await sleep(answerWaitMs);
  }

  #evaluateAnswers(): void {
    const [usageOf, nowMs] = [this.#ports.usageLookup(), this.#ports.nowMs()];
    for (const [key, pending] of this.#pendingProbes) {
      const { text, pool, address, isFresh } = pending;
      const entry = this.#entries.get(key);
      const isAnswer = entry !== undefined && (entry.state === 'reachable' || !isFresh);
      if (!isAnswer && Math.abs(nowMs - pending.atMs) < probeTimeoutMs) continue;
      this.#pendingProbes.delete(key);
      const known = this.#machines.get(text);
      const isForeign =
        isAnswer &&
        (usageOf(pool, address) === 'free' || [pending.foreignMac, known?.mac].includes(entry.mac));
      if (isForeign) {
        const delayMs = isFresh ? confirmDelayMs : slowConfirmDelayMs;
        this.#machines.set(text, recordAnswer(known, toMachine(entry, pool, nowMs), delayMs));
      } else if (known !== undefined && isMachineGone(known, nowMs)) this.#machines.delete(text);
    }
  }

  #report(): void {
    const [usageOf, proxies] = [this.#ports.usageLookup(), this.#proxies()];
    for (const { text, pool, address, mac } of this.#machines.values()) {
      if (isProxied(proxies, pool, mac) || usageOf(pool, address) === 'other')
        this.#machines.delete(text);
    }
    for (const text of this.#probedAtMs.keys())
      if (!this.#machines.has(text)) this.#probedAtMs.delete(text);
    // A static neighbour entry counts as a foreign machine for as long as it exists, and is never stored.
    const staticMachines = this.#ownEntries()
      .filter(({ state, usage }) => state === 'static' && usage === 'free')
      .filter(({ text }) => !this.#machines.has(text))
      .map((entry) => toMachine(entry, entry.pool, 0));
    const machines = [...this.#machines.values(), ...staticMachines];
    machines.sort((one, other) => compareAddress(one.address, other.address));
    this.#ports.onFindings({ machines, proxies });
  }
}

function toMachine(
  { text, address, device, mac }: NeighbourEntry,
  pool: string,
  seenAtMs: number,
): Machine {
  return { text, address, device, pool, mac, seenAtMs };
}

function isProxied(proxies: readonly ArpProxy[], pool: string, mac: string): boolean {
  return proxies.some((proxy) => proxy.pool === pool && proxy.mac === mac);
}
