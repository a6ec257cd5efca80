/** Keeps the state directories of peers apart from those of other members. Each would treat the other's addresses as unused. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Store } from '../member/store/index.ts';

/** The note that lists the ranges. It marks the state directory of a peer, and is `null` until that has its first ones. */
export const rangesNoteName = 'ranges';

/** Marks a new state directory as a peer's. `hasRun` says whether any member has started in it. Codes: `state-kind`, `storage-...`. */
export function markPeerState(stateDir: string, store: Store, hasRun: boolean): Result<void> {
  const note = store.note(rangesNoteName);
  if (!note.ok) return note;
  if (note.value !== undefined) return ok(undefined);
  if (!hasRun) return store.putNotes({ [rangesNoteName]: 'null' });
  return refuse(
    'state-kind',
    `${stateDir} belongs to an agent or to openIpam, whose addresses may be in use. Give openRanges its own \`stateDir\`.`,
  );
}

/** Refuses the state directory of a peer. Codes: `state-kind`, `storage-...`. */
export function checkNoPeerState(stateDir: string, store: Store): Result<void> {
  const note = store.note(rangesNoteName);
  if (!note.ok) return note;
  if (note.value === undefined) return ok(undefined);
  return refuse(
    'state-kind',
    `${stateDir} belongs to a program that uses openRanges, whose ranges this agent would give away. Use another state directory.`,
  );
}
