/** The end of this node's own register without a quorum of its guardians. */
import { sliceOf, type Turn } from '../state/index.ts';

/** This member was given up: its register is proposed to nobody any more. False when that was known before. */
export function endOwn({ state }: Turn): boolean {
  const { register } = sliceOf(state, 'register');
  if (register.isGivenUp) return false;
  register.isGivenUp = true;
  register.self = undefined;
  register.proposing = undefined;
  register.writing = undefined;
  return true;
}
