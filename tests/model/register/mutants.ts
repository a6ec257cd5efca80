// Faults that are patched into a copy of the register code, each with a model in which it must show.

import { forgedProposals } from './byzantine.ts';
import type { Model } from './model.ts';
import { guardians } from './models.ts';

export interface Mutant {
  readonly name: string;
  /** File, text, and what stands there instead. */
  readonly edits: readonly (readonly [string, string, string])[];
  readonly model: Omit<Model, 'code'>;
}

const owner = (...lives: Model['actors'][number]['lives']) => ({ member: 'x', lives });
const heir = { member: 'h', lives: [['H']] };
/** Its ballots come after those of `x` at equal counters. */
const lateHeir = { member: 'z', lives: [['H']] };
const twoBallots = { set: guardians(3), counters: 2, actors: [owner(['a']), heir] };
const threeBallots = { ...twoBallots, counters: 3 };
const twoWrites = { ...twoBallots, actors: [owner(['a', 'b']), heir] };
const restart = { ...twoBallots, actors: [owner(['a'], ['b'])] };
const reader = {
  ...twoBallots,
  actors: [owner(['a']), { member: 'k', lives: [['read', 'read']] }],
};
const reconfiguration = {
  set: guardians(3),
  others: ['g4', 'g5'],
  counters: 2,
  actors: [owner(['a']), { member: 'm', lives: [[guardians(3, 2, 3), 'M']] }],
};
const oneToThreeGuardians = {
  set: guardians(1),
  others: ['g2', 'g3'],
  counters: 6,
  isLossless: true,
  actors: [owner([guardians(3, 2), 'a'], ['read'])],
};

const growthWithHeir = {
  ...oneToThreeGuardians,
  counters: 8,
  actors: [owner([guardians(3, 2), 'a']), { member: 'g2', lives: [['H']], heard: [4] }],
};

