// Mutants of the handover of a VM's address.
import type { Situation } from './situations.ts';
import { type Mutant, mutant, shownIn } from './types.ts';

const [holder, target] = ['cluster/handover/holder.ts', 'cluster/handover/target.ts'];
const [promises, recovery] = ['estate/promises.ts', 'estate/recovery.ts'];

const one = (situation: Situation, ...parts: Parameters<typeof mutant>): Mutant =>
  shownIn(situation, mutant(...parts));

export const handover: readonly Mutant[] = [
  one(
    'vmStays',
    'promiseNotWritten',
    'the second pod starts before the promise is in the register',
    holder,
    'if (isSameTarget(before, promisedTo)) return tell(',
    'if (before === undefined) return tell(',
  ),
  one(
    'namesakeRefused',
    'promiseToNamesake',
    'the holder does not check which VM has the address',
    holder,
    'if (input.isUsedByVm) return;',
    'return;',
  ),
  one(
    'noThirdPod',
    'promiseReplaced',
    'a second request replaces a promise',
    holder,
    'isSameTarget(other, target) || isGone(turn, other.member) ?',
    'true ?',
  ),
  one(
    'oldAgentRefuses',
    'promiseBesideOld',
    'a handover begins although a member cannot read a promise',
    'cluster/handover/common.ts',
    'livingMembers(turn).some(isOld)',
    'false',
  ),
  one(
    'staleRelease',
    'promiseEndsByOldRelease',
    'the release of an earlier request cancels a promise',
    holder,
    'const promisedTo = { member: from, id: message.id };',
    "const promisedTo = holdingAt(estateOf(turn.state), message)?.promisedTo ?? { member: from, id: '' };",
  ),
  one(
    'targetCrashesMidway',
    'promiseEndsBySilence',
    'a promise ends when its target is not connected',
    holder,
    'if (isGone(turn, promisedTo.member)) standing',
    'if (!state.peers.get(promisedTo.member)?.connected) standing',
  ),
  one(
    'holderRebootsMidway',
    'promisedBlockReleased',
    'a promised block goes back to the reserve',
    'estate/change.ts',
    "if (from === 'committed' && holding.promisedTo !== undefined)",
    "if (from === 'committed' && holding.promisedTo !== undefined) return ok({ ...estate, holdings: normalise([...without(estate.holdings, pool, prefix), { pool, prefix: block, version: holding.version, record: holding.record, use: to }]) });\n  if (false)",
  ),
  one(
    'targetCrashesAccepted',
    'handedOverAsReserve',
    'the target accepts the address as reserve',
    promises,
    "plain : holding), use: 'committed' }",
    "plain : holding), use: 'reserve' }",
  ),
  one(
    'heirAtOnce',
    'promiseNotInherited',
    'an heir does not get the promise',
    recovery,
    '...promiseOf(holding)',
    '...{}',
  ),
  one(
    'targetForgottenFirst',
    'promiseEndsWithoutHoldDown',
    'an address of a forgotten target has no hold-down',
    promises,
    "use: rest ? 'resting' : plain.use",
    "use: rest ? 'reserve' : plain.use",
  ),
  one(
    'targetForgottenLater',
    'takenBackWithoutHoldDown',
    'a grant to a forgotten target comes back without a hold-down',
    recovery,
    'if (promisedTo === undefined) return rest ? { rest } : {};',
    'if (promisedTo === undefined || promisedTo.member === to) return rest ? { rest } : {};',
  ),
  one(
    'targetWiped',
    'releasedUnchecked',
    'a target releases a promise without a look at its run directory',
    target,
    'if (!isRequested) return giveBack(turn, message);',
    'if (!isRequested) return onReturned(turn, message);',
  ),
  one(
    'vmStays',
    'neverReleased',
    'a target keeps a borrowed block after its pod has ended',
    target,
    'if (loan.isReturning) giveBack(turn, loan);',
    'if (false) giveBack(turn, loan);',
  ),
  one(
    'targetStalls',
    'borrowedTakenForStray',
    'a borrowed block that is in use counts as lost',
    'cluster/handover/due.ts',
    "if (input.type === 'published') onStillBorrowed(turn, input);",
    '',
  ),
  one(
    'targetRebootsMidway',
    'promiseNotRepeated',
    'the holder does not remind a target that has rebooted',
    holder,
    'if (env.nowMs >= standing.remindAtMs) remind(turn, standing);',
    'standing.remindAtMs = Infinity;',
  ),
];
