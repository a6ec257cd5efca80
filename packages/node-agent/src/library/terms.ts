/** The words that differ between the messages of `openIpam` and those of `openRanges`. */
import { isOpenedByOpenRanges } from '../agent/runtime/ownRanges.ts';
import type { AgentOptions } from '../contract/agent.ts';

/** The function that opened the member, and its word for a member. */
export function libraryWordingFor(options: AgentOptions): {
  readonly openFunction: string;
  readonly noun: string;
} {
  return isOpenedByOpenRanges(options)
    ? { openFunction: 'openRanges', noun: 'peer' }
    : { openFunction: 'openIpam', noun: 'replica' };
}
