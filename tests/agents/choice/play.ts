// Plays a scenario on a real cluster, and compares each answer with what the reference allocator allows.

import { globSync, readFileSync } from 'node:fs';
import { must } from '@hedgerow/core';
import { parseAddress } from '@hedgerow/core/address';
import type { AddressDetail } from '@hedgerow/node-agent';
import { addressName } from '../../../packages/core/src/claims/layout/paths.ts';
import { until } from '../../support/until.ts';
import { callersByName, type Network, type Outcome } from './callers.ts';
import { type Cluster, changePool, createNetwork } from './cluster.ts';
import type { TestPool } from './pools.ts';
import { type AllowedAnswers, addressesOf, ReferenceAllocator, type Request } from './reference.ts';
import type { Event, Scenario } from './scenario.ts';

type Start = Extract<Event, { kind: 'start' }>;
type Container = Exclude<Outcome, string>;
type Chains = readonly (readonly TestPool[])[];

/** An ADD waits this long for another node's address, and then takes the next choice. */
const remoteAddressTimeoutMs = 2_000;

/** A node whose kept address takes this long fetches a second one, which the next container may get. */
const secondFetchDelayMs = 1_200;

/** Each attempt needs pools of its own. */
export const maxAttempts = 3;

/**
 * Rejects at the first answer that the rule does not allow. Resolves to the steps of the rule that decided an answer. A busy machine
 * can make an address arrive too late, so a wrong answer that came after the wait counts only if every attempt has one.
 */
export async function playScenario(
  cluster: Cluster,
  scenario: Scenario,
  firstSlot: number,
  attempt = 0,
): Promise<readonly AllowedAnswers['step'][]> {
  const run = new Run(cluster, await createNetwork(cluster, scenario, firstSlot + attempt));
  try {
    for (const [at, event] of scenario.events.entries()) await run.apply(event, `c${at}`);
  } catch (error) {
    const heading = `seed ${scenario.seed} (${[...scenario.has].join(', ')})`;
    const report = [`${heading}: ${(error as Error).message}`, ...run.history].join('\n');
    if (!run.isLate || attempt + 1 === maxAttempts) throw new Error(report);
    console.warn(`Repeating ${report}`);
    return playScenario(cluster, scenario, firstSlot, attempt + 1);
  }
  return run.steps;
}

class Run {
  readonly history: string[] = [];
  readonly steps: AllowedAnswers['step'][] = [];
  /** True while checking an answer that arrived after the wait for another node. */
  isLate = false;
  #followsSlowFetch = false;
  readonly #cluster: Cluster;
  readonly #network: Network;
  /** What each pool had before it grew. */
  readonly #original: ReadonlySet<string>;
  readonly #reference = new ReferenceAllocator();
  readonly #running: Container[] = [];

  constructor(cluster: Cluster, network: Network) {
    this.#cluster = cluster;
    this.#network = network;
    this.#original = new Set(network.chains.flat().flatMap(addressesOf));
  }

