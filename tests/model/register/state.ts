// What a state is made of, and what in it can never matter again.
import { type Ask, compareBallots } from '@hedgerow/core/internal/register';
import type { Model, ModelAcceptor, ModelProposer } from './model.ts';
import type { Letter } from './toy.ts';

/** Numbers of parts, by place: see `StateLayout`. */
export type State = readonly number[];

/** Where in a state the number of each part stands. */
export interface StateLayout {
  readonly keepers: number;
  readonly lives: number;
  /** A guardian's older durable state that it may roll back to, plus one; 0 for none. */
  readonly saved: number;
  readonly network: number;
  readonly rollbacks: number;
  readonly reseeds: number;
  readonly knowledge: number;
}

export interface Move {
  readonly state: State;
  readonly what: () => string;
  readonly violation?: string;
}

/** A timeout that repeats what was asked brings nothing new: every message is under way for ever. */
export function canTimeOut(
  { state: { phase } }: ModelProposer,
  { isHasty }: Pick<Model, 'isHasty'>,
): boolean {
  if (isHasty && phase.kind === 'preparing') return true;
  return phase.kind === 'waiting' || ('outbid' in phase && phase.outbid.length > 0);
}

/** True if the request can never change this guardian again, unless the guardian is rolled back. */
export function isObsolete(acceptor: ModelAcceptor, request: Ask<string, Letter>): boolean {
  const record = acceptor.records.find(({ set }) => set.epoch === request.epoch);
  if (record === undefined) return false;
  if (request.type === 'enlist') return record.ready;
  if (record.accepted === undefined) return false;
  if (request.type === 'freeze' || request.type === 'seed') return false;
  const order = compareBallots(request.ballot, record.promised);
  return order < 0 || (order === 0 && request.type === 'prepare');
}
