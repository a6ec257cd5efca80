// Mutants of the agent's code between the reducer and the name log. The checkers of the main mix kill them.
import { type Mutant, mutant } from './types.ts';

const viewFile = '../../node-agent/src/ipam/names/nameLogView.ts';
const replicaFile = '../../node-agent/src/ipam/names/nameLog.ts';

function killedBy(test: string, ...parts: Parameters<typeof mutant>): Mutant {
  return { ...mutant(...parts), test: ['../../../tests/sim/sharedNames.slow.test.ts', test] };
}

export const sharedNames: readonly Mutant[] = [
  killedBy(
    'whose volume was lost',
    'logIgnoresJoins',
    'the name log does not learn of members that join',
    viewFile,
    '...env.replica.members.keys(), ',
    '',
  ),
  killedBy(
    'whose volume was lost',
    'logIgnoresForget',
    'a forgotten member stays a voter',
    viewFile,
    'registers.isGone(member) || ',
    '',
  ),
  killedBy(
    'one that is revoked',
    'logIgnoresLeave',
    'a leaving member does not hand over its vote',
    replicaFile,
    'this.#isLeaving = true;',
    '',
  ),
  killedBy(
    'with full disks',
    'logIgnoresFullDisk',
    'a replica votes although its write has failed',
    replicaFile,
    'if (stored.ok) {',
    'if (true) {',
  ),
  killedBy(
    'the detected clone',
    'logRunsInDoubt',
    'a detected clone takes part in the name log',
    replicaFile,
    '!this.#node.shell.state.isInDoubt',
    'true',
  ),
  killedBy(
    'a restored voter',
    'logIgnoresMarker',
    'a replica votes although its state directory was restored',
    viewFile,
    'node.isCopied === true',
    'false',
  ),
  killedBy(
    '4 voters shrink to two',
    'logDoubtsOldLoss',
    'the table becomes unverified because of a member that was lost long before a voter',
    viewFile,
    'return guardians.filter(isRemovedUnsealed)',
    'return knownMembers.filter(isRemovedUnsealed)',
  ),
];
