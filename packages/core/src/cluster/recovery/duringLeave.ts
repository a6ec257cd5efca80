/**
 * A leaving peer of `openRanges` moves the registers of unreachable members to other guardians itself. The others would
 * do so only after the reclaim delay, and the peer's program waits for the leave.
 *
 * This affects only timing: guardians vote for any reconfiguration once one of them has departed.
 */
import type { MemberId } from '../../crypto/types.ts';
import type { Guardian, GuardianSet } from '../../estate/index.ts';
import { currentAcceptor } from '../guarding/index.ts';
import { seemsAlive } from '../members/index.ts';
import { hasLeavingRangeGuardian, planGuardianReplacement } from '../register/index.ts';
import type { Turn } from '../state/index.ts';
import { startRecovery } from './cases.ts';

/** Opens a recovery case for each register that this node must move before it can leave. */
export function handOverGuardedRegisters(turn: Turn): void {
  const { state } = turn;
  if (!state.isLeaving || state.hasLeft || !state.booted || state.quarantined) return;
  for (const owner of state.keptEpochs.keys()) {
    const { set, abstains } = currentAcceptor(turn, owner)?.record ?? {};
    if (set && abstains === undefined && planHandOver(turn, owner, set) !== undefined)
      startRecovery(turn, owner, 'settle', { delayMs: state.tuning.registerMs });
  }
}

/** The next guardians of an unreachable owner's register, if this node has left and is one of the current ones. */
export function planHandOver(
  turn: Turn,
  owner: MemberId,
  set: GuardianSet,
): readonly Guardian[] | undefined {
  const self = set.members.filter(({ member }) => member === turn.state.member);
  if (!hasLeavingRangeGuardian(turn, self)) return undefined;
  if (turn.env.replica.registers.isGone(owner) || seemsAlive(turn, owner)) return undefined;
  return planGuardianReplacement(turn, owner, set);
}
