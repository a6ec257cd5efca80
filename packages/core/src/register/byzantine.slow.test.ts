// Random runs of a register with the Byzantine guardian `d`, interrupted writes, lost messages and silent guardians. No decided write may be lost.
import { expect, it } from 'vitest';
import { Random } from '../testing/chance/index.ts';
import { openProposer } from './proposer.ts';
import { ByzantineGuardian, type RandomSource } from './testByzantine.ts';
import {
  deliverAnswer,
  Guardians,
  owner,
  type State,
  type Step,
  setOf,
  start,
  timeout,
  write,
} from './testGuardians.ts';

interface Troubles {
  readonly names: readonly string[];
  /** The probabilities that a message is lost, that a write is abandoned after a message, and that one guardian misses a whole write. */
  readonly loss: number;
  readonly interruption: number;
  readonly silence: number;
}

function drawOf(seed: number): RandomSource {
  const random = new Random(seed);
  return {
    below: (limit) => random.below(limit),
    chance: (probability) => random.chance(probability),
    pick: (list) => list[random.below(list.length)] ?? list[0],
  };
}

/** Describes a decided value that was lost, or returns undefined. */
function walk(seed: number, { names, loss, interruption, silence }: Troubles): string | undefined {
  const draw = drawOf(seed);
  const set = setOf(1, ...names);
  const guardians = new Guardians(set);
  const byzantine = new ByzantineGuardian(guardians, names, draw);
  const proposers = new Map<string, State>();
  let decided = '';
  for (let turn = 0; turn < 14; turn += 1) {
    if (draw.chance(0.6)) byzantine.propose();
    const who = draw.pick([owner, ...names.filter((name) => name !== 'd')]);
    const known = proposers.get(who);
    const nonce = `n${turn}`;
    const from =
      known === undefined || known.goal !== undefined || draw.chance(0.3)
        ? openProposer<string, string>(owner, who, nonce, set, known?.highest, known?.seen)
        : known;
    const step = carry(start(from, write(String.fromCharCode(97 + turn))));
    proposers.set(who, step.state);
    if (step.outcome?.kind !== 'decided') continue;
    const { value } = step.outcome;
    if (!value.cell.value.startsWith(decided)) return `${decided} became ${value.cell.value}`;
    decided = value.cell.value;
    if (value.votes !== undefined) byzantine.proofs.push({ ...value, votes: value.votes });
  }
  return undefined;

  function carry(first: Step): Step {
    const silent = draw.chance(silence) ? draw.pick(names as [string, ...string[]]) : '';
    const queue: Step['effects'][number][] = [];
    const send = ({ effects, state }: Step): void => {
      queue.push(...effects.filter(({ to }) => to !== silent && !draw.chance(loss)));
      if ('held' in state.phase) byzantine.cells.push(state.phase.held.cell);
      const [message] = effects.map((each) => each.message);
      if (message?.type === 'accept') byzantine.proposals.push(message);
    };
    let step = first;
    send(step);
    for (let rounds = 0; step.outcome === undefined && rounds < 10;) {
      const [next] = queue.splice(draw.below(queue.length), 1);
      if (next === undefined) {
        rounds += 1;
        step = timeout(step.state);
      } else if (draw.chance(interruption)) return step;
      else {
        const { to, message } = next;
        const isLie = to === 'd' && message.type === 'prepare' && draw.chance(0.5);
        const answer = isLie
          ? byzantine.promise(message)
          : guardians.answer(first.state.member, to, message);
        if (draw.chance(loss)) continue;
        step = deliverAnswer(step.state, answer);
      }
      send(step);
    }
    return step;
  }
}

const undone = (troubles: Troubles, runs: number): readonly string[] =>
  Array.from({ length: runs }, (_, seed) => walk(seed, troubles)).flatMap((each, seed) =>
    each === undefined ? [] : [`seed ${seed}: ${each}`],
  );

const four = ['a', 'b', 'c', 'd'];
it.each<[string, Troubles]>([
  ['other proposers are interrupted', { names: four, loss: 0, interruption: 0.05, silence: 0 }],
  [
    'another of four guardians is silent',
    { names: four, loss: 0.2, interruption: 0.03, silence: 0.7 },
  ],
  [
    'another of six guardians is silent',
    { names: [...four, 'e', 'f'], loss: 0.1, interruption: 0.03, silence: 0.7 },
  ],
])('one Byzantine guardian cannot undo a decided write when %s', (_, troubles) => {
  expect(undone(troubles, 300)).toEqual([]);
});

it('one Byzantine guardian among only three can undo a decided write', () => {
  expect(undone({ names: ['a', 'b', 'd'], loss: 0, interruption: 0, silence: 0 }, 300)).not.toEqual(
    [],
  );
});
