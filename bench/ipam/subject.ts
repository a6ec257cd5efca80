// What the benchmark needs from each of the two allocators.

/** One of three members of a replicated allocator. */
export interface Member {
  pid(): number;
  /** Allocates `count` new names through this member with concurrent callers. Returns the milliseconds of each call. */
  allocate(count: number, callers: number): Promise<readonly number[]>;
  /** Allocates one new name, and repeats the call until it succeeds. */
  allocateEventually(): Promise<unknown>;
  /** Counts the names with a linearizable read. */
  count(): Promise<number>;
  kill(): Promise<unknown>;
  start(): Promise<unknown>;
}

/** Returns a name of the size and entropy of a WireGuard key. */
export function newName(): string {
  return Buffer.from(crypto.getRandomValues(new Uint8Array(32))).toString('base64');
}

/** The size of each name's value, as JSON. */
export const valueBytes = 200;

/** Returns a record with random text, such as a controller keeps for a peer. */
export function newValue(): object {
  const value = { owner: crypto.randomUUID(), createdMs: Date.now(), isEnabled: true, note: '' };
  const note = crypto
    .randomUUID()
    .repeat(4)
    .slice(0, valueBytes - JSON.stringify(value).length);
  return { ...value, note };
}

/** Makes `count` calls, `callers` at a time, and returns the milliseconds of each. */
export async function timeCalls(
  count: number,
  callers: number,
  call: () => Promise<unknown>,
): Promise<readonly number[]> {
  const times: number[] = [];
  let started = 0;
  async function runCaller(): Promise<void> {
    while (started++ < count) {
      const startMs = performance.now();
      await call();
      times.push(performance.now() - startMs);
    }
  }
  await Promise.all(Array.from({ length: callers }, runCaller));
  return times;
}
