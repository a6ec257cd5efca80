/**
 * Durable notes on what this boot did with each block: what tells a wiped run directory from a fresh one.
 * A note of another boot counts as none, because no pod of that boot lives.
 *
 * The notes are in the database, which may be restored from a snapshot; the run directory may be wiped. So each
 * note has a number, and the run directory has the last one: a symlink `notes`, replaced before the note is
 * written. A start compares the two numbers (none is 0):
 *
 * | run directory | database | what happened | what is believed |
 * | --- | --- | --- | --- |
 * | 0 | 0 | the first start on this boot | there is nothing |
 * | 7 | 7 | a restart | the notes |
 * | 8 | 7 | killed between the two | the run directory: what was about to be done was not |
 * | 9 | 4 or 0 | the database went back | the run directory, with its marks |
 * | 0 or 4 | 9 | the run directory was wiped, or went back | the notes: what is not there is lost |
 *
 * Believing the run directory: what lies in blocks/ is `open`, what lies in draining/ is `draining` (also what was
 * `closed`: whoever closed it says so again, or it leaves when it is empty), and of what is nowhere there is no note;
 * its mark and what lies aside tell the rest, see `blocks.ts`. The database learns of it at once.
 *
 * Who wipes the run directory under a running agent takes the number too. It is not written again on this boot:
 * whatever the database has by then, the directory stays known as one that was wiped. Only an operator's word gives it
 * a number again, see `loss.ts`.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type Cidr, formatPrefix } from '@hedgerow/core/address';
import {
  areaPath,
  type FileError,
  type Files,
  listPools,
  notesPath,
  parseBlockName,
  type RunPlace,
} from '@hedgerow/core/claims';

/** The part of the store that keeps notes. Every write is durable when the call returns. */
export interface NoteStore {
  notes(prefix: string): Result<ReadonlyMap<string, string>>;
  putNotes(notes: Readonly<Record<string, string | undefined>>): Result<void>;
}

/**
 * - `open`: published on this boot, takes new addresses.
 * - `closed`: moved aside for good, keeps its addresses.
 * - `draining`: on its way out.
 * - `removed`: it was empty and rested, and may be gone from the directory.
 */
export type BlockPhase = 'open' | 'closed' | 'draining' | 'removed';

/** Which block a note is about. */
interface NotedBlock {
  readonly pool: string;
  readonly prefix: Cidr;
}

/** Notes of one boot. */
export interface BlockNotes {
  get(pool: string, prefix: Cidr): BlockPhase | undefined;
  /** Durable before it returns; a refusal changed nothing. */
  set(pool: string, prefix: Cidr, phase: BlockPhase): Result<void>;
  /** All blocks that have a note. */
  all(): readonly NotedBlock[];
  /**
   * An operator vouches for what the directory has lost: notes these phases at once, then the directory is no lost one any
   * more. Killed between the two it still is one, and the notes hold. A refusal leaves it lost.
   */
  acceptLoss(blocks: readonly (NotedBlock & { readonly phase: BlockPhase })[]): Result<void>;
  /** True when the run directory was wiped or went back since this boot's first note: what is not there may be in use. */
  readonly isDirectoryLost: boolean;
}

type Changes = Readonly<Record<string, string | undefined>>;

const start = 'block ';
/** No block has this name: that would have a pool and a prefix. */
const numberName = 'block notes';
const phases: ReadonlySet<string> = new Set<BlockPhase>(['open', 'closed', 'draining', 'removed']);

/** Reads all notes once; a store that cannot be read is a refusal. */
export function readBlockNotes(
  store: NoteStore,
  bootId: string,
  files: Files,
  place: RunPlace,
): Result<BlockNotes> {
  const stored = store.notes(start);
  if (!stored.ok) return stored;
  const ofBoot = new Map<string, string>();
  for (const [name, text] of stored.value) {
    const [value = '', boot] = text.split(' ');
    if (boot === bootId) ofBoot.set(name, value);
  }
  const inDatabase = Number(ofBoot.get(numberName) ?? 0);
  ofBoot.delete(numberName);
  const inDirectory = numberIn(files, place);
  const last = Math.max(inDirectory, inDatabase);
  const counter = createNoteCounter(files, place, last, inDirectory < inDatabase);
  if (inDirectory <= inDatabase) {
    return ok(notesOver(store, bootId, { known: phasesOf(ofBoot), unwritten: {}, counter }));
  }
  const known = phasesIn(files, place);
  const unwritten: Record<string, string | undefined> = { [numberName]: `${last} ${bootId}` };
  for (const name of ofBoot.keys()) unwritten[name] = undefined;
  for (const [name, phase] of known) unwritten[name] = `${phase} ${bootId}`;
  // What is refused now comes with the next note.
  const isWritten = store.putNotes(unwritten).ok;
  return ok(notesOver(store, bootId, { known, unwritten: isWritten ? {} : unwritten, counter }));
}

