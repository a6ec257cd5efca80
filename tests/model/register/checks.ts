// What must be true of what proposers are told: one history, no stale answer, nothing lost, nothing twice,
// and nothing that was said not to have happened.
import type { ProposerOutcome } from '@hedgerow/core/internal/register';
import type { Model, ModelProposer } from './model.ts';
import { isSameHistory } from './toy.ts';

/** What all proposers together have been told so far. */
export interface Knowledge {
  /** The longest decided history that anybody was told. */
  readonly learned: string;
  /** For each actor, what had been learned when its goal began: it must be told at least that. */
  readonly expected: readonly string[];
  /** Letters whose writers were told that they did not happen. */
  readonly denied: string;
}

/** The knowledge after an outcome, and what is wrong with it. */
export function checkOutcome(
  model: Model,
  knowledge: Knowledge,
  proposer: ModelProposer,
  outcome: ProposerOutcome<string>,
): { readonly knowledge: Knowledge; readonly violation?: string } {
  if (outcome.kind === 'unreachable') return { knowledge };
  if (outcome.kind === 'frozen') return { knowledge, violation: 'frozen: one ballot, two cells' };
  const reported = outcome.value.cell.value;
  const { learned, expected } = knowledge;
  const fail = (why: string) => ({ knowledge, violation: why });
  if (!isSameHistory(reported, learned))
    return fail(`fork: "${reported}" and "${learned}" were both decided`);
  const minHistory = expected[proposer.actor] as string;
  if (!reported.startsWith(minHistory))
    return fail(`stale: told "${reported}" after "${minHistory}" was decided`);
  const goal = model.actors[proposer.actor]?.lives[proposer.life]?.[proposer.done - 1];
  const letter = typeof goal === 'string' && goal !== 'read' ? goal : '';
  const times = reported.split(letter).length - 1;
  if (letter !== '' && outcome.kind === 'decided' && times !== 1) {
    return fail(`"${letter}" was said to be decided, and is ${times} times in "${reported}"`);
  }
  const denied = outcome.kind === 'conflict' ? knowledge.denied + letter : knowledge.denied;
  const longest = reported.length > learned.length ? reported : learned;
  const deniedWrite = [...denied].find((each) => longest.includes(each));
  if (deniedWrite !== undefined)
    return fail(`"${deniedWrite}" was said not to have happened, and did`);
  const letters = [...longest].filter((each) => each !== '|');
  if (new Set(letters).size < letters.length) return fail(`a write happened twice: "${longest}"`);
  const sorted = [...denied].sort().join('');
  return { knowledge: { ...knowledge, learned: longest, denied: sorted } };
}
