/**
 * Verbs that stop before any of their file operations, for tests, against an oracle that knows nothing but what was
 * answered.
 */
import { expect } from 'vitest';
import { formatAddress, prefixOf } from '../address/index.ts';
import { drainBlock } from './agent/publish.ts';
import type { Attachment } from './layout/attachment.ts';
import { type HeldAddress, isHeld } from './layout/entry.ts';
import { type AddResult, createTestbed, smallPool, smallPool6, type Testbed } from './testbed.ts';
import type { Files } from './types.ts';

/** Ends a verb where it is. */
export class Killed extends Error {}

/** Containers. */
export const names = ['a', 'b', 'c'] as const;
type Name = (typeof names)[number];

/** What one caller does. Draining stands for the agent. */
export type Verb = `add ${Name}` | `del ${Name}` | 'sweep' | 'drain';

/** The one attachment of a container. */
export function pod(containerId: string): Attachment {
  return { network: 'pods', containerId, ifname: 'eth0' };
}

/** What was answered and not deleted since: the addresses that containers may be using. */
export class Oracle {
  readonly live = new Map<string, readonly HeldAddress[]>();
  /** A DEL of these was killed: an ADD that was under way then may answer what that DEL has freed. */
  private readonly halfDeleted = new Set<string>();
  readonly bed: Testbed;
  /** Containers have the names of their ids, by which they get their addresses again. */
  private readonly hasNames: boolean;

  constructor(bed: Testbed, hasNames = false) {
    this.bed = bed;
    this.hasNames = hasNames;
  }

  /** Runs a verb and takes note of its answer. A DEL takes effect, for its caller, when it is called. */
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
      // What is held stays, whether it was answered or its ADD was killed a moment before.
      if (result.error.code === 'held') expect(this.entriesOf(name)).not.toEqual([]);
      else expect(this.entriesOf(name)).toEqual([]);
    }
  }

  /** Addresses that say they are taken by this attachment. */
  private entriesOf(name: string): readonly string[] {
    const end = ` -> pods/${name}:eth0`;
    return this.bed.remains().filter((path) => path.endsWith(end));
  }

  /** S1 on one node: no address twice; and nobody freed what was answered. */
  check(): void {
    const all = [...this.live.values()].flat();
    const addresses = all.map(({ address }) => formatAddress(address));
    expect(new Set(addresses).size, `duplicate in ${addresses}`).toBe(addresses.length);
    for (const held of all) expect(isHeld(this.bed.files, this.bed.place, held)).toBe(true);
  }

  /** After DEL of everything and a sweep nothing may be left, and every address can be given again. */
  repair(): void {
    for (const name of names) this.run(`del ${name}`);
    this.bed.sweep();
    expect(this.bed.remains()).toEqual([]);
  }
}

/** Two blocks of IPv4 and one of IPv6, after these verbs. */
export function small(first: readonly Verb[], countsLinks = true): Oracle {
  const pools = [smallPool('10.244.0.4/30', '10.244.0.8/30'), smallPool6('fd00::4/126')];
  const oracle = new Oracle(createTestbed({ pools, restMs: 0, countsLinks }));
  for (const verb of first) oracle.run(verb);
  return oracle;
}

/** Runs `verb` and calls `at` before its operation number `index`. Returns false when it has fewer. */
export function interrupt(oracle: Oracle, verb: Verb, index: number, at: () => void): boolean {
  let count = 0;
  const files = oracle.bed.hooked(() => {
    if (count++ === index) at();
  });
  oracle.run(verb, files);
  return count > index;
}

/** The same, killed there. */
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

/** What is stopped. */
export const verbs: readonly Verb[] = ['add a', 'add b', 'del a', 'del b', 'sweep', 'drain'];
/** What was done before. */
export const starts: readonly (readonly Verb[])[] = [[], ['add a'], ['add a', 'add b', 'drain']];
