// Mutants of the detection of clones, and of the confirmation of copied state directories.
import { type Mutant, mutant, shownIn } from './types.ts';

const clones = 'cluster/register/clones.ts';
const copied = 'cluster/register/copied.ts';

/** Each shows in a situation of `copying.ts`. */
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
      clones,
      'if (isClone(turn.state)) stopAsClone(turn);',
      '',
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
];
