// Mutants of the migration fence.
import { type Mutant, mutant, shownIn } from './types.ts';

const fence = 'fence/fence.ts';
const steps = 'fence/steps.ts';

export const fencing: readonly Mutant[] = [
  shownIn(
    'oneImported',
    mutant(
      'fenceOwnSubnetOnly',
      'the first import fences its own subnet, and not the pool',
      steps,
      'isWidened ? [prefix] : range',
      'range',
    ),
  ),
  shownIn(
    'oneImported',
    mutant(
      'endUnimported',
      'a migration ends although members have not imported',
      steps,
      "fence.state === 'open' && abandon !== true ? notImported(known) : []",
      '[] as MemberId[]',
    ),
  ),
  shownIn(
    'oneImported',
    mutant(
      'seekNoUnfenced',
      'an imported node does not request the blocks of its own range',
      'cluster/supply/watermarks.ts',
      "if (named?.kind === 'unfenced') seekUnfenced(turn, pool, named.fence, excluded);",
      '',
    ),
  ),
  shownIn(
    'oneImported',
    mutant(
      'fenceUnpublished',
      'a node confirms a fence that its plugins do not have',
      'cluster/fences/fencesDue.ts',
      "turn.effects.push({ type: 'event', event: { type: 'fences' } });",
      '',
    ),
  ),
  shownIn(
    'cutOffFromFence',
    mutant(
      'importUnconfirmed',
      'an import does not wait for confirmations',
      steps,
      '!hasConfirmed(fence, each) || isUnaware(each)',
      'isUnaware(each)',
    ),
  ),
  shownIn(
    'heldAfterEnd',
    mutant(
      'heldUnfenced',
      'held addresses are not fenced',
      fence,
      ', ...[...held.values()].flat()]',
      ']',
    ),
  ),
  shownIn(
    'onlyFencedLeft',
    mutant(
      'fencedBlockCirculates',
      'waiting nodes grant each other a block that old containers hold',
      'cluster/blocks/estateFor.ts',
      'unusable, fenced, kept, cooling]',
      'unusable, kept, cooling]',
    ),
  ),
  shownIn(
    'endOvertakes',
    mutant(
      'endBeforeHeld',
      'an end counts before the held addresses that it names have arrived',
      fence,
      'each.isEnded && hasHolders(statements, each)',
      'each.isEnded',
    ),
  ),
  shownIn(
    'undoneApart',
    mutant(
      'undoUnknownToOperator',
      'an undo does not wait until the operators know of it',
      steps,
      '!hasConfirmed(fence, each) || isUnaware(each)',
      '!hasConfirmed(fence, each)',
    ),
  ),
  shownIn(
    'undone',
    mutant(
      'undoKeepsOwn',
      'a node keeps allocating in the range that it returned',
      steps,
      'own: minus(own, range),',
      'own,',
    ),
  ),
  shownIn(
    'oldJoiner',
    mutant(
      'grantUnconfirmed',
      'a member that has not confirmed the fence is granted space',
      fence,
      '!isInForce(fence) || hasConfirmed(fence, member)',
      'true',
    ),
  ),
  shownIn(
    'fencedInUse',
    mutant(
      'anyMemberFences',
      'a plain member can fence a pool that is in use',
      fence,
      'generation === 1 && !isInUse && !isEnded',
      'generation === 1 && !isEnded',
    ),
  ),
];
