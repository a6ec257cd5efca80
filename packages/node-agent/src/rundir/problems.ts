/** What is wrong with the run directory beside its blocks: for the status and the log. */
import { areRecordsComplete, unwritableText } from '@hedgerow/core/claims';
import { type Diagnostic, waiting } from '@hedgerow/core/internal/diagnostics';
import type { BlockContext } from './blocks.ts';
import type { Heartbeat } from './heartbeat.ts';
import { rootProblem } from './prepareRoot.ts';

type Where = Pick<BlockContext, 'files' | 'place'>;

/** Why plugins give no address: they use no directory that others could have written, nor one that they cannot write. */
function writingProblems(
  { files, place: { root } }: Where,
  { failure }: Heartbeat,
): readonly Diagnostic[] {
  if (failure !== undefined)
    return [waiting('run-directory', 'unwritable', { detail: unwritableText(failure) })];
  const problem = rootProblem(files, root);
  if (problem === undefined) return [];
  return [waiting('run-directory', 'unsafe', { path: root, detail: problem })];
}

/** What does not work in the run directory, in words. */
export function fileProblems({ files, place }: Where, heartbeat: Heartbeat): readonly Diagnostic[] {
  const problems = writingProblems({ files, place }, heartbeat);
  // Addresses whose records are gone are never freed: their containers may live.
  if (areRecordsComplete(files, place)) return problems;
  return [...problems, waiting('run-directory', 'records-lost', {})];
}

/** Tells when it can be written no more, and when it can again: then with an empty text. */
export function troubleTeller(
  where: Where,
  onTrouble: ((problem: string) => void) | undefined,
): (heartbeat: Heartbeat) => void {
  let last = '';
  return (heartbeat) => {
    const [problem] = writingProblems(where, heartbeat);
    const now = JSON.stringify(problem?.args) ?? '';
    if (now !== last) onTrouble?.(problem?.message ?? '');
    last = now;
  };
}
