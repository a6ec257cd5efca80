/**
 * Finds the foreign machines that use addresses of this node.
 *
 * Guarantee: a cached entry of the neighbour table is not enough to withhold an address. The entry may belong to a
 * container that has ended, on this node or on the block's previous owner. The survey makes the kernel repeat its ARP
 * or NDP request. An answer counts if this node owns the address and none of its containers can have sent the answer.
 * The exception is the first round on a node that has never allocated, which trusts cached entries.
 */
import { type Address, compareAddress, type Prefix, sizeNumber } from '@hedgerow/core/address';
import { type Entry, type Kernel, keyOf, parseArp, type Target, targetOf } from './kernel.ts';
import { type ArpProxy, type Link, linkOf, proxiesOn } from './links.ts';
import {
  answered,
  confirmMs,
  isDue,
  isMachineGone,
  type Machine,
  slowConfirmMs,
} from './machines.ts';

/**
 * How this node uses an address. `free` and `allocated` apply to addresses that the node owns, and `other` to addresses
 * that it would never allocate.
 */
export type Standing = 'free' | 'allocated' | 'other';

/** The foreign machines and ARP proxies that were found on this host's networks. */
export interface Findings {
  /** The foreign machines, in address order. */
  readonly machines: readonly Machine[];
  readonly proxies: readonly ArpProxy[];
}

/** What the search for foreign machines needs from the agent and the host. */
export interface SurveyPorts {
  readonly kernel: Kernel;
  links(): readonly Link[];
  /** Returns a function that tells whether an address is free or allocated here. It is valid until the next `await`. */
  standings(): (pool: string, address: Address) => Standing;
  /** The MAC addresses of the container that has this address. Undefined if they cannot be determined. */
  macsOf(pool: string, address: Address): Promise<readonly string[] | undefined>;
  /** Returns the wall-clock time in milliseconds. */
  nowMs(): number;
  sleep(ms: number): Promise<void>;
  /** Receives the findings at the end of each round that has read the neighbour table. */
  onFindings(findings: Findings): void;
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
const answerMs = 100;
/** An address without an answer after this time is silent. By default, the kernel gives up after 3 s. */
const silentMs = 4_000;
/** The interval between reads of the IPv6 neighbour table, in milliseconds. Each is costly because it starts `ip`. */
const fullScanIntervalMs = 10_000;
/** The most addresses to probe at once. Each takes one of the neighbour table's 1,024 default entries. */
export const maxProbes = 256;

interface Question extends Target {
  readonly pool: string;
  /** The MAC address in the neighbour table, if it differs from those of the container that holds this IP address. */
  readonly foreignMac?: string;
}

interface PendingProbe extends Question {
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
  ports: SurveyPorts,
  remembered: readonly Machine[],
  isUnused: boolean,
): Survey {
  return new HostSurvey(ports, remembered, isUnused);
}

class HostSurvey implements Survey {
  readonly #ports: SurveyPorts;
  /** The known foreign machines, by address. */
  readonly #machines: Map<string, Machine>;
  readonly #probedAtMs = new Map<string, number>();
  /** The neighbour table as last read. This map and the next three are indexed by `keyOf`. */
  #entries: ReadonlyMap<string, Entry> = new Map();
  readonly #pendingProbes = new Map<string, PendingProbe>();
  readonly #toProbe = new Map<string, Question>();
  /**
   * For each allocated address, the MAC address from the neighbour table that was last checked against the container's
   * own. It avoids repeating that check.
   */
  readonly #compared = new Map<string, string>();
  readonly #controlledAtMs = new Map<string, number>();
  #arp = '';
  #fullAtMs = Number.NEGATIVE_INFINITY;
  #isUnused: boolean;

  constructor(ports: SurveyPorts, remembered: readonly Machine[], isUnused: boolean) {
    this.#ports = ports;
    this.#machines = new Map(remembered.map((each) => [each.text, each]));
    this.#isUnused = isUnused;
  }

  probe(pool: string, block: Prefix): void {
    const links = this.#ports.links().filter((link) => link.pool === pool);
    for (let at = 0; at < sizeNumber(block); at++) {
      const address = { family: block.family, value: block.value + BigInt(at) };
      const targets = links.map(({ device }) => targetOf(address, device));
      const target = targets.find((each) => linkOf(links, each) !== undefined);
      if (target !== undefined) this.#toProbe.set(keyOf(target), { ...target, pool });
    }
  }

  forget(text: string): void {
    this.#machines.delete(text);
    this.#report();
  }

