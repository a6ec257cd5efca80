// Breakages of a register: what a guardian promises, accepts and keeps, and what a proposer takes for decided.
import { type Mutant, mutant } from './types.ts';

const handlerFile = 'register/handleRequest.ts';
const proposerFile = 'register/proposer.ts';
const promisesFile = 'register/promises.ts';
const decideFromFile = 'register/decideFrom.ts';

export const registers: readonly Mutant[] = [
  mutant(
    'forgetPromise',
    'a guardian does not store its promise',
    handlerFile,
    'record: ballotComparison === 0 ? record : { ...record, promised: ballot },',
    'record,',
  ),
  mutant(
    'promiseBackwards',
    'a guardian promises a ballot below the one that it promised before',
    handlerFile,
    "  if (ballotComparison < 0) return refuseRequest(record, type, 'promised', ballot);",
    '',
  ),
  mutant(
    'acceptStale',
    'a guardian accepts under a ballot below the promised one',
    handlerFile,
    "if (compareBallots(ballot, record.promised) < 0)\n    return refuseRequest(record, type, 'promised', ballot);",
    '',
  ),
  {
    ...mutant(
      'nextNotPromised',
      "an acceptance does not promise its proposer's next ballot",
      handlerFile,
      'promised: nextBallot(ballot), accepted',
      'promised: ballot, accepted',
    ),
    test: [
      'register/acceptor.test.ts',
      "promises a proposer's next ballot when it accepts its proposal",
    ],
  },
  {
    name: 'reuseBallots',
    says: 'two starts of a proposer use the same ballots',
    patches: [
      {
        file: proposerFile,
        search: 'return { owner, member, bootNonce, set,',
        replace: "return { owner, member, bootNonce: 'n', set,",
      },
    ],
  },
  mutant(
    'answerBeforeStored',
    'a guardian replies before it has stored its state',
    'register/acceptor.ts',
    '      state = { ...state, flight: { record, answers } };',
    "      state = { ...state, flight: { record, answers: [] } };\n      for (const each of answers) effects.push({ type: 'send', ...each });",
  ),
  mutant(
    'countTwice',
    'a guardian that votes twice counts twice',
    proposerFile,
    'const key = guardianKey(guardian);\n  if (phase.held',
    'const key = guardianKey(guardian) + Object.keys(phase.votes).length;\n  if (phase.held',
  ),
  mutant(
    'promiseTwice',
    'a guardian that promises twice counts twice',
    promisesFile,
    "const key = guardianKey(guardian);\n  if (phase.kind !== 'preparing'",
    "const key = guardianKey(guardian) + ('promises' in phase ? Object.keys(phase.promises).length : 0);\n  if (phase.kind !== 'preparing'",
  ),
  mutant(
    'halfDecides',
    'half of the guardians decide',
    'register/quorum.ts',
    'Math.floor(set.members.length / 2) + 1',
    'Math.ceil(set.members.length / 2)',
  ),
  {
    name: 'oneReads',
    says: "one guardian's promise counts as a quorum",
    patches: [
      {
        file: promisesFile,
        search: 'if (all.length < quorumOf(set)) return noEffects(state);',
        replace: '',
      },
      {
        file: 'register/choice.ts',
        search: 'if (trustedPromises.length < quorumOf(set)) return [];',
        replace: '',
      },
    ],
  },
  mutant(
    'oneIsSure',
    'a value that one promising guardian accepted counts as decided',
    decideFromFile,
    'const hasQuorum = matchCount >= quorumOf(state.set);',
    'const hasQuorum = matchCount >= 1;',
  ),
  mutant(
    'lowestAccepted',
    'a proposer adopts the accepted value with the lowest ballot',
    'register/choice.ts',
    'compareBallots(b.accepted.ballot, a.accepted.ballot)',
    'compareBallots(a.accepted.ballot, b.accepted.ballot)',
  ),
  {
    name: 'outbidGoesHigher',
    says: 'an outbid proposer uses a higher ballot without collecting promises',
    patches: [
      {
        file: 'register/refusals.ts',
        search: '  return prepare(rules, { ...next, tries: 1 });',
        replace:
          "  if (phase.kind === 'preparing') return prepare(rules, { ...next, tries: 1 });\n  const ballot = { ...phase.held.ballot, counter: highestCounter + 1 };\n  const again = { ...phase, held: { ...phase.held, ballot }, votes: {}, outbiddingGuardianKeys: [] };\n  return sendRequests(rules, { ...next, highestCounter: ballot.counter, tries: 1, phase: again });",
      },
      {
        file: 'register/refusals.ts',
        search: 'import { buildAcceptRequest, finishGoal, noEffects, prepare, wholeCellBody }',
        replace:
          'import { buildAcceptRequest, sendRequests, finishGoal, prepare, noEffects, wholeCellBody }',
      },
    ],
  },
  {
    ...mutant(
      'ownWriteUnknown',
      'an owner mistakes its own write, which others built on, for a conflict',
      decideFromFile,
      "if (member === owner && cell.mark === sent.mark) return 'decided';",
      '',
    ),
    equivalent:
      'the owner repeats its changes on a value that has them. Changes with a counter or position are then refused, opening or granting one more block is always allowed, and blocks open from the decided value',
  },
];
