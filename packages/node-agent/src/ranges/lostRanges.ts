/** Tells the program of a removed peer that its ranges have ended. */
import type { AgentOptions } from '../contract/agent.ts';
import { warnProgram } from '../support/warnProgram.ts';
import { readStoredRanges } from './ownRanges.ts';

/** Warns that a removed peer has lost its ranges. One that has left by itself has none. */
export function warnOfLostRanges({ stateDir, log }: AgentOptions): void {
  const stored = readStoredRanges(stateDir);
  if (stored.ok && stored.value.length === 0) return;
  const prefixes = stored.ok ? ` (${stored.value.map(({ prefix }) => prefix).join(', ')})` : '';
  warnProgram(
    log,
    'HEDGEROW_REMOVED',
    `openRanges: this peer was removed, and joins as a new one without its allocations. Its earlier ranges${prefixes} have ended. Stop what uses them, and use only those of own().`,
  );
}
