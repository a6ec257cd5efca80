// A cluster of real agents whose members are replaced and restarted, with a check that no address is in use twice.
import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../packages/core/src/index.ts';
import { openAllocator } from '../../packages/node-agent/src/allocator/index.ts';
import type { AgentProcess } from '../../tests/support/agentProcess.ts';
import type { Cleanup } from '../../tests/support/cleanup.ts';
import { usageOf } from '../../tests/support/processUsage.ts';
import { createHome, createNode, type TestNode } from '../../tests/support/testNode.ts';
import { until } from '../../tests/support/until.ts';
import { start } from '../agents.ts';
import { progress } from '../page.ts';

/** The size of a block, so that every round makes each agent write its register. */
export const addressesPerRound = 16;
/** So many agents start at a time. Members then process the gossip of several joins in one batch. */
export const atOnce = 12;
const pool = 'default=10.0.0.0/14,block=28,rest=1s';
const patienceMs = 300_000;

interface Member {
  readonly node: TestNode;
  agent: AgentProcess;
  /** The addresses that it has in use, by attachment. */
  readonly addresses: Map<string, string>;
}

/** Works through the items with `atOnce` workers. */
async function inParallel<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<void> {
  const remaining = items.values();
  const worker = async (): Promise<void> => {
    for (const item of remaining) await work(item);
  };
  await Promise.all(Array.from({ length: atOnce }, worker));
}

/** The agents of one cluster. Its founder is never replaced or restarted. */
export class Fleet {
  readonly #cleanup: Cleanup;
  readonly #home: string;
  readonly #members = new Set<Member>();
  /** The name of the node that uses each address. */
  readonly #users = new Map<string, string>();
  /** The latest reading of every agent's CPU time, including agents that have ended. */
  readonly #cpuMs = new Map<AgentProcess, number>();
  #token = '';
  #created = 0;

  constructor(cleanup: Cleanup) {
    this.#cleanup = cleanup;
    this.#home = createHome(cleanup);
  }

  async form(size: number): Promise<void> {
    const founder = await createNode(this.#cleanup, this.#home, 'founder');
    this.#token = await founder.init(pool);
    await this.#start(founder);
    await inParallel(await this.#admit(size - 1), (node) => this.#start(node));
  }

  /** Kills members one at a time, because several deaths at once could cost a register its quorum. */
  async replaceThird(): Promise<void> {
    const replaced = this.#third(1);
    const killed = replaced.filter((_, at) => at % 20 === 0);
    const leaving = replaced.filter((member) => !killed.includes(member));
    const forgetKilled = async (): Promise<void> => {
      for (const member of killed) await this.#forget(member);
    };
    const joining = await this.#admit(replaced.length);
    await Promise.all([
      forgetKilled(),
      inParallel(leaving, (member) => this.#leave(member)),
      inParallel(joining, (node) => this.#start(node)),
    ]);
  }

  async restartThird(): Promise<void> {
    const restart = async (member: Member): Promise<void> => {
      this.#readCpu(member);
      await member.agent.kill();
      member.agent = (await start(member.node)).agent;
    };
    await Promise.all(this.#third(2).map(restart));
  }

  /** Allocates one round of addresses on every member. Throws on a duplicate. */
  async allocateEverywhere(): Promise<void> {
    await Promise.all([...this.#members].map((member) => this.#allocate(member)));
  }

  /** The CPU time of all agents so far. */
  cpuMs(): number {
    for (const member of this.#members) this.#readCpu(member);
    return [...this.#cpuMs.values()].reduce((sum, each) => sum + each, 0);
  }

  pids(): readonly number[] {
    return [...this.#members].map(({ agent }) => agent.pid);
  }

  addressCount(): number {
    return this.#users.size;
  }

  copyLogs(directory: string): void {
    for (const name of readdirSync(this.#home))
      if (name.endsWith('.log')) cpSync(join(this.#home, name), join(directory, name));
  }

  #third(offset: number): readonly Member[] {
    return [...this.#members].filter((_, at) => at % 3 === offset);
  }

  #readCpu({ agent }: Member): void {
    this.#cpuMs.set(agent, usageOf(agent.pid).cpuMs);
  }

  /**
   * Runs `join` for new nodes. They get a lower priority than the founder, which serves every join: with an equal share
   * of the CPUs among a hundred agents, its handshakes would time out.
   */
  async #admit(count: number): Promise<readonly TestNode[]> {
    const nodes: TestNode[] = [];
    while (nodes.length < count)
      nodes.push(
        await createNode(this.#cleanup, this.#home, `n${++this.#created}`, ['nice', '-n', '15']),
      );
    await inParallel(nodes, (node) => node.join(this.#token));
    return nodes;
  }

  async #start(node: TestNode): Promise<void> {
    const { agent, afterMs } = await start(node);
    this.#members.add({ node, agent, addresses: new Map() });
    progress(`${node.place.name} is ready after ${afterMs} ms`);
  }

  async #allocate({ node: { place }, addresses }: Member): Promise<void> {
    const allocator = must(openAllocator({ runDir: place.runDir, network: 'pods' }));
    for (let count = 0; count < addressesPerRound; count += 1) {
      const attachment = `c${addresses.size}`;
      const request = { attachment, pools: ['default'], waitMs: patienceMs };
      for (const { address } of must(await allocator.allocate(request))) {
        const user = this.#users.get(address);
        if (user !== undefined)
          throw new Error(`${address} is in use on ${user} and ${place.name}`);
        this.#users.set(address, place.name);
        addresses.set(attachment, address);
      }
    }
  }

  /** From here on, other members may allocate this member's addresses. */
  #remove(member: Member): void {
    this.#readCpu(member);
    this.#members.delete(member);
    for (const address of member.addresses.values()) this.#users.delete(address);
  }

  async #leave(member: Member): Promise<void> {
    const { node, agent, addresses } = member;
    const allocator = must(openAllocator({ runDir: node.place.runDir, network: 'pods' }));
    for (const attachment of addresses.keys()) must(allocator.release({ attachment }));
    this.#remove(member);
    await agent.ask('/v1/leave', {});
    let hasEnded = false;
    void agent.ended.then(() => {
      hasEnded = true;
    });
    const hasLeft = (): boolean => {
      if (!hasEnded) this.#readCpu(member);
      return hasEnded;
    };
    await until(`${node.place.name} has left`, hasLeft, patienceMs);
    if ((await agent.ended) !== 0) throw new Error(`${node.place.name} failed while it left`);
    progress(`${node.place.name} has left`);
  }

  async #forget(member: Member): Promise<void> {
    const [founder] = this.#members;
    const { name } = member.node.place;
    this.#remove(member);
    await member.agent.kill();
    // The command is refused until the founder has noticed the disconnection.
    const forget = () => founder?.node.json('forget', name, '--now', '--yes', '--wait');
    await until(`${name} is forgotten`, forget, patienceMs);
    progress(`${name} is forgotten`);
  }
}
