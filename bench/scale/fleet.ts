// A cluster of real agents whose members are replaced and restarted, with a check that no address is in use twice.
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../packages/core/src/index.ts';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { createNode } from '../../tests/support/testNode.ts';
import { logProgress, median } from '../page.ts';
import { Member, operationTimeoutMs, pidNamespacePrefix } from './member.ts';

/** The size of a block, so that every round makes each agent write its register. */
export const addressesPerRound = 16;
/**
 * The most agents that join together. Larger waves starve the agents on two cores, which then repeat handshakes and
 * requests for space that have timed out.
 */
export const maxWaveSize = 8;
/** One in so many members is a sponsor. */
export const membersPerSponsor = 12;
/** The agents' files are in memory, because real hosts do not wait for each other's disk. */
export const filesRoot = '/dev/shm';
/** How many `join` commands, departures or allocations run at a time. */
const concurrency = 8;
const retryPauseMs = 3000;
const pool = 'default=10.0.0.0/14,block=28,rest=1s';

type Operation = 'join' | 'start' | 'allocate' | 'leave' | 'forget';

/** Works through the items with `concurrency` workers. */
async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const remaining = items.values();
  const worker = async (): Promise<void> => {
    for (const item of remaining) await work(item);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}

async function createToken({ node }: Member, ...flags: readonly string[]): Promise<string> {
  return (await node.json<{ token: string }>('token', 'create', ...flags)).token;
}

/** The agents of one cluster. Its sponsors, of which the founder is one, are never replaced or restarted. */
export class Fleet {
  /** Has one element for each retry. */
  readonly retried: Operation[] = [];
  /** The operations that did not succeed within `operationTimeoutMs`. */
  readonly failed: Operation[] = [];
  /** Describes each allocation of an address that was in use. */
  readonly duplicates: string[] = [];
  readonly #cleanup: Cleanup;
  readonly #size: number;
  /** Further flags of every agent. */
  readonly #flags: readonly string[];
  readonly #home = mkdtempSync(join(filesRoot, 'hedgerow-scale-'));
  /** Includes the members that have departed. */
  readonly #created: Member[] = [];
  /** The current members, oldest first. */
  readonly #members = new Set<Member>();
  /** The name of the node that uses each address. */
  readonly #users = new Map<string, string>();
  /** Has one token of each sponsor. */
  readonly #tokens: string[] = [];
  #isStopped = false;

