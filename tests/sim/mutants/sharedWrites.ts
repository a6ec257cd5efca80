// Mutants of the rule by which an owner's queued writes share one disk write on a guardian.
import { type Mutant, mutant } from './types.ts';

const acceptorFile = 'register/acceptor.ts';

function killedBy(test: string, one: Mutant): Mutant {
  return { ...one, test: ['register/acceptor.test.ts', test] };
}

export const sharedWrites: readonly Mutant[] = [
  killedBy(
    'only the stored cell gets a vote',
    mutant(
      'sharedWriteStoresFirst',
      'a guardian votes for the last queued write, but stores the first',
      acceptorFile,
      'decision = nextDecision;',
      'decision = { ...nextDecision, record: decision.record };',
    ),
  ),
  killedBy(
    'still get their vote',
    mutant(
      'refusedWriteSupersedes',
      'a refused write takes the place of the vote before it',
      acceptorFile,
      "if (nextDecision.answer?.type !== 'accepted') break;",
      '',
    ),
  ),
  killedBy(
    'still get their own vote',
    mutant(
      'otherStartSupersedes',
      'the writes of two starts of an owner share one vote',
      acceptorFile,
      ' || ownerWriteNonce(next) !== bootNonce',
      '',
    ),
  ),
];