interface Known {
  readonly known: Map<string, BlockPhase>;
  /** What the database must still learn. */
  unwritten: Changes;
  readonly counter: NoteCounter;
}

function notesOver(store: NoteStore, bootId: string, state: Known): BlockNotes {
  const { known, counter } = state;
  function write(phases: readonly (readonly [string, BlockPhase])[]): Result<void> {
    const number = counter.next();
    if (typeof number === 'string') return refuse('run-directory', number);
    const changes: Record<string, string> = { [numberName]: `${number} ${bootId}` };
    for (const [name, phase] of phases) changes[name] = `${phase} ${bootId}`;
    const written = store.putNotes({ ...state.unwritten, ...changes });
    if (!written.ok) return written;
    counter.written();
    state.unwritten = {};
    for (const [name, phase] of phases) known.set(name, phase);
    return written;
  }
  return {
    get: (pool, prefix) => known.get(nameOf(pool, prefix)),
    set(pool, prefix, phase) {
      const name = nameOf(pool, prefix);
      return known.get(name) === phase ? ok(undefined) : write([[name, phase]]);
    },
    all: () => [...known.keys()].map(blockOf),
    acceptLoss(blocks) {
      const written = write(
        blocks.map(({ pool, prefix, phase }) => [nameOf(pool, prefix), phase] as const),
      );
      const problem = written.ok && counter.isLost ? counter.renew() : undefined;
      return problem === undefined ? written : refuse('run-directory', problem);
    },
    get isDirectoryLost() {
      return counter.isLost;
    },
  };
}

function nameOf(pool: string, prefix: Cidr): string {
  return `${start}${pool} ${prefix}`;
}

function blockOf(name: string): NotedBlock {
  const [pool = '', prefix = ''] = name.slice(start.length).split(' ');
  return { pool, prefix };
}

function phasesOf(noted: ReadonlyMap<string, string>): Map<string, BlockPhase> {
  const known = new Map<string, BlockPhase>();
  for (const [name, phase] of noted) if (phases.has(phase)) known.set(name, phase as BlockPhase);
  return known;
}

/** What the places of blocks in the run directory say. */
function phasesIn(files: Files, place: RunPlace): Map<string, BlockPhase> {
  const known = new Map<string, BlockPhase>();
  const pools = listPools(files, place);
  for (const pool of typeof pools === 'string' ? [] : pools) {
    for (const [area, phase] of [
      ['blocks', 'open'],
      ['draining', 'draining'],
    ] as const) {
      const names = files.readdir(areaPath(place, pool, area));
      for (const name of typeof names === 'string' ? [] : names) {
        const block = parseBlockName(name);
        if (block !== undefined) known.set(nameOf(pool, formatPrefix(block)), phase);
      }
    }
  }
  return known;
}

/** The number of the last note of this boot, in the run directory: a symlink, so that a tidy-up of links takes it too. */
interface NoteCounter {
  /** The number of the note that is about to be written: the run directory has it now, or why it cannot, in words. */
  next(): number | string;
  /** That note is in the database. */
  written(): void;
  /** The run directory has the number of the last note again, in one step; or why it cannot, in words. */
  renew(): string | undefined;
  /** The run directory has lost the number, or has an earlier one. Then it gets no new one. */
  readonly isLost: boolean;
}

/** The number in the run directory; 0 when there is none. */
function numberIn(files: Files, place: RunPlace): number {
  const read = files.readlink(notesPath(place));
  const number = typeof read === 'string' ? 0 : Number(read.target);
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

/** Goes on after `last`, which the run directory has unless it `isLost`. */
function createNoteCounter(
  files: Files,
  place: RunPlace,
  last: number,
  wasLost: boolean,
): NoteCounter {
  let isLost = wasLost;
  let shown = last;
  /** A number that the database refused is taken again. */
  let number = last;
  function look(): boolean {
    isLost ||= numberIn(files, place) !== shown;
    return isLost;
  }
  return {
    next() {
      if (look()) return number + 1;
      if (shown === number) {
        const error = show(files, place, number + 1);
        if (error !== undefined) return `cannot number a block journal entry: ${error}`;
        shown = number + 1;
      }
      return number + 1;
    },
    written() {
      number += 1;
      shown = Math.max(shown, number);
    },
    renew() {
      const error = show(files, place, number);
      if (error !== undefined) return `cannot renumber the block journal: ${error}`;
      shown = number;
      isLost = false;
      return undefined;
    },
    get isLost() {
      return look();
    },
  };
}

/** Replaces the number in one step. What a killed agent had prepared goes first. */
function show(files: Files, place: RunPlace, number: number): FileError {
  const path = notesPath(place);
  const prepared = `${path}.new`;
  files.unlink(prepared);
  return files.symlink(`${number}`, prepared) ?? files.rename(prepared, path);
}
