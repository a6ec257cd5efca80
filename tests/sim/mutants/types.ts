import type { Faults } from '@hedgerow/core/testing';
import type { Situation } from './situations.ts';

/** One deliberate breakage of the protocol: texts of core's sources and what stands there instead. */
export interface Mutant {
  readonly name: string;
  /** What it breaks, in one sentence. */
  readonly says: string;
  readonly patches: readonly Patch[];
  /** The scripted situation that detects it, if random runs do not reach or check it. */
  readonly situation?: Situation;
  /** A test that must fail under this mutant. It takes precedence over a situation. */
  readonly test?: UnitTest;
  /** Narrows its random runs, if the default ones seldom reach it. */
  readonly runs?: {
    readonly faults: Faults;
    readonly invariant: string;
    readonly lastsMs: number;
    readonly nodes?: number;
  };
  /** Hunts it in the seeds of the main mix that have all these features and faults, instead of the default random runs. */
  readonly mainMixWith?: readonly string[];
  /** Why no run can tell it from the original, if that is so. */
  readonly equivalent?: string;
}

/** A file, relative to packages/core/src, and a part of the full name of exactly one test in it. The file cannot use `vi.mock`. */
export type UnitTest = readonly [file: string, name: string];

/** `search` stands exactly once in the file. Paths are relative to packages/core/src. */
interface Patch {
  readonly file: string;
  readonly search: string;
  readonly replace: string;
}

/** A mutant with one patch. */
export function mutant(
  name: string,
  says: string,
  file: string,
  search: string,
  replace: string,
): Mutant {
  return { name, says, patches: [{ file, search, replace }] };
}

/** A mutant with one patch that shows in a situation. */
export function withSituation(situation: Situation, base: Mutant): Mutant {
  return { ...base, situation };
}
