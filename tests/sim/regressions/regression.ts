import { mutants } from '../mutants/all.ts';
import type { Mutant } from '../mutants/types.ts';

/** A fixed bug: the mutant reverts the fix in today's source, and must name a `test` or a `situation` that kills it. */
export interface Regression extends Mutant {
  /** The commit with the fix, unless that is the commit that added this entry. */
  readonly fix?: string;
}

/** One of the simulator's mutants, for a fix that it already reverts. Throws if the name is unknown. */
export function mutantNamed(name: string): Mutant {
  const found = mutants.find((each) => each.name === name);
  if (found === undefined) throw new Error(`no mutant is named ${name}`);
  return found;
}
