/** The input that starts the reducer, and the notes that one start of the agent leaves for the next. */
import { randomBytes } from 'node:crypto';
import { ok, type Result } from '@hedgerow/core';
import type { Input, NameBinding, OfflineMarks } from '@hedgerow/core/cluster';
import { bindingsShape } from '@hedgerow/core/internal/names';
import * as z from 'zod';
import type { MachineIds } from '../../contract/agent.ts';
import { readMachine } from '../../host/machine/machine.ts';
import type { Store } from '../../store/index.ts';
import { noteBlind } from '../runtime/findings.ts';
import type { Parts } from '../runtime/parts.ts';

/** The input that starts the reducer. */
export type Start = Extract<Input, { type: 'start' }>;

/** What the reducer starts from. From now on this start's boot nonce may be found in the register. */
export function startOf(parts: Parts): Result<Start> {
  const { options, register, state } = parts;
  const { adopt = false, alone = false, machine = readMachine() } = options;
  const acceptors = state.store.loadAcceptors();
  if (!acceptors.ok) return acceptors;
  const durable = parts.durable.load(register.estate);
  if (!durable.ok) return durable;
  const marks = loadOfflineMarks(state.store);
  if (!marks.ok) return marks;
  const bootNonce = randomBytes(16).toString('hex');
  const registered = register.estate.bootNonce;
  const noted = noteStart(state.store, { registered, next: bootNonce, machine, adopt });
  if (!noted.ok) return noted;
  const needed = whyIdIsNeeded(state.store, machine, options.offlineBlocks);
  if (needed !== undefined) noteBlind(parts, 'machine', needed);
  return ok({
    type: 'start',
    register,
    bootNonce,
    acceptors: acceptors.value,
    ...noted.value,
    offlineBlocks: options.offlineBlocks ?? 0,
    ...(marks.value === undefined ? {} : { offlineMarks: marks.value }),
    probesHoldDowns: options.holdDownProbe !== 'off',
    names: loadNames(state.store),
    ...(alone ? { isAlone: true } : {}),
  });
}

/** The note that holds the table of sticky names. */
export const namesNote = 'names';

/** A note that cannot be read is an empty table. */
function loadNames(notes: Notes): readonly NameBinding[] {
  const note = notes.note(namesNote);
  try {
    return bindingsShape.parse(JSON.parse((note.ok && note.value) || '[]'));
  } catch {
    return [];
  }
}

// What one start of the agent leaves for the next: the boot nonces of this store, and the machine that it
// ran on. Durable before the start begins, so that a later one can tell its own traces from those of
// a copy of this store.

/** The part of a store that this needs. */
export type Notes = Pick<Store, 'note' | 'putNotes'>;

/** What the notes say at a start. */
export interface LastStart {
  /** Boot nonces of the starts before, `registered` first: guardians may still remember each of them. */
  readonly nonces: readonly string[];
  /** What speaks for a copy of this store, or for one that went back in time. */
  readonly suspicion?: string;
}

const noncesNote = 'boot nonces';
const machineNotes = { machine: 'machine id', generation: 'vm generation id' } as const;

/** Starts whose nonces are remembered. */
const maxNonces = 1000;

/**
 * Reads the notes and writes those of this start. `registered` is the nonce in the register as the database
 * has it, `next` the one that this start is about to write. With `adopt` the operator says that this is the
 * rightful store on the rightful machine: its ids are noted, and nothing is suspected.
 */
export function noteStart(
  notes: Notes,
  start: {
    readonly registered: string;
    readonly next: string;
    readonly machine: MachineIds;
    readonly adopt: boolean;
  },
): Result<LastStart> {
  const { registered, next, machine, adopt } = start;
  const written = notes.note(noncesNote);
  if (!written.ok) return written;
  const before = (written.value ?? '').split(' ').filter((each) => each !== '');
  const changes: Record<string, string> = {
    [noncesNote]: [...before, next].slice(-maxNonces).join(' '),
  };
  const reasons: string[] = [];
  for (const kind of ['machine', 'generation'] as const) {
    const now = machine[kind];
    const noted = notes.note(machineNotes[kind]);
    if (!noted.ok) return noted;
    if (now === undefined || now === noted.value) continue;
    if (noted.value === undefined || adopt) changes[machineNotes[kind]] = now;
    else reasons.push(`the ${machineNotes[kind]} was ${noted.value} and is ${now}`);
  }
  const stored = notes.putNotes(changes);
  if (!stored.ok) return stored;
  const nonces = [registered, ...before.filter((each) => each !== registered)];
  return ok(reasons.length === 0 ? { nonces } : { nonces, suspicion: reasons.join(', and ') });
}

/**
 * Why it matters that this machine has no id now, if it does. Guardians detect a copy without one, except while it uses offline blocks.
 */
export function whyIdIsNeeded(
  notes: Notes,
  { machine }: MachineIds,
  offlineBlocks = 0,
): string | undefined {
  if (machine !== undefined) return undefined;
  const noted = notes.note(machineNotes.machine);
  if (noted.ok && noted.value !== undefined) return `an earlier start had the id ${noted.value}`;
  return offlineBlocks > 0 ? 'a copy would allocate from the same offline blocks' : undefined;
}

const marksNote = 'offline blocks';

const marksShape = z.object({
  blocks: z.array(z.object({ pool: z.string(), prefix: z.string() })),
  start: z.string(),
  confirmedAtMs: z.number().exactOptional(),
  seenAtMs: z.number(),
});

/** A note that cannot be parsed marks nothing, so no block opens without a confirmation. */
function loadOfflineMarks(notes: Notes): Result<OfflineMarks | undefined> {
  const note = notes.note(marksNote);
  if (!note.ok) return note;
  try {
    return ok(note.value === undefined ? undefined : marksShape.parse(JSON.parse(note.value)));
  } catch {
    return ok(undefined);
  }
}

/** Durable when it returns. */
export function storeOfflineMarks(notes: Notes, marks: OfflineMarks): Result<void> {
  return notes.putNotes({
    [marksNote]: marks.blocks.length === 0 ? undefined : JSON.stringify(marks),
  });
}
