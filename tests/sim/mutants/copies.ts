// Mutants of the detection of clones, and of the confirmation of copied state directories.
import { type Mutant, mutant, withSituation } from './types.ts';

const clonesFile = 'cluster/register/clones.ts';
const unconfirmedFile = 'cluster/register/unconfirmed.ts';
const copiedFile = 'cluster/register/copied.ts';

/** Each shows in a situation of `copying.ts` or `edgeSites.ts`. */
export const copyMutants: readonly Mutant[] = [
  withSituation(
    'founderRestoredAlone',
    mutant(
      'copyNeedsNoVoucher',
      'a restored founder that knows no other member boots',
      copiedFile,
      'copied.needsVoucher && !isPeer',
      'false',
    ),
  ),
  withSituation(
    'bothMoved',
    mutant(
      'copyVouches',
      'a copy vouches for another',
      copiedFile,
      '!isCopied && !awaitsOperator',
      '!awaitsOperator',
    ),
  ),
  withSituation(
    'cloneOfTwo',
    mutant(
      'cloneUnreported',
      'no peer reports the clone of a member without guardians',
      clonesFile,
      'if (first === start) return;',
      'if (start) return;',
    ),
  ),
  withSituation(
    'cloneRestartsAlone',
    mutant(
      'cloneForgets',
      'a restart ends the quarantine of a clone',
      unconfirmedFile,
      'if (isClone) awaitOperator',
      'if (false) awaitOperator',
    ),
  ),
  withSituation(
    'cloneMissesNews',
    mutant(
      'guardiansForgetClone',
      'guardians do not store a disowned start',
      clonesFile,
      '  storeDisowned(turn, statement);',
      '',
    ),
  ),
  withSituation(
    'cloneMissesNews',
    mutant(
      'cloneWithoutPast',
      'a clone escapes by restarting before it is told',
      clonesFile,
      '[...earlierStarts, bootNonce]',
      '[bootNonce]',
    ),
  ),
  withSituation(
    'cloneMissesNews',
    mutant(
      'adoptionInVain',
      'starts from before an adoption still count',
      clonesFile,
      ',\n      adoptedAt: bootNonce',
      '',
    ),
  ),
  withSituation(
    'falselyDisowned',
    mutant(
      'disownedUnsigned',
      'any member can disown a start of another',
      clonesFile,
      ' || !isSigned(turn, statement)',
      '',
    ),
  ),
  withSituation(
    'restoredWithLateWitness',
    mutant(
      'copyPromises',
      'one of three guardians promises from a restored disk',
      copiedFile,
      "request.type === 'accept' || others.length === 0",
      'true',
    ),
  ),
  withSituation(
    'allThreeMoved',
    mutant(
      'copiesWaitForever',
      'guardians that moved together wait for each other',
      copiedFile,
      'copied.isCopyBySender.get(each) === true',
      'false',
    ),
  ),
  withSituation(
    'oneOfThreeMoved',
    mutant(
      'rewriteWithoutValue',
      'a rewrite ends before a slow guardian has asked for the value',
      'cluster/register/own.ts',
      ', sendsValue: true',
      '',
    ),
  ),
  withSituation(
    'copyIsCutOff',
    mutant(
      'copyOpensOffline',
      'an unconfirmed copy opens its offline blocks',
      'cluster/supply/offlineUse.ts',
      'if (isUnconfirmedCopy(state))',
      'if (false)',
    ),
  ),
  withSituation(
    'twoNewMachineIds',
    mutant(
      'movedDiskVotes',
      'peers confirm a disk whose machine id changed',
      copiedFile,
      ' || copied.needsOperator ||',
      ' ||',
    ),
  ),
  withSituation(
    'twoNewMachineIds',
    mutant(
      'movedDiskDiscardsVotes',
      'a changed machine id ends the stored votes',
      clonesFile,
      '  clones.record = input.clones ?? clones.record;',
      "  clones.record = input.clones ?? clones.record;\n  if (input.suspicion) stepAcceptors(turn, { type: 'suspect', reason: 'moved' });",
    ),
  ),
  withSituation(
    'newMachineIdsUnnoticed',
    mutant(
      'movedGuardianStays',
      'owners keep a guardian that awaits an operator',
      clonesFile,
      'message.awaitsOperator === true',
      'false',
    ),
  ),
  withSituation(
    'newMachineIdCutOff',
    mutant(
      'movedDiskLosesOffline',
      'a changed machine id voids the offline blocks',
      'cluster/supply/offlineRecord.ts',
      ' && !isQuarantinedForMachineId(state)',
      '',
    ),
  ),
  withSituation(
    'suspectedOnce',
    mutant(
      'suspicionForgotten',
      'a disk counts as confirmed once the evidence is gone',
      unconfirmedFile,
      'input.isCopied || isUnconfirmed',
      'input.isCopied',
    ),
  ),
  withSituation(
    'adoptedCloneIsOutdated',
    mutant(
      'adoptedCloneTrusted',
      'an adopted clone votes without its peers',
      clonesFile,
      'wasClone && {',
      'false && {',
    ),
  ),
];
