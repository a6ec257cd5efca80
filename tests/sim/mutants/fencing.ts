// Mutants of the migration fence.
import { type Mutant, mutant, withSituation } from './types.ts';

const fenceFile = 'fence/fence.ts';
const stepsFile = 'fence/steps.ts';

export const fenceMutants: readonly Mutant[] = [
  withSituation(
    'oneImported',
    mutant(
      'fenceOwnSubnetOnly',
      'the first import fences its own subnet, and not the pool',
      stepsFile,
      'isWidened ? [prefix] : range',
      'range',
    ),
  ),
  withSituation(
    'oneImported',
    mutant(
      'endUnimported',
      'a migration ends although members have not imported',
      stepsFile,
      "fence.state === 'open' && abandon !== true ? membersNotImported(context) : []",
      '[] as MemberId[]',
    ),
  ),
  withSituation(
    'oneImported',
    mutant(
      'seekNoUnfenced',
      'an imported node does not request the blocks of its own range',
      'cluster/supply/watermarks.ts',
      "if (specificRequest?.kind === 'unfenced')\n    acquireUnfencedBlock(turn, pool, specificRequest.fence, excluded);",
      '',
    ),
  ),
  withSituation(
    'oneImported',
    mutant(
      'fenceUnpublished',
      'a node confirms a fence that its plugins do not have',
      'cluster/fences/applyFences.ts',
      "turn.effects.push({ type: 'event', event: { type: 'fences' } });",
      '',
    ),
  ),
  withSituation(
    'cutOffFromFence',
    mutant(
      'importUnconfirmed',
      'an import does not wait for confirmations',
      stepsFile,
      '!hasConfirmedFence(fence, each) || hasMissedUndo(each)',
      'hasMissedUndo(each)',
    ),
  ),
  withSituation(
    'heldAfterEnd',
    mutant(
      'heldUnfenced',
      'held addresses are not fenced',
      fenceFile,
      '...[...held.values()].flat(),',
      '',
    ),
  ),
  withSituation(
    'onlyFencedLeft',
    mutant(
      'fencedBlockCirculates',
      'waiting nodes grant each other a block that old containers hold',
      'cluster/blocks/usableEstate.ts',
      'withoutUnusableBlocks,\n    withoutFenced,\n    withoutStickyBlocks,\n    withoutCooldowns,\n  ]',
      'withoutUnusableBlocks, withoutStickyBlocks, withoutCooldowns]',
    ),
  ),
  withSituation(
    'endOvertakes',
    mutant(
      'endBeforeHeld',
      'an end counts before the held addresses that it names have arrived',
      fenceFile,
      'each.isEnded && hasHolderStatements(statements, each)',
      'each.isEnded',
    ),
  ),
  withSituation(
    'undoInPartition',
    mutant(
      'undoUnknownToOperator',
      'an undo does not wait until the operators know of it',
      stepsFile,
      '!hasConfirmedFence(fence, each) || hasMissedUndo(each)',
      '!hasConfirmedFence(fence, each)',
    ),
  ),
  withSituation(
    'undone',
    mutant(
      'undoKeepsOwn',
      'a node keeps allocating in the range that it returned',
      stepsFile,
      'own: subtractPrefixes(own, range),',
      'own,',
    ),
  ),
  withSituation(
    'oldJoiner',
    mutant(
      'grantUnconfirmed',
      'a member that has not confirmed the fence is granted space',
      fenceFile,
      '!isFenceInForce(fence) || hasConfirmedFence(fence, member)',
      'true',
    ),
  ),
  withSituation(
    'fencedInUse',
    mutant(
      'anyMemberFences',
      'a plain member can fence a pool that is in use',
      fenceFile,
      'generation === 1 && !isInUse && !isEnded',
      'generation === 1 && !isEnded',
    ),
  ),
];
