// Containers on the nodes of a test, and which addresses they have: from the answer to an ADD until the DEL begins.

import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf } from '../support/cni.ts';
import type { TestNode } from '../support/testNode.ts';
import { until } from '../support/until.ts';

/** A running container. */
export interface Container {
  readonly node: TestNode;
  readonly id: string;
  readonly address: string;
}

/** Starts and ends containers by the plugin that each node has at the time. */
export class Workload {
  /** Addresses that were live twice, and DELs that failed. */
  readonly faults: string[] = [];
  readonly #live = new Map<string, Container>();
  #started = 0;

  /** A container that ran before. */
  adopt(container: Container): void {
    this.#live.set(container.address, container);
  }

  /** Undefined when the node has no address to allocate now. */
  async tryStart(node: TestNode, waitMs = 200): Promise<Container | undefined> {
    const id = `container-${++this.#started}`;
    const answer = await node.cni('ADD', id, { waitMs });
    if (!answer.ok) return undefined;
    const container = { node, id, address: addressOf(answer) };
    const other = this.#live.get(container.address)?.node.place.name;
    if (other !== undefined)
      this.faults.push(`${container.address} is live on ${other} and on ${node.place.name}`);
    this.#live.set(container.address, container);
    return container;
  }

  /** Waits until `count` more containers run on the node. */
  async start(node: TestNode, count: number): Promise<readonly Container[]> {
    const started: Container[] = [];
    while (started.length < count) {
      const label = `${node.place.name} allocates address ${started.length + 1} of ${count}`;
      started.push(await until(label, () => this.tryStart(node, 2000)));
    }
    return started;
  }

  async end(containers: readonly Container[]): Promise<void> {
    for (const { node, id, address } of containers) {
      this.#live.delete(address);
      const { ok, answer } = await node.cni('DEL', id);
      if (!ok) this.faults.push(`DEL of ${address} on ${node.place.name}: ${answer?.msg}`);
    }
  }

  /** Containers start and end on these nodes until the work is done. */
  async during<T>(nodes: readonly TestNode[], work: () => Promise<T>): Promise<T> {
    let isDone = false;
    const churn = nodes.map(async (node) => {
      while (!isDone) {
        const container = await this.tryStart(node);
        await sleep(250);
        if (container !== undefined) await this.end([container]);
      }
    });
    try {
      return await work();
    } finally {
      isDone = true;
      await Promise.all(churn);
    }
  }

  /** Waits until `count` addresses are live on the nodes together. */
  async fill(nodes: readonly TestNode[], count: number): Promise<void> {
    await until(`${count} addresses are live`, async () => {
      await Promise.all(nodes.map((node) => this.#exhaust(node)));
      return this.#live.size >= count;
    });
  }

  async #exhaust(node: TestNode): Promise<void> {
    for (let hasFree = true; hasFree;) hasFree = (await this.tryStart(node, 500)) !== undefined;
  }

  /** The live addresses of a node, sorted. */
  liveOn(node: TestNode): readonly string[] {
    const own = [...this.#live.values()].filter((container) => container.node === node);
    return own.map(({ address }) => address).sort();
  }

  /** The same as `hedgerow addr ls` has them. */
  async listedOn(node: TestNode): Promise<readonly string[]> {
    const listed = await node.json<readonly { readonly address: string }[]>('addr', 'ls');
    return listed.map(({ address }) => address).sort();
  }
}
