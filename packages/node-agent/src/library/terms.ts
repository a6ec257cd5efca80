/** The words that differ between the messages of `openIpam` and those of `openRanges`. */
import { isForRanges } from '../agent/runtime/ownRanges.ts';
import type { AgentOptions } from '../contract/agent.ts';

/** The function that opened the member, and its word for a member. */
export function termsFor(options: AgentOptions): {
  readonly openFunction: string;
  readonly noun: string;
} {
  return isForRanges(options)
    ? { openFunction: 'openRanges', noun: 'peer' }
    : { openFunction: 'openIpam', noun: 'replica' };
}
