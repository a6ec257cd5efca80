// Mutants of the exchange between the reducer and the run directory.
import { type Mutant, mutant, type UnitTest } from './types.ts';

const simulatedFile = '../../../tests/sim/slowScans.test.ts';
const race: UnitTest = [simulatedFile, 'opens no released block'];

function killedBy(test: UnitTest, ...rest: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...rest), test };
}

export const runDirectory: readonly Mutant[] = [
  killedBy(
    race,
    'staleAnswerTaken',
    'a node releases a block on an answer that crossed its request to open it',
    'cluster/reducer/step.ts',
    'isStaleAnswer(turn.state, input)',
    'false',
  ),
  killedBy(
    race,
    'overtakenOpeningRuns',
    'a delayed opening runs after an accepted loss has withdrawn its block',
    '../../node-agent/src/containers/rundir/requests.ts',
    'this.#deferred.get(keyOf(block)) === block',
    'true',
  ),
  killedBy(
    [simulatedFile, 'opened without a request'],
    'unlistedStaysOpen',
    'a node does not compare usage reports with its register',
    'cluster/supply/watermarks.ts',
    'closeUnlistedBlocks(turn, input.blocks);',
    '',
  ),
  killedBy(
    ['cluster/blocks/requests.test.ts', 'for a handover'],
    'checkSupersedesWithdrawal',
    'a check for a handover makes a node drop the answer to a withdrawal',
    'cluster/blocks/handover.ts',
    'amendBlockEffect(turn, effect)',
    'sendBlockEffect(turn, effect)',
  ),
];
