/**
 * What this node's own register has to do with its disk. While the own store is the register, a write is decided by
 * being stored. Kept by guardians, it is decided by them first and stored here after.
 */
import type { Estate } from '../../estate/index.ts';
import {
  decideSelf,
  dropSelf,
  proposeSelf,
  type SelfState,
  type Versioned,
} from '../../register/index.ts';
import { openMissing, valueChanged } from '../blocks/index.ts';
import { type Decided, type Durable, type InFlight, sliceOf, type Turn } from '../state/index.ts';

/** Takes what guardians decided and this node has not stored yet: it goes into a write now. */
export function takeDecided({ state }: Turn): readonly Decided[] {
  const { register } = sliceOf(state, 'register');
  const { decided } = register;
  register.decided = [];
  return decided;
}

/** Proposes an estate to the own store. What is returned is to be stored. */
export function proposeToSelf({ state }: Turn, self: SelfState, estate: Estate): Versioned {
  const next = proposeSelf(self, estate);
  sliceOf(state, 'register').register.self = next;
  return next.proposed;
}

/** A write is durable: where the own store is the register, that decides it. */
export function stored(turn: Turn, { isSelf }: InFlight): void {
  if (!isSelf) return;
  const { register } = sliceOf(turn.state, 'register');
  register.self = decideSelf(register.self as SelfState);
  register.value = register.self.value;
  valueChanged(turn);
}

/** The disk refused a write. What guardians decided stays decided, and is stored with the next one. */
export function notStored({ state }: Turn, { isSelf, decided }: InFlight): void {
  const { register } = sliceOf(state, 'register');
  if (isSelf) register.self = dropSelf(register.self as SelfState);
  register.decided = [...decided, ...register.decided];
}

/**
 * Opens committed blocks that this start did not commit as far as it knows: a value that was read from guardians may
 * hold a write that was taken for lost. Only once that value is stored here.
 */
export function openUnknown(turn: Turn, durable: Durable): void {
  const { register } = sliceOf(turn.state, 'register');
  if (!register.mayHoldUnknownCommits || register.decided.length > 0) return;
  register.mayHoldUnknownCommits = false;
  openMissing(turn, durable);
}
