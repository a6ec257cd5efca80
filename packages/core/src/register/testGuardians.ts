// Test helpers that drive a proposer one message at a time, against real acceptors whose disks never fail. Register
// values are strings. A signature is the signed statement itself, so it is valid for no other statement.
import { equalBytes, utf8 } from '../crypto/bytes.ts';
import type { Guardian, GuardianSet } from '../estate/types.ts';
import {
  type AcceptorRecord,
  type Answer,
  type Ask,
  acceptorStep,
  type Cell,
  enlistedRecord,
  type Goal,
  openAcceptor,
  openProposer,
  type ProposerState,
  type ProposerStep,
  propose,
  proposerStep,
  type Rules,
  seedBallot,
} from './index.ts';

/** The state of a proposer whose register holds a string. */
export type State = ProposerState<string, string>;
/** The result of one step of the test proposer. */
export type Step = ProposerStep<string, string>;
/** A test guardian's answer. */
export type Reply = Answer<string, string>;

/** The owner of the register under test. */
export const owner = 'x';
/** The register's initial cell. */
export const initialCell: Cell<string> = { version: 0, mark: '', value: '' };

/** Values are words, a change adds a letter; `!` does not apply. Signatures name signer and statement. */
export function rulesOf(member: string): Rules<string, string> {
  const fakeSignature = (signer: string, statement: unknown): Uint8Array =>
    utf8(`${signer} ${JSON.stringify(statement)}`);
  return {
    apply: (value, letter) => (letter === '!' ? undefined : value + letter),
    isForGuardians: () => true,
    move: (value, to) => `${value}|${to.epoch}`,
    digest: (_, epoch, { version, value, mark, next }) =>
      `${epoch}.${version}.${value}.${mark}${next === undefined ? '' : '.stop'}`,
    sign: (statement) => fakeSignature(member, statement),
    verify: (signer, statement, signature) =>
      equalBytes(fakeSignature(signer, statement), signature),
  };
}

/** A set of guardians, each with one store. */
export function setOf(epoch: number, ...members: readonly string[]): GuardianSet {
  return { epoch, members: members.map((member) => ({ member, store: `s${member}` })) };
}

/** The guardians of epoch 1. */
export const threeGuardians: GuardianSet = setOf(1, 'a', 'b', 'c');

/** Guardians with disks that never fail. */
export class Guardians {
  private readonly records = new Map<string, AcceptorRecord<string, string>>();

  constructor(set: GuardianSet = threeGuardians) {
    for (const guardian of set.members) {
      const digest = rulesOf(owner).digest(owner, set.epoch, initialCell);
      const accepted = {
        ballot: seedBallot,
        digest,
        signature: new Uint8Array(0),
        cell: initialCell,
      };
      const initialRecord = {
        owner,
        guardian,
        set,
        previous: set,
        ready: true,
        promised: seedBallot,
      };
      this.records.set(`${guardian.member} ${set.epoch}`, { ...initialRecord, accepted });
    }
  }

  /** Delivers a request to a guardian, completes its disk writes, and returns what it answers. */
  answer(from: string, to: string, request: Ask<string, string>): Reply {
    const key = `${to} ${request.epoch}`;
    const guardian: Guardian = { member: to, store: `s${to}` };
    if (request.type === 'enlist' && !this.records.has(key)) {
      this.records.set(key, enlistedRecord(owner, guardian, request.set, request.previous));
    }
    const record = this.records.get(key) as AcceptorRecord<string, string>;
    const input = { type: 'ask' as const, from, ask: request };
    let step = acceptorStep(rulesOf(to), openAcceptor<string, string>(record), input);
    const effects = [...step.effects];
    if (step.state.flight !== undefined) {
      step = acceptorStep(rulesOf(to), step.state, { type: 'persisted' });
      effects.push(...step.effects);
    }
    this.records.set(key, step.state.record);
    return effects.find((each) => each.type === 'send')?.message as Reply;
  }

  /** Returns the answers of the guardians in `members` to the messages of a step. */
  replies(step: Step, ...members: readonly string[]): readonly Reply[] {
    return step.effects
      .filter(({ to }) => members.includes(to))
      .map(({ to, message }) => this.answer(step.state.member, to, message));
  }

  /** Exchanges messages with the guardians in `members` until none are left, or the goal has ended. */
  run(from: Step, ...members: readonly string[]): Step {
    let step = from;
    const waiting = [...this.replies(step, ...members)];
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (step.outcome !== undefined) break;
      step = deliverAnswer(step.state, next);
      waiting.push(...this.replies(step, ...members));
    }
    return step;
  }
}

/** Hands one answer to a proposer, as sent by `from`. */
export function deliverAnswer(
  state: State,
  answer: Reply,
  from: string = answer.guardian.member,
): Step {
  return proposerStep(rulesOf(state.member), state, { type: 'answer', from, answer });
}

/** Gives the answers to the proposer in order. */
export function deliverAnswers(step: Step, answers: readonly Reply[]): Step {
  return answers.reduce((before, answer) => deliverAnswer(before.state, answer), step);
}

/** Gives the proposer one timeout. */
export function timeout(state: State): Step {
  return proposerStep(rulesOf(state.member), state, { type: 'timeout' });
}

/** Starts a read, a write or a change of guardians. */
export function start(state: State, goal: Goal<string>): Step {
  return propose(rulesOf(state.member), state, goal);
}

/** Creates a proposer that knows only the set of guardians. */
export function newProposer(
  member: string = owner,
  bootNonce: string = 'n',
  set: GuardianSet = threeGuardians,
): State {
  return openProposer<string, string>(owner, member, bootNonce, set);
}

/** The goal to read. */
export const read: Goal<string> = { kind: 'read' };
/** Builds the goal of appending letters. With `base`, the write is a compare-and-set. */
export const write = (changes: string, base?: string): Goal<string> => ({
  kind: 'write',
  changes: [...changes],
  ...(base === undefined ? {} : { base }),
});

/** Returns a proposer that has already read the register, and its guardians. */
export function readyProposer(member: string = owner): readonly [State, Guardians] {
  const guardians = new Guardians();
  return [guardians.run(start(newProposer(member), read), 'a', 'b', 'c').state, guardians];
}

/** Describes each message of a step, with its recipient, as a short string. */
export const sentMessages = (step: Step): readonly string[] =>
  step.effects.map(({ to, message }) => `${to} ${message.type}`);
/** Returns the register value with which a goal ended. */
export const value = (step: Step): unknown =>
  step.outcome !== undefined && 'value' in step.outcome ? step.outcome.value.cell.value : undefined;
