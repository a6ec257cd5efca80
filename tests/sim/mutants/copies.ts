// Mutants of the detection of clones, and of the confirmation of copied state directories.
import { type Mutant, mutant, shownIn } from './types.ts';

const clones = 'cluster/register/clones.ts';
const unconfirmed = 'cluster/register/unconfirmed.ts';
const copied = 'cluster/register/copied.ts';

/** Each shows in a situation of `copying.ts` or `edgeSites.ts`. */
export const copies: readonly Mutant[] = [
  shownIn(
    'cloneOfTwo',
    mutant(
      'cloneUnreported',
      'no peer reports the clone of a member without guardians',
      clones,
      'if (first === start) return;',
      'if (start) return;',
    ),
  ),
  shownIn(
    'cloneRestartsAlone',
    mutant(
      'cloneForgets',
      'a restart ends the quarantine of a clone',
      unconfirmed,
      'if (isClone) awaitOperator',
      'if (false) awaitOperator',
    ),
  ),
  shownIn(
    'cloneMissesNews',
    mutant(
      'guardiansForgetClone',
      'guardians do not store a disowned start',
      clones,
      '  remember(turn, statement);',
      '',
    ),
  ),
  shownIn(
    'cloneMissesNews',
    mutant(
      'cloneWithoutPast',
      'a clone escapes by restarting before it is told',
      clones,
      '[...earlierStarts, bootNonce]',
      '[bootNonce]',
    ),
  ),
  shownIn(
    'cloneMissesNews',
    mutant(
      'adoptionInVain',
      'starts from before an adoption still count',
      clones,
      ', adoptedAt: bootNonce',
      '',
    ),
  ),
  shownIn(
    'falselyDisowned',
    mutant(
      'disownedUnsigned',
      'any member can disown a start of another',
      clones,
      ' || !isSigned(turn, statement)',
      '',
    ),
  ),
  shownIn(
    'restoredWithLateWitness',
    mutant(
      'copyPromises',
      'one of three guardians promises from a restored disk',
      copied,
      "ask.type === 'accept' || others.length === 0",
      'true',
    ),
  ),
  shownIn(
    'allThreeMoved',
    mutant(
      'copiesWaitForever',
      'guardians that moved together wait for each other',
      copied,
      'copied.greeted.get(each) === true',
      'false',
    ),
  ),
  shownIn(
    'oneOfThreeMoved',
    mutant(
      'rewriteWithoutValue',
      'a rewrite ends before a slow guardian has asked for the value',
      'cluster/register/own.ts',
      ', sendsValue: true',
      '',
    ),
  ),
  shownIn(
    'copyIsCutOff',
    mutant(
      'copyOpensOffline',
      'an unconfirmed copy opens its offline blocks',
      'cluster/supply/offlineUse.ts',
      'if (isUnconfirmedCopy(state))',
      'if (false)',
    ),
  ),
  shownIn(
    'twoNewMachineIds',
    mutant(
      'movedDiskVotes',
      'peers confirm a disk whose machine id changed',
      copied,
      ' || copied.needsOperator ||',
      ' ||',
    ),
  ),
  shownIn(
    'twoNewMachineIds',
    mutant(
      'movedDiskDiscardsVotes',
      'a changed machine id ends the stored votes',
      clones,
      '  clones.record = input.clones ?? clones.record;',
      "  clones.record = input.clones ?? clones.record;\n  if (input.suspicion) feedAll(turn, { type: 'suspect', reason: 'moved' });",
    ),
  ),
  shownIn(
    'newMachineIdsUnnoticed',
    mutant(
      'movedGuardianStays',
      'owners keep a guardian that awaits an operator',
      clones,
      'message.awaitsOperator === true',
      'false',
    ),
  ),
  shownIn(
    'newMachineIdCutOff',
    mutant(
      'movedDiskLosesOffline',
      'a changed machine id voids the offline blocks',
      'cluster/supply/offlineMarks.ts',
      ' && !isOnlyMoved(state)',
      '',
    ),
  ),
  shownIn(
    'doubtedOnce',
    mutant(
      'suspicionForgotten',
      'a disk counts as confirmed once the evidence is gone',
      unconfirmed,
      'input.isCopied || isUnconfirmed',
      'input.isCopied',
    ),
  ),
  shownIn(
    'adoptedCloneIsOutdated',
    mutant(
      'adoptedCloneTrusted',
      'an adopted clone votes without its peers',
      clones,
      'wasClone && {',
      'false && {',
    ),
  ),
];
