/**
 * Keeps an abandoned call from taking effect after its repetition. A member sends a call only while its caller waits, so
 * every later call is decided after the batch's `seen`. The leader therefore executes a batch only if no command after
 * that index concerned one of its names.
 */
import type { Draft } from './draft.ts';
import type { NameCommand } from './types.ts';

/** Returns a key for each thing that a command may change. Commands that share a key must not overtake each other. */
export function conflictKeysOf(draft: Draft, command: NameCommand): readonly string[] {
  switch (command.type) {
    case 'allocate':
      return command.requests.flatMap(({ name, address }) => keysOf([name], address));
    case 'update':
      return keysOf([command.name, command.newName]);
    case 'release': {
      const { name, address } = command.conditional ?? command;
      const names = command.pools.map((pool) => name ?? draft.byAddress(pool, address ?? '')?.name);
      return keysOf(names, address);
    }
    case 'suspend':
    case 'resume':
      return ['unverified'];
    case 'read':
    case 'recover':
      return [];
  }
}

function keysOf(names: readonly (string | undefined)[], address?: string): readonly string[] {
  const keys = names.filter((name) => name !== undefined).map((name) => `name ${name}`);
  return address === undefined ? keys : [...keys, `address ${address}`];
}

/** The subjects of the commands that one leader has executed, including those that changed nothing. */
export class RecentConflictKeys {
  readonly #indexes = new Map<string, number>();
  readonly #capacity: number;
  /** Any subject may have had a command up to this index. */
  #unknownUpTo: number;

  constructor(unknownUpTo: number, capacity: number) {
    this.#unknownUpTo = unknownUpTo;
    this.#capacity = capacity;
  }

  /** The index of the last entry that may have a command for one of the subjects, or 0 if the list is empty. */
  lastIndex(keys: readonly string[]): number {
    return Math.max(0, ...keys.map((each) => this.#indexes.get(each) ?? this.#unknownUpTo));
  }

  add(keys: readonly string[], index: number): void {
    for (const key of keys) this.#indexes.set(key, index);
    if (this.#indexes.size <= this.#capacity) return;
    this.#indexes.clear();
    this.#unknownUpTo = index;
  }
}
