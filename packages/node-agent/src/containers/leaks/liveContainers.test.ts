// Containers come, go and come back in any order, and the collector looks now and then.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TestMachine } from './testMachine.ts';
import type { LeakCollector } from './types.ts';

const minuteMs = 60_000;

/** A simple model of containers: one is alive while its namespace has a name or a process. */
test("the leak collector never releases a live container's address, in any sequence of events", async () => {
  const look = fc.record({ kind: fc.constant('look'), which: fc.integer({ min: 1, max: 3 }) });
  const pod = fc.constantFrom('add', 'again', 'move', 'close', 'end', 'del', 'reuse');
  const fault = fc.constantFrom('blind', 'sight', 'sight', 'cover', 'restart');
  const event = fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: pod, which: fc.nat({ max: 2 }) }) },
    { weight: 4, arbitrary: look },
    { weight: 1, arbitrary: fc.record({ kind: fault, which: fc.nat({ max: 1 }) }) },
  );
  await fc.assert(
    fc.property(fc.array(event, { minLength: 5, maxLength: 60 }), async (events) => {
      const world = new World();
      for (const { kind, which } of events) await world.happen(kind, which);
      await world.settle();
    }),
    { numRuns: 500 },
  );
});

interface Container {
  readonly path: string;
  readonly inode: string;
  readonly address: string;
}

class World {
  readonly machine: TestMachine = new TestMachine();
  #collector = this.machine.collector();
  readonly #containers = new Map<number, Container>();
  #opened = 0;

  async happen(kind: string, which: number): Promise<void> {
    const { machine } = this;
    const container = this.#containers.get(which);
    if (kind === 'add' && container === undefined) this.#add(which);
    if (kind === 'again' && container !== undefined && this.#isAlive(container)) {
      expect(machine.add(`c${which}`, container.path)).toBe('held');
    }
    if (kind === 'close' && container !== undefined) machine.names.delete(container.path);
    if (kind === 'end' && container !== undefined) {
      machine.names.delete(container.path);
      machine.used.delete(container.inode);
    }
    // A runtime that starts it again without a DEL.
    if (kind === 'move' && container !== undefined) this.#move(which, container);
    // Its name becomes that of another namespace and container, whether or not a process goes on in it.
    const former = this.#containers.get((which + 1) % 3);
    if (kind === 'reuse' && container === undefined && former !== undefined) {
      machine.advanceClock(1);
      this.#add(which, former.path);
    }
    if (kind === 'del' && container !== undefined) {
      machine.del(`c${which}`);
      this.#containers.delete(which);
    }
    if (kind === 'blind') machine.directoryError = 'EACCES';
    if (kind === 'sight') machine.directoryError = undefined;
    if (kind === 'cover') machine.directories.set('/run/netns', `${which}:9`);
    if (kind === 'restart') this.#collector = machine.collector();
    if (kind === 'look') await this.#look(which);
    this.#check();
  }

  /** After the last event, the collector must release every dead container whose namespace it has seen. */
  async settle(): Promise<void> {
    this.machine.directoryError = undefined;
    await this.#look(1);
    for (const { path, inode } of this.#containers.values()) {
      if (!this.machine.names.has(path)) continue;
      this.machine.names.delete(path);
      this.machine.used.delete(inode);
    }
    const reports = await this.#look(3);
    for (const { reason } of reports)
      expect(reason).toMatch(/never seen|still in use|no longer|has its address/);
  }

  #move(which: number, { path, inode }: Container): void {
    this.machine.names.delete(path);
    this.machine.used.delete(inode);
    this.#add(which);
  }

  #add(which: number, path = `/run/netns/${this.#opened++}`): void {
    const inode = this.machine.open(path);
    const address = this.machine.add(`c${which}`, path);
    // A container that died without a DEL keeps its address until it is collected, and its successor cannot start before then.
    if (address === 'held') {
      this.machine.names.delete(path);
      return;
    }
    this.machine.used.add(inode);
    this.#containers.set(which, { path, inode, address });
  }

  async #look(times: number): ReturnType<LeakCollector['check']> {
    let last: Awaited<ReturnType<LeakCollector['check']>> = [];
    for (let look = 0; look < times; look++) {
      this.machine.advanceClock(minuteMs);
      this.machine.liveAddresses.clear();
      for (const each of this.#containers.values())
        if (this.#isAlive(each)) this.machine.liveAddresses.add(each.address);
      last = await this.#collector.check(false);
    }
    return last;
  }

  #isAlive({ path, inode }: Container): boolean {
    return this.machine.names.get(path) === inode || this.machine.used.has(inode);
  }

  #check(): void {
    const alive = [...this.#containers.values()].filter((each) => this.#isAlive(each));
    const held = this.machine.held();
    for (const { address } of alive) expect(held).toContain(address);
    expect(new Set(alive.map(({ address }) => address)).size).toBe(alive.length);
  }
}