export const mutants: readonly Mutant[] = [
  {
    name: 'ignore a promise',
    edits: [
      [
        'handleRequest.ts',
        'record: ballotComparison === 0 ? record : { ...record, promised: ballot },',
        'record,',
      ],
    ],
    model: threeBallots,
  },
  {
    name: 'take a guardian’s proposal without what it was read from',
    edits: [
      [
        'justification.ts',
        'const basisBallot = verifyBasis(rules, { owner, set }, ballot, digest, basis);',
        "const basisBallot = verifyBasis(rules, { owner, set }, ballot, digest, basis) ?? { counter: 0, proposer: '', bootNonce: '' };",
      ],
    ],
    model: {
      set: guardians(4),
      liar: 'g1',
      lies: forgedProposals('g1', guardians(4)).slice(-4, -3),
      counters: 5,
      isLossless: true,
      actors: [owner(['a']), { member: 'g2', lives: [['read']], heard: [4] }],
    },
  },
  {
    name: 'accept on a stale ballot',
    edits: [
      [
        'handleRequest.ts',
        'if (compareBallots(ballot, record.promised) < 0)\n    return',
        'if (Math.random() > 2) return',
      ],
    ],
    model: twoBallots,
  },
  {
    name: 'forget that the next ballot is promised too',
    edits: [
      ['handleRequest.ts', 'promised: nextBallot(ballot), accepted', 'promised: ballot, accepted'],
    ],
    model: twoWrites,
  },
  {
    name: 'reuse a ballot after a restart',
    edits: [
      [
        'proposer.ts',
        'return { owner, member, bootNonce, set,',
        "return { owner, member, bootNonce: 'n', set,",
      ],
    ],
    model: restart,
  },
  {
    name: 'answer before it is durable',
    edits: [
      [
        'acceptor.ts',
        'state = { ...state, flight: { record, answers } };',
        "state = { ...state, flight: { record, answers: [] } };\n      for (const each of answers) effects.push({ type: 'send', ...each });",
      ],
    ],
    model: twoBallots,
  },
  {
    name: 'count a guardian twice',
    edits: [
      [
        'proposer.ts',
        'const key = guardianKey(guardian);\n  if (phase.held',
        'const key = guardianKey(guardian) + Object.keys(phase.votes).length;\n  if (phase.held',
      ],
    ],
    model: twoBallots,
  },
  {
    name: 'count a promise twice',
    edits: [
      [
        'promises.ts',
        "const key = guardianKey(guardian);\n  if (phase.kind !== 'preparing'",
        "const key = guardianKey(guardian) + ('promises' in phase ? Object.keys(phase.promises).length : 0);\n  if (phase.kind !== 'preparing'",
      ],
    ],
    model: twoBallots,
  },
  {
    name: 'adopt the lowest accepted cell',
    edits: [
      [
        'choice.ts',
        'compareBallots(b.accepted.ballot, a.accepted.ballot)',
        'compareBallots(a.accepted.ballot, b.accepted.ballot)',
      ],
    ],
    model: threeBallots,
  },
  {
    name: 'decide with half of the guardians',
    edits: [
      ['quorum.ts', 'Math.floor(set.members.length / 2) + 1', 'Math.floor(set.members.length / 2)'],
    ],
    model: twoBallots,
  },
  {
    name: 'take one guardian’s word for decided',
    edits: [
      [
        'decideFrom.ts',
        'const hasQuorum = matchCount >= quorumOf(state.set);',
        'const hasQuorum = matchCount >= 1 && quorumOf(state.set) > 0;',
      ],
    ],
    model: { ...reader, counters: 4 },
  },
  {
    name: 'call a write that others built upon a conflict',
    edits: [['decideFrom.ts', 'cell.mark === sent.mark', 'cell.mark === undefined']],
    model: { ...twoBallots, counters: 4 },
  },
  {
    name: 'write again on top of what may be one’s own write',
    edits: [
      [
        'decideFrom.ts',
        "if (cell.version > sent.version && member !== owner) return 'uncertain';",
        '',
      ],
    ],
    model: { ...twoBallots, counters: 4, actors: [owner(['a']), lateHeir] },
  },
  {
    name: 'answer a read from memory',
    edits: [
      [
        'decideFrom.ts',
        "if (goal?.kind !== 'write' || classifyWrite(state, goal, current) !== 'base') return undefined;",
        "if (goal?.kind !== 'write') return finishGoal(state, { kind: 'decided', value: current });",
      ],
    ],
    model: { ...twoBallots, counters: 3, actors: [owner(['a', 'read']), heir] },
  },
  {
    name: 'announce new guardians without a reconfiguration',
    edits: [
      [
        'decideFrom.ts',
        'proposeStep(rules, state, ballot, highest, cellStepForReconfiguration(highest, goal))',
        'seedNextGuardians(rules, state, { from: state.set, stop: { ...highest.cell, ...cellStepForReconfiguration<C>(highest as never, goal), next: goal.next }, ballot: highest.ballot, votes: [] } as never)',
      ],
      [
        'decideFrom.ts',
        'import { finishGoal, proposeStep, repropose, sendRequests }',
        'import { proposeStep, sendRequests, finishGoal, seedNextGuardians, repropose }',
      ],
      [
        'seed.ts',
        'if (!sameSet(seed.from, from)) return false;',
        'if (sameSet(seed.from, from)) return true;',
      ],
    ],
    model: reconfiguration,
  },
  {
    name: 'go on after a reconfiguration',
    edits: [
      [
        'decideFrom.ts',
        'if (highest.cell.next !== undefined)\n    return',
        "if (highest.cell.next !== undefined && goal.kind === 'move') return",
      ],
      ['cell.ts', 'if (cell.next !== undefined) return undefined;', ''],
    ],
    model: { ...reconfiguration, counters: 3, isLossless: true },
  },
  {
    name: 'let a second seed wipe what was accepted',
    edits: [
      ['handleRequest.ts', 'if (record.accepted !== undefined)', 'if (record.accepted === null)'],
    ],
    model: oneToThreeGuardians,
  },
  {
    name: 'seed under the ballot of the reconfiguration, and believe that',
    edits: [
      [
        'handleRequest.ts',
        'const accepted = { ballot: seedBallot, digest, signature: new Uint8Array(0), cell };',
        'const accepted = { ballot: seed.ballot, digest, signature: Uint8Array.of(1), cell };',
      ],
      [
        'promises.ts',
        'const isSeed = sameBallot(ballot, seedBallot);',
        'const isSeed = sameBallot(ballot, seedBallot) || grounds === undefined;',
      ],
    ],
    model: growthWithHeir,
  },
];
