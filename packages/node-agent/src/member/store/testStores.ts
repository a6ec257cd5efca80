// Stores in a directory of their own, for tests, and what is in them.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { must, type Result } from '@hedgerow/core';
import type { Versioned } from '@hedgerow/core/internal/register';
import { type AgentKey, keyFromSeed } from '../identity/keys/index.ts';
import { type NewStoreContents, openStore, type Store } from './index.ts';
import type { StoreOptions } from './store.ts';

/** The key of the member that owns the test stores. */
export const key: AgentKey = keyFromSeed(new Uint8Array(32).fill(1));
/** Another member. */
export const otherKey: AgentKey = keyFromSeed(new Uint8Array(32).fill(2));
/** The id of the test members' cluster. */
export const network: string = `sha256:${'ab'.repeat(32)}`;

/** Returns a register after `counter` writes, with one block in use and another being granted to `otherKey`. */
export function registerAt(counter: number): Versioned {
  const body = {
    network,
    pool: 'default',
    prefix: '10.0.0.0/26',
    version: 2,
    owner: otherKey.member,
    predecessors: ['cd'.repeat(32)],
    kind: 'grant' as const,
  };
  const signature = new Uint8Array(64).fill(counter % 256);
  const record = { type: 'ownership' as const, body, writer: key.member, signature };
  return {
    ballot: { counter, proposer: key.member, bootNonce: 'boot' },
    estate: {
      member: key.member,
      holdings: [
        {
          pool: 'default',
          prefix: '10.0.0.64/26',
          version: 1,
          record: 'cd'.repeat(32),
          use: 'committed',
        },
      ],
      out: { [otherKey.member]: 1 },
      in: {},
      outbox: [{ to: otherKey.member, counter: 1, record }],
      guardians: { epoch: 0, members: [] },
      bootNonce: 'boot',
    },
  };
}

/** What a store is created with. */
export const contents: NewStoreContents = {
  member: key.member,
  network,
  genesis: new Uint8Array([1, 2, 3]),
  psk: new Uint8Array(32).fill(9),
  bootstrap: ['/ip4/127.0.0.1/tcp/4710'],
  storeId: 'ef'.repeat(16),
  register: registerAt(1),
  updates: [new Uint8Array([7])],
};

/** A directory for stores, which are closed and removed at the end. */
export class TestStores {
  readonly directory: string = mkdtempSync(join(tmpdir(), 'hedgerow-store-'));
  readonly #open: Store[] = [];

  /** Registers a store to be closed at the end of the test, if it is still open then. */
  track(store: Store): Store {
    this.#open.push(store);
    return store;
  }

  open(options: StoreOptions = {}): Store {
    return this.track(must(openStore(this.directory, options)));
  }

  close(store: Store): void {
    this.#open.splice(this.#open.indexOf(store), 1);
    store.close();
  }

  reopen(store: Store): Store {
    this.close(store);
    return this.open();
  }

  /** Arguments of Node that run a piece of JavaScript in another process, with `openStore` and `directory` in scope. */
  childArguments(script: string): string[] {
    const code = `
      const { openStore } = await import(${JSON.stringify(join(import.meta.dirname, 'index.ts'))});
      const directory = ${JSON.stringify(this.directory)};
      ${script}
    `;
    return ['--conditions=hedgerow-source', '--no-warnings', '--input-type=module', '-e', code];
  }

  end(): void {
    for (const store of this.#open.splice(0)) store.close();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Writes rows of the name log, and waits for the result. */
export function persistNames(
  store: Store,
  rows: Readonly<Record<string, string | undefined>>,
): Promise<Result<void>> {
  return new Promise((done) => store.persistNameLog(new Map(Object.entries(rows)), done));
}

/** The code of an error, or `ok`. */
export function codeOf(result: {
  readonly ok: boolean;
  readonly error?: { readonly code: string };
}): string {
  return result.ok ? 'ok' : String(result.error?.code);
}