  async apply(event: Event, id: string): Promise<void> {
    if (event.kind === 'start') return this.#start(event, id);
    if (event.kind === 'end') return this.#end(event.pick);
    this.history.push(event.kind);
    for (const pool of this.#network.chains.flatMap((chain) => chain.slice(0, 1))) {
      const { name, growth } = pool;
      if (event.kind !== 'grow') {
        await changePool(this.#cluster, name, event.kind, name);
        pool.isDisabled = event.kind === 'disable';
        continue;
      }
      await changePool(this.#cluster, name, 'grow', name, growth.prefix, '--yes');
      if (growth.setting) await changePool(this.#cluster, name, 'set', name, growth.setting);
      pool.automatic = [...pool.automatic, ...growth.added];
    }
  }

  /** A Docker network has no fallback, and keeps its subnet when the pool grows. */
  #chainsFor({ caller }: Start): Chains {
    const { chains } = this.#network;
    if (caller !== 'docker') return chains;
    const inSubnet = (pool: TestPool): TestPool => {
      const automatic = pool.automatic.filter((each) => this.#original.has(each));
      // Addresses outside the subnet count towards the quota too, so any node may have reached it.
      const hasGrown = automatic.length < pool.automatic.length;
      return { ...pool, automatic, quota: hasGrown && pool.quota < 1 ? 0 : pool.quota };
    };
    return chains.map((chain) => chain.slice(0, 1).map(inSubnet));
  }

  async #start(event: Start, id: string): Promise<void> {
    const { caller, node, name, pick } = event;
    const chains = this.#chainsFor(event);
    const requestable = (chains[0] ?? []).flatMap(addressesOf);
    const requested = pick === undefined ? undefined : pickByFraction(requestable, pick);
    // A container with a requested address needs no name.
    const request: Request = { id, node, name: requested ? undefined : name, requested };
    const allowed = chains.map((chain, at) =>
      this.#reference.allowed(chain, at === 0 ? request : { ...request, requested: undefined }),
    );
    const beganMs = performance.now();
    const host = this.#cluster[node]?.node;
    const outcome = host
      ? await callersByName[caller](host, this.#network, request)
      : 'no such node';
    const answer =
      typeof outcome === 'string' ? outcome : outcome.given.map((each) => each.address);
    const tookMs = Math.round(performance.now() - beganMs);
    this.isLate = tookMs >= remoteAddressTimeoutMs || this.#followsSlowFetch;
    this.#followsSlowFetch =
      tookMs >= secondFetchDelayMs && allowed.some(({ step }) => step === 'kept');
    this.history.push(
      `${caller} on n${node}, ${requested ?? name ?? 'no name'}: ${answer} (${tookMs} ms)`,
    );
    if (typeof outcome === 'string') {
      const allowsRefusal = ({ mayRefuse }: AllowedAnswers) =>
        mayRefuse === 'quota' ? outcome.includes('quota') : mayRefuse;
      if (!allowed.some(allowsRefusal))
        throw new Error(`a refusal, where the rule says ${JSON.stringify(allowed)}`);
      this.isLate = false;
      this.steps.push('full');
      return;
    }
    for (const [at, chain] of chains.entries()) {
      const { address = '', gateway } = outcome.given[at] ?? {};
      const { addresses, step } = allowed[at] as AllowedAnswers;
      if (!addresses.includes(address))
        throw new Error(`${address}, where the rule says ${step}: ${addresses}`);
      const pool = chain.find((each) => addressesOf(each).includes(address));
      if (caller !== 'docker' && gateway !== pool?.gateway)
        throw new Error(`${address} has the gateway ${gateway}`);
      this.#reference.start(chain, request, address);
      this.steps.push(step);
    }
    this.isLate = false;
    this.#running.push(outcome);
    await this.#untilNamesAreKnown(outcome, false);
  }

  async #end(pick: number): Promise<void> {
    const container = pickByFraction(this.#running, pick);
    if (container === undefined) return;
    this.#running.splice(this.#running.indexOf(container), 1);
    await container.end();
    for (const { address } of container.given) this.#reference.end(address);
    this.history.push(`end of ${container.given.map(({ address }) => address)}`);
    await this.#untilNamesAreKnown(container, true);
  }

  /** Names travel by gossip, and the rule holds for the names that a node knows. */
  async #untilNamesAreKnown({ given }: Container, hasEnded: boolean): Promise<void> {
    for (const { address } of given) {
      const isNamed = this.#reference.nameOf(address) !== undefined;
      for (const { agent } of this.#cluster) {
        const label = `${agent.place.name} knows that ${address} has ${isNamed ? 'a' : 'no'} name`;
        await until(label, async () => {
          const { keptFor, keptLeftMs } = await agent.ask<AddressDetail>(
            `/v1/address?address=${address}`,
          );
          // The agent writes the plugins' list a moment after its API knows the name.
          const state = listedState(agent.place.runDir, address);
          return (
            state === (isNamed ? (hasEnded ? 'released' : 'used') : undefined) &&
            (keptFor !== undefined) === isNamed &&
            (keptLeftMs !== undefined) === (isNamed && hasEnded)
          );
        });
      }
    }
  }
}

function listedState(runDir: string, address: string): string | undefined {
  const name = addressName(must(parseAddress(address)));
  return globSync(`${runDir}/*/pools/*/names`)
    .flatMap((path) => readFileSync(path, 'utf8').split('\n'))
    .find((line) => line.startsWith(`${name} `))
    ?.split(' ')[3];
}

function pickByFraction<T>(items: readonly T[], pick: number): T | undefined {
  return items[Math.floor(pick * items.length)];
}