  async scan(isFull: boolean): Promise<void> {
    if (!(await this.#read(isFull))) return;
    if (this.#isUnused) this.#believeTable();
    const questions = [...(await this.#suspects()), ...this.#rechecks()];
    const probes = this.#probes(questions.length);
    await this.#sendProbes([...questions, ...probes], this.#controls(probes));
    if (this.#pendingProbes.size > 0) {
      this.#setEntries(await this.#ports.kernel.table());
      this.#evaluateAnswers();
    }
    this.#report();
  }

  /** Reads the neighbour table. Returns false if nothing has changed and no work is pending. */
  async #read(isForced: boolean): Promise<boolean> {
    const { kernel, links, nowMs } = this.#ports;
    const has = (family: number): boolean => links().some(({ prefix }) => prefix.family === family);
    const arp = has(4) ? kernel.arp() : '';
    const isFull = isForced || Math.abs(nowMs() - this.#fullAtMs) >= fullScanIntervalMs;
    const isUnconfirmed = [...this.#machines.values()].some((each) => each.confirmFromMs);
    const isBusy = this.#pendingProbes.size + this.#toProbe.size > 0 || isUnconfirmed;
    if (!isFull && !isBusy && arp === this.#arp) return false;
    this.#arp = arp;
    if (isFull) this.#fullAtMs = nowMs();
    const six = [...this.#entries.values()].filter(({ address }) => address.family === 6);
    this.#setEntries(isFull && has(6) ? await kernel.table() : [...parseArp(arp), ...six]);
    return true;
  }

  #setEntries(all: readonly Entry[]): void {
    const links = this.#ports.links();
    const inPools = all.filter((entry) => linkOf(links, entry) !== undefined);
    this.#entries = new Map(inPools.map((entry) => [keyOf(entry), entry]));
    for (const key of this.#compared.keys())
      if (!this.#entries.has(key)) this.#compared.delete(key);
  }

  #proxies(): readonly ArpProxy[] {
    return this.#ports.links().flatMap((link) => proxiesOn(link, this.#entries));
  }

  /** Returns the neighbour entries for addresses of this node, except those of ARP proxies. */
  #ownEntries(): readonly (Entry & { readonly pool: string; readonly standing: Standing })[] {
    const [links, standingOf] = [this.#ports.links(), this.#ports.standings()];
    const proxies = this.#proxies();
    return [...this.#entries.values()].flatMap((entry) => {
      const pool = linkOf(links, entry)?.pool;
      if (pool === undefined || isProxied(proxies, pool, entry.mac)) return [];
      const standing = standingOf(pool, entry.address);
      return standing === 'other' ? [] : [{ ...entry, pool, standing }];
    });
  }

  #believeTable(): void {
    this.#isUnused = false;
    for (const entry of this.#ownEntries()) {
      if (entry.state === 'static' || entry.standing !== 'free') continue;
      this.#machines.set(entry.text, seen(entry, entry.pool, this.#ports.nowMs()));
    }
  }

  async #suspects(): Promise<readonly Question[]> {
    const found: Question[] = [];
    for (const { standing, state, mac, ...question } of this.#ownEntries()) {
      const key = keyOf(question);
      if (state === 'static' || this.#pendingProbes.has(key)) continue;
      if (this.#machines.get(question.text)?.mac === mac) continue;
      if (standing === 'free') {
        this.#compared.delete(key);
        found.push(question);
      } else if (this.#compared.get(key) !== mac) {
        this.#compared.set(key, mac);
        const own = await this.#ports.macsOf(question.pool, question.address);
        if (own?.includes(mac) === false) found.push({ ...question, foreignMac: mac });
      }
    }
    return found;
  }

  #rechecks(): readonly Question[] {
    const nowMs = this.#ports.nowMs();
    return [...this.#machines.values()].flatMap((machine) => {
      const { text, address, pool } = machine;
      if (!isDue(machine, this.#probedAtMs.get(text) ?? 0, nowMs)) return [];
      // Find the link again: the address may have moved to another interface, or this host may have left the network.
      const links = this.#ports.links();
      const target = [machine, ...links]
        .map(({ device }) => targetOf(address, device))
        .find((each) => linkOf(links, each) !== undefined);
      if (target === undefined && isMachineGone(machine, nowMs)) this.#machines.delete(text);
      if (target === undefined || this.#pendingProbes.has(keyOf(target))) return [];
      this.#probedAtMs.set(text, nowMs);
      return [{ ...target, pool }];
    });
  }

  /** Takes the next addresses to probe from the queue. Skips those with a neighbour entry, which `#suspects` checks. */
  #probes(others: number): readonly Question[] {
    const standingOf = this.#ports.standings();
    const probes: Question[] = [];
    for (const [key, question] of this.#toProbe) {
      if (this.#pendingProbes.size + others + probes.length >= maxProbes) break;
      this.#toProbe.delete(key);
      const isNew = !this.#entries.has(key) && !this.#pendingProbes.has(key);
      if (isNew && standingOf(question.pool, question.address) === 'free') probes.push(question);
    }
    return probes;
  }

  /**
   * Chooses the addresses with which to test links for an ARP proxy. A link is tested when it is probed, or when one
   * MAC address has answered for two addresses, but at most every 10 minutes.
   */
  #controls(probes: readonly Question[]): readonly Target[] {
    const nowMs = this.#ports.nowMs();
    return this.#ports.links().flatMap((link) => {
      const key = `${link.pool} ${link.device}`;
      if (Math.abs(nowMs - (this.#controlledAtMs.get(key) ?? 0)) < 600_000) return [];
      const isOnLink = (target: Target): boolean => linkOf([link], target) !== undefined;
      const macs = [...this.#machines.values()].filter(isOnLink).map(({ mac }) => mac);
      const isProxy = proxiesOn(link, this.#entries).length > 0;
      if (!isProxy && new Set(macs).size === macs.length && !probes.some(isOnLink)) return [];
      this.#controlledAtMs.set(key, nowMs);
      return link.controls;
    });
  }

  async #sendProbes(questions: readonly Question[], controls: readonly Target[]): Promise<void> {
    if (questions.length + controls.length === 0) return;
    const { kernel, nowMs, sleep } = this.#ports;
    const isCached = (target: Target): boolean =>
      (this.#entries.get(keyOf(target))?.state ?? 'static') !== 'static';
    const cached = questions.filter(isCached);
    const isFresh = cached.length === 0 || (await kernel.reconfirm(cached));
    kernel.resolve([...questions.filter((each) => !isFresh || !isCached(each)), ...controls]);
    for (const each of questions)
      this.#pendingProbes.set(keyOf(each), {
        ...each,
        atMs: nowMs(),
        isFresh: isFresh || !isCached(each),
      });
    await sleep(answerMs);
  }

  #evaluateAnswers(): void {
    const [standingOf, nowMs] = [this.#ports.standings(), this.#ports.nowMs()];
    for (const [key, pending] of this.#pendingProbes) {
      const { text, pool, address, isFresh } = pending;
      const entry = this.#entries.get(key);
      const isAnswer = entry !== undefined && (entry.state === 'reachable' || !isFresh);
      if (!isAnswer && Math.abs(nowMs - pending.atMs) < silentMs) continue;
      this.#pendingProbes.delete(key);
      const known = this.#machines.get(text);
      const isForeign =
        isAnswer &&
        (standingOf(pool, address) === 'free' ||
          [pending.foreignMac, known?.mac].includes(entry.mac));
      if (isForeign) {
        const afterMs = isFresh ? confirmMs : slowConfirmMs;
        this.#machines.set(text, answered(known, seen(entry, pool, nowMs), afterMs));
      } else if (known !== undefined && isMachineGone(known, nowMs)) this.#machines.delete(text);
    }
  }

  #report(): void {
    const [standingOf, proxies] = [this.#ports.standings(), this.#proxies()];
    for (const { text, pool, address, mac } of this.#machines.values()) {
      if (isProxied(proxies, pool, mac) || standingOf(pool, address) === 'other')
        this.#machines.delete(text);
    }
    for (const text of this.#probedAtMs.keys())
      if (!this.#machines.has(text)) this.#probedAtMs.delete(text);
    // A static neighbour entry counts as a foreign machine for as long as it exists, and is never stored.
    const written = this.#ownEntries()
      .filter(({ state, standing }) => state === 'static' && standing === 'free')
      .filter(({ text }) => !this.#machines.has(text))
      .map((entry) => seen(entry, entry.pool, 0));
    const machines = [...this.#machines.values(), ...written];
    machines.sort((one, other) => compareAddress(one.address, other.address));
    this.#ports.onFindings({ machines, proxies });
  }
}

function seen({ text, address, device, mac }: Entry, pool: string, seenAtMs: number): Machine {
  return { text, address, device, pool, mac, seenAtMs };
}

function isProxied(proxies: readonly ArpProxy[], pool: string, mac: string): boolean {
  return proxies.some((proxy) => proxy.pool === pool && proxy.mac === mac);
}
