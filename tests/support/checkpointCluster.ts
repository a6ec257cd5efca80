// Agents in this process, on loopback, that make a checkpoint every few entries.

import { must } from '@hedgerow/core';
import { addressAt, formatAddress, prefixOf, sizeNumber } from '@hedgerow/core/address';
import type { Tuning } from '@hedgerow/core/internal/cluster';
import { type Agent, type AgentOptions, joinCluster } from '@hedgerow/node-agent';
import type { Cleanup } from './cleanup.ts';
import { fastTuning, foundAndStart, quickOptions, serializedView, start } from './embedded.ts';
import { freePort } from './freePort.ts';
import { createHome } from './testNode.ts';
import { until } from './until.ts';

/** The checkpoint of an agent; 0 before the first. */
export const generationOf = (agent: Agent): number => agent.status().checkpoint?.generation ?? 0;

/** The founder is `alder`. It admits and forgets all others. */
export class CheckpointCluster {
  readonly home: string;
  /** Those that run, by name. */
  readonly agents: Map<string, Agent> = new Map();
  readonly #cleanup: Cleanup;
  readonly #tuning: Partial<Tuning>;
  readonly #options = new Map<string, AgentOptions>();
  #requests = 0;

  constructor(cleanup: Cleanup, tuning: Partial<Tuning> = {}) {
    this.#cleanup = cleanup;
    this.home = createHome(cleanup);
    const shortTimers = { heartbeatMs: 500, syncMs: 500, checkpointEntries: 1, checkpointMs: 200 };
    this.#tuning = { ...fastTuning, ...shortTimers, ...tuning };
  }

  /** Founds the cluster, adds these members, and waits until all have guardians. */
  async form(...names: readonly string[]): Promise<this> {
    const pool = 'default=10.70.0.0/16,block=28';
    this.agents.set(
      'alder',
      await foundAndStart(this.#cleanup, await this.optionsOf('alder'), pool),
    );
    for (const name of names) await this.join(name);
    if (names.length >= 2) await this.untilGuarded();
    return this;
  }

  agent(name: string): Agent {
    const agent = this.agents.get(name);
    if (agent === undefined) throw new Error(`${name} does not run`);
    return agent;
  }

  /** A member keeps its port over restarts. */
  async optionsOf(name: string): Promise<AgentOptions> {
    const options = this.#options.get(name) ?? {
      ...quickOptions(this.home, name),
      listen: [`/ip4/127.0.0.1/tcp/${await freePort()}`],
      tuning: this.#tuning,
    };
    this.#options.set(name, options);
    return options;
  }

  /** Resolves when the new member can allocate. */
  async join(name: string, token = must(this.agent('alder').createToken())): Promise<Agent> {
    const { stateDir } = await this.optionsOf(name);
    await until(`${name} has joined`, async () => must(await joinCluster({ stateDir, token })));
    const agent = await this.start(name);
    await this.#until(`${name} is ready`, () => agent.status().state === 'ready');
    return agent;
  }

  async start(name: string): Promise<Agent> {
    const agent = await start(this.#cleanup, await this.optionsOf(name));
    this.agents.set(name, agent);
    return agent;
  }

  async stop(name: string): Promise<void> {
    await this.agent(name).stop();
    this.agents.delete(name);
  }

  async leave(name: string): Promise<void> {
    const agent = this.agent(name);
    must(agent.leave());
    await this.#until(`${name} has left`, () => agent.leaving().state === 'left');
    await this.stop(name);
  }

  /** Of a member that is stopped. Its guardians refuse until it has been silent for some heartbeats. */
  async forget(member: string): Promise<void> {
    const alder = this.agent('alder');
    await this.#until(`${member} is forgotten`, () => {
      const { state } = must(alder.aboutForget(member));
      if (state === 'none' || state === 'refused') must(alder.forget(member, true));
      return state === 'done';
    });
  }

  /** Every member has guardians, and each of these runs. */
  async untilGuarded(): Promise<void> {
    await this.#until('all have guardians', () => {
      const running = new Set([...this.agents.values()].map(({ member }) => member));
      return [...this.agents.values()].every((agent) => {
        const { members } = agent.status().guardians;
        return members.length >= 3 && members.every((member) => running.has(member));
      });
    });
  }

  /** Adds an entry to the set: one running member allocates an address from the largest prefix of another. */
  async request(): Promise<void> {
    const at = this.#requests++;
    const agents = [...this.agents.values()];
    const agent = agents[at % agents.length] as Agent;
    const others = agents.filter((each) => each !== agent).map(({ member }) => member);
    const [largest] = (agent.map().pools[0]?.pieces ?? [])
      .filter(({ owner }) => others.includes(owner))
      .map(({ prefix }) => prefixOf(prefix))
      .sort((a, b) => a.length - b.length);
    const address = largest && addressAt(largest, sizeNumber(largest) - 21);
    if (address === undefined) return;
    const request = { pool: 'default', attachment: `pod-${at}`, waitMs: 1000 };
    await agent.allocate({ ...request, requested: [formatAddress(address)] });
  }

  /** Adds entries until the founder has this many more checkpoints, then waits until all agree. */
  async advance(generations: number): Promise<void> {
    const alder = this.agent('alder');
    const targetGeneration = generationOf(alder) + generations;
    await this.#until(`generation ${targetGeneration} is made`, async () => {
      const { generation = 0, entries = 0, dueAt = 0 } = alder.status().checkpoint ?? {};
      for (let left = generation < targetGeneration ? dueAt - entries : 0; left > 0; left -= 1)
        await this.request();
      return generation >= targetGeneration;
    });
    await this.untilAgreed();
  }

  /** All that run have the same checkpoint and the same view. */
  async untilAgreed(): Promise<void> {
    await this.#until('all agree', () => {
      const agents = [...this.agents.values()];
      return (
        new Set(agents.map((each) => each.status().checkpoint?.id + serializedView(each))).size ===
        1
      );
    });
  }

  /** A failure says how each agent is. */
  async #until(label: string, condition: () => boolean | Promise<boolean>): Promise<void> {
    await until(label, condition, 300_000).catch((error: Error) => {
      const lines = [...this.agents].map(([name, agent]) => {
        const { state, checkpoint, waiting, alarms } = agent.status();
        const messages = [...alarms, ...waiting].map(({ message }) => message);
        return `${name} is ${state}: ${JSON.stringify([checkpoint, ...messages])}`;
      });
      throw new Error([error.message, ...lines].join('\n'));
    });
  }
}
