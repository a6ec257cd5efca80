// What the callers of a replicated allocator saw.

/** What a name holds. */
export interface Binding {
  readonly address: string;
  readonly value: unknown;
  readonly revision: number;
}

/** A request that may change a name. Values are compared with `===`. */
export interface Change {
  readonly method: 'allocate' | 'release' | 'update';
  readonly name: string;
  readonly requested?: string | undefined;
  readonly value?: unknown;
  readonly newName?: string | undefined;
  /** Equal for a rename and its repetitions. */
  readonly renameId?: string | undefined;
  readonly ifRevision?: number | undefined;
}

/** A change with its result, or with the code of its refusal. */
export interface AnsweredChange extends Change {
  readonly held?: Binding | undefined;
  readonly refusal?: string | undefined;
}

/** A call that the allocator answered. `held` is undefined if the name had nothing. */
export type AnsweredCall =
  | AnsweredChange
  | { readonly method: 'lookup'; readonly name: string; readonly held: Binding | undefined }
  | { readonly method: 'list'; readonly bindings: Readonly<Record<string, Binding>> };

/**
 * A change with an unknown outcome. It takes effect at most once, after its start. It cannot take effect after an answered change of one
 * of its names that started after it was abandoned.
 */
export interface UnconfirmedChange extends Change {
  readonly start: number;
  readonly abandoned: number;
}

/** An answered call with its times. All times of a history come from one clock. */
export type CompletedCall = AnsweredCall & { readonly start: number; readonly end: number };

/** Unsent changes and failed reads are left out, because they must have no effect. */
export interface History {
  readonly completed: readonly CompletedCall[];
  readonly unconfirmed: readonly UnconfirmedChange[];
}

export function namesOf({
  name,
  newName = name,
}: Pick<Change, 'name' | 'newName'>): readonly string[] {
  return [name, newName];
}
