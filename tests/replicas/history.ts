// What the callers of a replicated allocator saw.

/** The address of each name that has one. */
export type Bindings = Readonly<Record<string, string>>;

/** A call that succeeded. `address` is its answer, and is undefined if the name had none. */
export type Answered =
  | { readonly method: 'allocate'; readonly name: string; readonly address: string }
  | {
      readonly method: 'lookup' | 'release';
      readonly name: string;
      readonly address: string | undefined;
    }
  | { readonly method: 'list'; readonly bindings: Bindings };

/** A change with an unknown outcome. It takes effect once at any time after its start, or never. */
export interface Unconfirmed {
  readonly method: 'allocate' | 'release';
  readonly name: string;
  readonly requested?: string | undefined;
  readonly start: number;
}

/** A successful call with its times. All times of a history come from one clock. */
export type Completed = Answered & { readonly start: number; readonly end: number };

/** Refused calls and failed reads are left out, because they must have no effect. */
export interface History {
  readonly completed: readonly Completed[];
  readonly unconfirmed: readonly Unconfirmed[];
}
