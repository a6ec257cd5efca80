// Breakages of the hold-down that passes from one heir to the next.
import { type Mutant, mutant, shownIn } from './types.ts';

const reports = 'cluster/guarding/holdDowns.ts';

export const inheriting: readonly Mutant[] = [
  shownIn(
    'heirDies',
    mutant(
      'holdDownRestarts',
      'a hold-down starts again at every heir',
      'cluster/recovery/nextStep.ts',
      'if (isForget) inheritHoldDown(turn, estate, bodies);',
      '',
    ),
  ),
  shownIn(
    'heirDies',
    mutant(
      'holdDownCoversOpenBlocks',
      "an heir's own open blocks get the remainder of an older hold-down",
      reports,
      "use === 'resting' ? known.untilMs.get(keyOf(record)) : undefined",
      '[...known.untilMs.values()][0]',
    ),
  ),
  shownIn(
    'heirAndGuardiansDie',
    mutant(
      'holdDownNotPassedOn',
      'new guardians of a dead owner do not learn the remaining hold-down',
      'cluster/recovery/watchKept.ts',
      'if (!isGone) passOnHoldDown(turn, owner);',
      '',
    ),
  ),
  shownIn(
    'nextHeirRestarted',
    mutant(
      'holdDownUnknownIsOver',
      'a hold-down without a report counts as over',
      'cluster/blocks/rests.ts',
      'return Number.POSITIVE_INFINITY;',
      'return 0;',
    ),
  ),
  shownIn(
    'heirDiesLate',
    mutant(
      'holdDownExtensionLost',
      'a hold-down that may have been extended ends at the next heir',
      reports,
      'leftMs <= leastRestMs(state) + 1',
      'false',
    ),
  ),
];
