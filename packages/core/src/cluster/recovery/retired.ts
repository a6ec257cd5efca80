/** What recovery remembers of a member ends when a checkpoint retires it: no node can verify votes on its register any more. */
import { isRetired } from '../../replica/checkpoints.ts';
import { sliceOf, type Turn } from '../state/index.ts';

/** Drops what is kept about the registers of retired members. A `forget` ends by itself, and tells its operator. */
export function dropRetired({ state, env }: Turn): void {
  if (env.replica.checkpoint === undefined) return;
  const { endedRegisters, accepted, seen, failedForgets, recoveries, errands } = sliceOf(
    state,
    'recovery',
  );
  for (const notes of [endedRegisters, accepted, seen, failedForgets]) {
    for (const member of notes.keys()) if (isRetired(env.replica, member)) notes.delete(member);
  }
  for (const cases of [recoveries, errands]) {
    for (const { owner, kind } of cases.values()) {
      if (kind !== 'forget' && isRetired(env.replica, owner)) cases.delete(owner);
    }
  }
}
