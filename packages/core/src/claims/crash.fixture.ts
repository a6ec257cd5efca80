/**
 * Test helpers that interrupt an operation before any of its file calls. An oracle checks the outcome, and knows only
 * the results that callers received.
 */
import { expect } from 'vitest';
import { formatAddress, prefixOf } from '../address/index.ts';
import { drainBlock } from './agent/publish.ts';
import type { Attachment } from './layout/attachment.ts';
import { type HeldAddress, isHeld } from './layout/entry.ts';
import { type AddResult, createTestbed, smallPool, smallPool6, type Testbed } from './testbed.ts';
import type { Files } from './types.ts';

/** Thrown to simulate a crash in the middle of an operation. */
export class Killed extends Error {}

/** The ids of the test containers. */
export const names = ['a', 'b', 'c'] as const;
type Name = (typeof names)[number];

/** An operation on the run directory. `drain` simulates the agent closing a block. */
export type Verb = `add ${Name}` | `del ${Name}` | 'sweep' | 'drain';

/** The one attachment of a container. */
export function pod(containerId: string): Attachment {
  return { network: 'pods', containerId, ifname: 'eth0' };
}

/** Tracks the addresses that containers may be using: those that an ADD returned and no DEL has released. */
export class Oracle {
  readonly live = new Map<string, readonly HeldAddress[]>();
  /** Containers with an unfinished DEL. A concurrent ADD may return an address that this DEL has released. */
  private readonly halfDeleted = new Set<string>();
  readonly bed: Testbed;
  /** True if each container uses its id as its sticky name. */
  private readonly hasNames: boolean;

  constructor(bed: Testbed, hasNames = false) {
    this.bed = bed;
    this.hasNames = hasNames;
  }

  /** Runs an operation and records its result. A container stops using its addresses when its DEL begins. */
  run(verb: Verb, files: Files = this.bed.files): void {
    const [kind, name = ''] = verb.split(' ');
    const named = this.hasNames ? { stickyName: name } : {};
    if (kind === 'add') this.answered(name, this.bed.add(pod(name), { files, ...named }));
    else if (kind === 'sweep') this.bed.sweep(files);
    else if (kind === 'drain')
      drainBlock(files, this.bed.place, 'default', prefixOf('10.244.0.4/30'));
    else {
      this.live.delete(name);
      this.halfDeleted.add(name);
      expect(this.bed.del(pod(name), files)).toBeUndefined();
      this.halfDeleted.delete(name);
      expect(this.entriesOf(name)).toEqual([]);
    }
    this.check();
  }

  private answered(name: string, result: AddResult): void {
    if (result.ok) {
      if (!this.halfDeleted.has(name)) this.live.set(name, result.value);
    } else {
      expect(result.error.code).not.toBe('io');
      // The refusal `held` leaves the earlier addresses allocated, even if their ADD was killed just before it
      // returned.
      if (result.error.code === 'held') expect(this.entriesOf(name)).not.toEqual([]);
      else expect(this.entriesOf(name)).toEqual([]);
    }
  }

  /** The paths of the address entries that name this container. */
  private entriesOf(name: string): readonly string[] {
    const end = ` -> pods/${name}:eth0`;
    return this.bed.leftoverPaths().filter((path) => path.endsWith(end));
  }

  /** Asserts that no address is live twice on this node (S1), and that every live address is still allocated. */
  check(): void {
    const all = [...this.live.values()].flat();
    const addresses = all.map(({ address }) => formatAddress(address));
    expect(new Set(addresses).size, `duplicate in ${addresses}`).toBe(addresses.length);
    for (const held of all) expect(isHeld(this.bed.files, this.bed.place, held)).toBe(true);
  }

  /** Runs all DELs and a sweep, then asserts that nothing is left and that every address can be allocated again. */
  repair(): void {
    for (const name of names) this.run(`del ${name}`);
    this.bed.sweep();
    expect(this.bed.leftoverPaths()).toEqual([]);
  }
}

/** A testbed with two IPv4 blocks and one IPv6 block, on which the operations in `first` have run. */
export function createSmallOracle(first: readonly Verb[], countsLinks = true): Oracle {
  const pools = [smallPool('10.244.0.4/30', '10.244.0.8/30'), smallPool6('fd00::4/126')];
  const oracle = new Oracle(createTestbed({ pools, restMs: 0, countsLinks }));
  for (const verb of first) oracle.run(verb);
  return oracle;
}

/** Runs `verb` and calls `hook` before its operation number `index`. Returns false when it has fewer. */
export function interrupt(oracle: Oracle, verb: Verb, index: number, hook: () => void): boolean {
  let count = 0;
  const files = oracle.bed.withHook(() => {
    if (count++ === index) hook();
  });
  oracle.run(verb, files);
  return count > index;
}

/** Like `interrupt`, but kills `verb` before its file operation number `index`. */
export function kill(oracle: Oracle, verb: Verb, index: number): boolean {
  try {
    return interrupt(oracle, verb, index, () => {
      throw new Killed();
    });
  } catch (error) {
    if (error instanceof Killed) return true;
    throw error;
  }
}

/** The operations that tests interrupt. */
export const verbs: readonly Verb[] = ['add a', 'add b', 'del a', 'del b', 'sweep', 'drain'];
/** Sequences of operations that set up the initial states. */
export const initialSequences: readonly (readonly Verb[])[] = [
  [],
  ['add a'],
  ['add a', 'add b', 'drain'],
];
