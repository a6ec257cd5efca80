// A cluster of real agents, with a check that no address is in use twice.
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '../../packages/core/src/index.ts';
import { openAllocator } from '../../packages/node-agent/src/containers/allocator/index.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { createNode } from '../../tests/support/testNode.ts';
import { logProgress } from '../section.ts';
import { Member, operationTimeoutMs, pidNamespacePrefix } from './member.ts';

/** The size of a block. */
export const addressesPerMember = 16;
/**
 * The most agents that join together. Larger waves starve the agents on two cores, which then repeat handshakes and
 * requests for space that have timed out.
 */
const maxWaveSize = 8;
/** One in so many members is a sponsor. */
const membersPerSponsor = 12;
/** The agents' files are in memory, because real hosts do not wait for each other's disk. */
const filesRoot = '/dev/shm';
/** How many `join` commands or allocations run at a time. */
const concurrency = 8;
const retryPauseMs = 3000;
const pool = 'default=10.0.0.0/14,block=28';
/** The first checkpoint is due at about 110 members. It makes all agents compute at once, which starves those that share two cores. */
const withoutCheckpoints = ['--checkpoint-entries', '1000000'];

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

/** The agents of one cluster. */
export class Fleet {
  readonly size: number;
  readonly #cleanup: Cleanup;
  readonly #home = mkdtempSync(join(filesRoot, 'hedgerow-scale-'));
  /** Includes the nodes that have not started yet. */
  readonly #created: Member[] = [];
  readonly #members = new Set<Member>();
  /** Has one token of each sponsor. */
  readonly #tokens: string[] = [];
  #isStopped = false;

  constructor(cleanup: Cleanup, size: number) {
    this.#cleanup = cleanup;
    this.size = size;
    cleanup.add(this.#home, async () => {
      // After a failure, the other operations of its wave must not start further agents.
      this.#isStopped = true;
      await Promise.all(this.#created.map((member) => member.kill()));
      rmSync(this.#home, { recursive: true, force: true });
    });
  }

  async form(): Promise<void> {
    const founder = await this.#create('sponsor');
    await founder.node.init(pool);
    await this.#start([founder]);
    const sponsors = Math.ceil(this.size / membersPerSponsor);
    const sponsorToken = await createToken(founder, '--role', 'sponsor');
    await this.#joinInWaves(sponsors - 1, 'sponsor', [sponsorToken]);
    // Only its creator accepts a token with limited uses, which spreads the joins evenly.
    for (const sponsor of this.#members)
      this.#tokens.push(await createToken(sponsor, '--uses', `${2 * this.size + 10}`));
    await this.#joinInWaves(this.size - sponsors, 'member', this.#tokens);
  }

  /** Adds one member, and waits until it is ready. */
  async addMember(): Promise<Member> {
    const [member] = await this.#admit(1, 'member', this.#tokens);
    if (member === undefined) throw new Error('no node was admitted');
    await this.#start([member]);
    return member;
  }

  /** Allocates one block's addresses on every member. Throws if two get the same address. */
  async allocateEverywhere(): Promise<void> {
    const users = new Map<string, string>();
    await inParallel([...this.#members], async (member) => {
      const { node, name } = member;
      const allocator = must(openAllocator({ runDir: node.place.runDir, network: 'pods' }));
      for (let at = 0; at < addressesPerMember; at++) {
        const request = { attachment: `c${at}`, pools: ['default'], waitMs: 60_000 };
        const allocate = async () => must(await allocator.allocate(request));
        for (const { address } of await this.#retry('allocate', member, allocate)) {
          if (users.has(address))
            throw new Error(`${address} is in use on ${users.get(address)} and ${name}`);
          users.set(address, name);
        }
      }
    });
  }

  pids(): readonly number[] {
    return [...this.#members].flatMap((member) => member.pid() ?? []);
  }

  /** Repeats the work until it succeeds. Throws after `operationTimeoutMs`. */
  async #retry<T>(operation: string, { name }: Member, work: () => Promise<T>): Promise<T> {
    const deadlineMs = performance.now() + operationTimeoutMs;
    while (!this.#isStopped) {
      try {
        return await work();
      } catch (cause) {
        if (performance.now() > deadlineMs)
          throw new Error(`${name}: ${operation} failed`, { cause });
        const reason = (cause as Error).message.split('\n').at(-1)?.slice(-300);
        logProgress(`${name}: ${operation} is retried: ${reason}`);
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

  /** Runs `join` for new nodes, with the tokens in turn. */
  async #admit(
    count: number,
    role: 'sponsor' | 'member',
    tokens: readonly string[],
  ): Promise<Member[]> {
    const created: Member[] = [];
    while (created.length < count) created.push(await this.#create(role));
    await inParallel(created, async (member) => {
      const token = tokens[this.#created.indexOf(member) % tokens.length] ?? '';
      await this.#retry('join', member, () => member.join(token));
    });
    return created;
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
      logProgress(`${this.#members.size} of ${this.size} members`);
    }
  }

  async #start(wave: readonly Member[]): Promise<void> {
    for (const member of wave) this.#members.add(member);
    await Promise.all(
      wave.map((member) => this.#retry('start', member, () => member.start(withoutCheckpoints))),
    );
  }
}
