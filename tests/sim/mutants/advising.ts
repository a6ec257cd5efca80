// Breakages of the recovery steps, and of the commands that they name. The simulated operator finds them (L5).
import { type Mutant, mutant, withSituation } from './types.ts';

const remediesFile = 'cluster/reducer/remedies.ts';
const plannerFile = 'cluster/reducer/removalPlan.ts';
const destroyedNodesFile = '../../../tests/sim/destroyedNodes.slow.test.ts';

export const adviceMutants: readonly Mutant[] = [
  {
    ...mutant(
      'managerForcesRunning',
      'the manager force-forgets a silent member whose Node still exists',
      plannerFile,
      'members.every((member) => destroyed.has(member))',
      'members.some((member) => destroyed.has(member))',
    ),
    test: [destroyedNodesFile, 'does not remove a running node'],
  },
  {
    ...mutant(
      'managerNeverForces',
      'the manager does not force-forget a destroyed majority',
      plannerFile,
      'step.silentMs >= minSilenceMs',
      'false',
    ),
    test: [destroyedNodesFile, 'a destroyed majority'],
  },
  withSituation(
    'threeOfFive',
    mutant(
      'eachNamesTheOther',
      'a node that cannot run a plain forget refuses the force-forget too',
      'cluster/census/conditions.ts',
      'if (mustTryPlainForgetFirst(turn, owner, owners)) {',
      'if (canBeForgotten(turn, owner)) {',
    ),
  ),
  withSituation(
    'threeOfFive',
    mutant(
      'noAdviceWithoutQuorum',
      'a node without a quorum does not advise a force-forget',
      plannerFile,
      'lostGuardians(node, isAbsent).length > 0 || lacksMemberToConfirmState(node, absentMembers);',
      'lacksMemberToConfirmState(node, absentMembers);',
    ),
  ),
  withSituation(
    'oneDies',
    mutant(
      'neverAdviseForget',
      'no node advises forgetting a dead member that it does not wait for',
      remediesFile,
      'const overdueMembers = isStalledByAbsence ? silentMembers : membersAbsentFor(reclaimMs);',
      'const overdueMembers = isStalledByAbsence ? silentMembers : [];',
    ),
  ),
  withSituation(
    'sealedAndLost',
    mutant(
      'censusSkipsSealed',
      'a census leaves the space in a sealed register that has lost its quorum',
      'cluster/census/heir.ts',
      ' || hasLeftoverSpace(turn, each)',
      '',
    ),
  ),
  withSituation(
    'sealedAndLost',
    mutant(
      'adviceSkipsSealed',
      'the advised force-forget omits departed members that still own space',
      plannerFile,
      'const leftoverSpaceOwners = membersWithLeftoverSpace(node);',
      'const leftoverSpaceOwners: MemberId[] = [];',
    ),
  ),
  withSituation(
    'pairRestarts',
    mutant(
      'neverConfirmed',
      'a starting node without guardians waits for an operator although another member confirms its register',
      'cluster/register/start.ts',
      'if (register.doubtedBy.size > 0) return;',
      'return;',
    ),
  ),
];
