// Breakages of the hold-down that passes from one heir to the next.
import { type Mutant, mutant, withSituation } from './types.ts';

const reportsFile = 'cluster/guarding/holdDowns.ts';

export const inheritanceMutants: readonly Mutant[] = [
  withSituation(
    'heirDies',
    mutant(
      'holdDownRestarts',
      'a hold-down starts again at every heir',
      'cluster/recovery/nextStep.ts',
      'if (isForget) inheritHoldDown(turn, estate, bodies);',
      '',
    ),
  ),
  withSituation(
    'heirDies',
    mutant(
      'holdDownCoversOpenBlocks',
      "an heir's own open blocks get the remainder of an older hold-down",
      reportsFile,
      "use === 'resting' ? report.untilMs.get(shortRecordId(record)) : undefined",
      '[...report.untilMs.values()][0]',
    ),
  ),
  withSituation(
    'heirAndGuardiansDie',
    mutant(
      'holdDownNotPassedOn',
      'new guardians of a dead owner do not learn the remaining hold-down',
      'cluster/recovery/checkGuarded.ts',
      'if (!hasDeparted) forwardHoldDownReport(turn, owner);',
      '',
    ),
  ),
  withSituation(
    'nextHeirRestarted',
    mutant(
      'holdDownUnknownIsOver',
      'a hold-down without a report counts as over',
      'cluster/blocks/holdDowns.ts',
      'return Number.POSITIVE_INFINITY;',
      'return 0;',
    ),
  ),
  withSituation(
    'heirDiesLate',
    mutant(
      'holdDownExtensionLost',
      'a hold-down that may have been extended ends at the next heir',
      reportsFile,
      'leftMs <= minHoldDownMs(state) + 1',
      'false',
    ),
  ),
];
