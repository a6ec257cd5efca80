/**
 * The agent's process or its machine stood still for so long that others may have forgotten this node meanwhile, and use its blocks. Example: a
 * virtual machine is paused for two days. Its agent goes on as if nothing had happened, and a start that would ask is not to come.
 *
 * Guarantee: until its register was read anew nobody says that open blocks are this node's, and plugins, which go by that, give nothing new.
 */
import { livingMembers } from '../members/index.ts';
import { sliceOf, type Turn } from '../state/index.ts';
import { readOwn } from './own.ts';

/** See the module. */
export function stoodStill(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  register.doubt = 'new';
  doubtDue(turn);
  if (register.doubt !== undefined && register.proposing !== undefined) readOwn(turn);
}

/** Who is alone, or is the last one by now, has nobody who could have forgotten it. */
export function doubtDue(turn: Turn): void {
  const { register } = sliceOf(turn.state, 'register');
  if (register.doubt === undefined) return;
  const hasOthers = livingMembers(turn).some((member) => member !== turn.state.member);
  if (!hasOthers) register.doubt = undefined;
}
