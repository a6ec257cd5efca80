/** The exit codes of commands. docs/reference/cli.md shows this table. */
import type { Refusal } from '@hedgerow/core';

/** The exit codes of commands by name, each with its meaning. */
export const exitCodes = {
  done: { code: 0, means: 'success, including requested help' },
  failed: {
    code: 1,
    means:
      'failure: the request was refused or timed out, or the agent is unreachable. The message says what to do',
  },
  usage: {
    code: 2,
    means:
      'usage error: an argument or setting is invalid, or names something that does not exist. Nothing was changed',
  },
} as const;

/** The refusals that are caused by the user's input, and not by the state of the node or cluster. */
const usageRefusals: ReadonlySet<string> = new Set([
  'usage',
  'config',
  'input',
  'address',
  'unknown',
  'unknown-pool',
  'unknown-member',
  'unknown-token',
  'ambiguous',
  'authorities',
  'bad-pool',
  'pools-overlap',
  'genesis',
  'founders',
  'token-malformed',
  'token-truncated',
]);

/** The exit code of a refusal. */
export function exitCodeOf({ code }: Refusal): number {
  return (usageRefusals.has(code) ? exitCodes.usage : exitCodes.failed).code;
}
