// The allocators that keep their state in local files, with any number of addresses allocated.

import { createFilledRunDirectory, fillHostLocal } from '../fill.ts';
import type { Program } from '../spawner/plan.ts';
import { type Caller, subnet } from './caller.ts';

/** An allocator under test. */
export interface Allocator {
  readonly name: string;
  /** Creates a network that already has this number of allocated addresses. */
  network(allocated: number): Promise<Network>;
}

/** A network of one allocator. */
interface Network extends Program {
  /** How many addresses it holds beyond those that it began with. For a plugin whose DEL hides failures. */
  unreleased?(): Promise<number>;
}

/** A Hedgerow plugin without an agent, on a run directory with an open block. */
export function hedgerowWithoutAgent(caller: Caller, name: string, plugin: string): Allocator {
  const path = caller.install(plugin);
  return {
    name,
    async network(allocated) {
      const runDir = createFilledRunDirectory(caller.directory(), allocated).root;
      return caller.program(path, { type: 'hedgerow-ipam', runDir, waitMs: 0 });
    },
  };
}

/** host-local with one range. */
export function hostLocal(caller: Caller, plugin: string): Allocator {
  const path = caller.install(plugin);
  return {
    name: 'host-local',
    async network(allocated) {
      const dataDir = caller.directory();
      fillHostLocal(dataDir, allocated);
      return caller.program(path, { type: 'host-local', dataDir, ranges: [[{ subnet }]] });
    },
  };
}