  constructor(cleanup: Cleanup, size: number, flags: readonly string[] = []) {
    this.#cleanup = cleanup;
    this.#size = size;
    this.#flags = flags;
    cleanup.add(this.#home, () => rmSync(this.#home, { recursive: true, force: true }));
  }

  async form(): Promise<void> {
    const founder = await this.#create('sponsor');
    await founder.node.init(pool);
    await this.#start([founder]);
    const sponsors = Math.ceil(this.#size / membersPerSponsor);
    const sponsorToken = await createToken(founder, '--role', 'sponsor');
    await this.#joinInWaves(sponsors - 1, 'sponsor', [sponsorToken]);
    // Only its creator accepts a token with limited uses, which spreads the joins evenly.
    for (const sponsor of this.#members)
      this.#tokens.push(await createToken(sponsor, '--uses', `${2 * this.#size}`));
    await this.#joinInWaves(this.#size - sponsors, 'member', this.#tokens);
  }

  /** A rolling replacement. A wave kills at most one member, because several deaths could cost a register its quorum. */
  async replaceThird(): Promise<void> {
    const remaining = [...this.#oldestThird()];
    const killed = remaining.filter((_, at) => at % 20 === 0);
    while (remaining.length > 0) {
      const wave = remaining.splice(0, maxWaveSize);
      await inParallel(wave, (member) =>
        killed.includes(member) ? this.#forget(member) : this.#leave(member),
      );
      await this.#joinInWaves(wave.length, 'member', this.#tokens);
    }
  }

  async restartThird(): Promise<void> {
    const restarted = this.#oldestThird();
    await Promise.all(restarted.map((member) => member.kill()));
    await this.#start(restarted);
  }

  /** Allocates one round of addresses on every member. */
  async allocateEverywhere(): Promise<void> {
    await inParallel([...this.#members], async (member) => {
      const total = member.addresses.size + addressesPerRound;
      await this.#retry('allocate', member, () => this.#allocateUpTo(total, member));
    });
  }

  /** The CPU time of all agents so far. */
  cpuMs(): number {
    return this.#created.reduce((sum, member) => sum + member.usage().cpuMs, 0);
  }

  medianResidentMb(): number {
    return median([...this.#members].map((member) => member.usage().residentMb));
  }

  pids(): readonly number[] {
    return [...this.#members].flatMap((member) => member.pid() ?? []);
  }

  addressCount(): number {
    return this.#users.size;
  }

  copyLogs(directory: string): void {
    for (const name of this.#logNames()) cpSync(join(this.#home, name), join(directory, name));
  }

  /** The size of all agents' logs. */
  logBytes(): number {
    return this.#logNames().reduce((sum, name) => sum + statSync(join(this.#home, name)).size, 0);
  }

  /** Kills all agents. No operation is tried after that. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#created.map((member) => member.kill()));
  }

  #logNames(): readonly string[] {
    return readdirSync(this.#home).filter((name) => name.endsWith('.log'));
  }

  #oldestThird(): readonly Member[] {
    const sponsors = this.#tokens.length;
    return [...this.#members].slice(sponsors, sponsors + Math.round(this.#size / 3));
  }

  /** Repeats the work until it succeeds or `operationTimeoutMs` has passed. Returns whether it succeeded. */
  async #retry(
    operation: Operation,
    { name }: Member,
    work: () => Promise<unknown>,
  ): Promise<boolean> {
    const deadlineMs = performance.now() + operationTimeoutMs;
    while (!this.#isStopped) {
      try {
        await work();
        return true;
      } catch (error) {
        const isLate = performance.now() > deadlineMs;
        const reason = (error as Error).message.split('\n').at(-1)?.slice(-300);
        logProgress(`${name}: ${operation} ${isLate ? 'FAILED' : 'is retried'}: ${reason}`);
        (isLate ? this.failed : this.retried).push(operation);
        if (isLate) return false;
      }
      await sleep(retryPauseMs);
    }
    throw new Error('The benchmark was stopped.');
  }

  /** Plain members get a lower priority. With an equal share of the CPUs, a sponsor's handshakes would time out. */
  async #create(role: 'sponsor' | 'member'): Promise<Member> {
    const prefix =
      role === 'sponsor' ? pidNamespacePrefix : ['nice', '-n', '5', ...pidNamespacePrefix];
    const name = `n${this.#created.length}`;
    const member = new Member(await createNode(this.#cleanup, this.#home, name, prefix));
    this.#created.push(member);
    return member;
  }

  /** Runs `join` for new nodes, with the tokens in turn. Returns those that were admitted. */
  async #admit(
    count: number,
    role: 'sponsor' | 'member',
    tokens: readonly string[],
  ): Promise<Member[]> {
    const created: Member[] = [];
    while (created.length < count) created.push(await this.#create(role));
    const admitted: Member[] = [];
    await inParallel(created, async (member) => {
      const token = tokens[this.#created.indexOf(member) % tokens.length] ?? '';
      if (await this.#retry('join', member, () => member.join(token))) admitted.push(member);
    });
    logProgress(`${admitted.length} nodes are admitted`);
    return admitted;
  }

  /** A wave at most triples the cluster, so that no donor serves many nodes at once. */
  async #joinInWaves(
    count: number,
    role: 'sponsor' | 'member',
    tokens: readonly string[],
  ): Promise<void> {
    for (let remaining = count; remaining > 0;) {
      const wave = Math.min(remaining, maxWaveSize, 2 * this.#members.size);
      await this.#start(await this.#admit(wave, role, tokens));
      remaining -= wave;
      logProgress(
        `${this.#members.size} members, ${(this.cpuMs() / 1000).toFixed(0)} s of CPU so far`,
      );
    }
  }

  async #start(wave: readonly Member[]): Promise<void> {
    let ready = 0;
    const start = async (member: Member): Promise<void> => {
      this.#members.add(member);
      if (await this.#retry('start', member, () => member.start(this.#flags)))
        logProgress(`${member.name} is ready, ${++ready} of ${wave.length}`);
    };
    await Promise.all(wave.map(start));
  }

  async #allocateUpTo(total: number, { node, name, addresses }: Member): Promise<void> {
    const allocator = must(openAllocator({ runDir: node.place.runDir, network: 'pods' }));
    while (addresses.size < total) {
      const attachment = `c${addresses.size}`;
      const request = { attachment, pools: ['default'], waitMs: 60_000 };
      for (const { address } of must(await allocator.allocate(request))) {
        const user = this.#users.get(address);
        if (user !== undefined) this.duplicates.push(`${address} is in use on ${user} and ${name}`);
        this.#users.set(address, name);
        addresses.set(attachment, address);
      }
    }
  }

  /** From here on, other members may allocate this member's addresses. */
  #remove(member: Member): void {
    this.#members.delete(member);
    for (const address of member.addresses.values()) this.#users.delete(address);
  }

  async #leave(member: Member): Promise<void> {
    const { node, name, addresses } = member;
    const allocator = must(openAllocator({ runDir: node.place.runDir, network: 'pods' }));
    for (const attachment of addresses.keys()) must(allocator.release({ attachment }));
    this.#remove(member);
    if (await this.#retry('leave', member, () => member.leave())) logProgress(`${name} has left`);
  }

  async #forget(member: Member): Promise<void> {
    const [founder] = this.#members;
    this.#remove(member);
    await member.kill();
    // The command is refused until the founder has noticed the disconnection.
    const forget = async () =>
      founder?.node.json('forget', member.name, '--now', '--yes', '--wait');
    if (await this.#retry('forget', member, forget)) logProgress(`${member.name} is forgotten`);
  }
}
