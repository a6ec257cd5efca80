/**
 * The block journal: a stored note of each block's phase on this boot. It distinguishes a wiped run directory from a
 * fresh one. Notes of other boots are ignored, because their containers have ended.
 *
 * The notes are in the database, which may be rolled back, while the run directory may be wiped. Each write therefore
 * has a sequence number, which is first put into the symlink `notes` in the run directory. A start compares the two
 * numbers, counting a missing one as 0:
 *
 * | run directory | database | what happened | what is trusted |
 * | --- | --- | --- | --- |
 * | 0 | 0 | the first start on this boot | both are empty |
 * | 7 | 7 | a restart | the notes |
 * | 8 | 7 | a crash between the two writes | the run directory: the intended step did not happen |
 * | 9 | 4 or 0 | the database was rolled back | the run directory, with its markers |
 * | 0 or 4 | 9 | the run directory was wiped or rolled back | the notes: missing blocks are lost |
 *
 * If the run directory is trusted, the notes are rebuilt from it and stored immediately. A block in blocks/ is `open`,
 * and one in draining/ is `draining`. That includes blocks that were `closed`: they are closed again, or withdrawn once
 * empty. A missing block gets no note; `blocks.ts` decides by its marker and its prepared directory.
 *
 * A wipe under a running agent removes the symlink too. The agent does not write it again on this boot, so the wipe
 * stays detectable whatever the database has by then. Only an operator's confirmation restores it: see `loss.ts`.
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
} from '@hedgerow/core/internal/claims';

/**
 * The part of the store that keeps notes. Every write survives a crash of the agent. It also survives a power loss,
 * unless its `lifetime` is `boot`.
 */
export interface NoteStore {
  notes(prefix: string): Result<ReadonlyMap<string, string>>;
  putNotes(notes: Readonly<Record<string, string | undefined>>, lifetime?: 'boot'): Result<void>;
}

/**
 * - `open`: published on this boot, so plugins allocate from it.
 * - `closed`: closed to new allocations, and keeps its existing ones.
 * - `draining`: being withdrawn.
 * - `removed`: it was empty and past its cooldown, so its directory may be gone.
 */
export type BlockPhase = 'open' | 'closed' | 'draining' | 'removed';

/** Which block a note is about. */
interface JournalBlock {
  readonly pool: string;
  readonly prefix: Cidr;
}

/** The block journal, which stores the phase of each block on this boot. */
export interface BlockJournal {
  get(pool: string, prefix: Cidr): BlockPhase | undefined;
  /** Stores a block's phase for this boot. A refusal changes nothing. */
  set(pool: string, prefix: Cidr, phase: BlockPhase): Result<void>;
  /** All blocks that have a note. */
  all(): readonly JournalBlock[];
  /**
   * Records that an operator has accepted the loss of wiped blocks. It stores their new phases in one write, and then
   * clears `isDirectoryLost`. After a crash between these steps, the new phases apply but `isDirectoryLost` stays true.
   * It also stays true after a refusal.
   */
  acceptLoss(blocks: readonly (JournalBlock & { readonly phase: BlockPhase })[]): Result<void>;
  /** True if the run directory was wiped or rolled back since this boot's first note. Missing blocks may be in use. */
  readonly isDirectoryLost: boolean;
}

type NoteChanges = Readonly<Record<string, string | undefined>>;

const notePrefix = 'block ';
/** The note with the sequence number. It cannot collide with a block's, whose name has a pool and a prefix. */
const sequenceNoteName = 'block notes';
const phases: ReadonlySet<string> = new Set<BlockPhase>(['open', 'closed', 'draining', 'removed']);

/** Loads the block journal of this boot. Refuses if the store cannot be read. */
export function readBlockJournal(
  store: NoteStore,
  bootId: string,
  files: Files,
  place: RunPlace,
): Result<BlockJournal> {
  const stored = store.notes(notePrefix);
  if (!stored.ok) return stored;
  const bootNotes = new Map<string, string>();
  for (const [name, text] of stored.value) {
    const [value = '', boot] = text.split(' ');
    if (boot === bootId) bootNotes.set(name, value);
  }
  const databaseSequence = Number(bootNotes.get(sequenceNoteName) ?? 0);
  bootNotes.delete(sequenceNoteName);
  const runDirSequence = readSequenceNumber(files, place);
  const last = Math.max(runDirSequence, databaseSequence);
  const counter = createSequenceCounter(files, place, last, runDirSequence < databaseSequence);
  if (runDirSequence <= databaseSequence) {
    return ok(
      createJournal(store, bootId, {
        phaseByBlock: parsePhases(bootNotes),
        unwritten: {},
        counter,
      }),
    );
  }
  const phaseByBlock = readPhasesFromRunDir(files, place);
  const unwrittenNotes: Record<string, string | undefined> = {
    [sequenceNoteName]: `${last} ${bootId}`,
  };
  for (const name of bootNotes.keys()) unwrittenNotes[name] = undefined;
  for (const [name, phase] of phaseByBlock) unwrittenNotes[name] = `${phase} ${bootId}`;
  // Continue even if this write fails, because the journal's next write includes these changes.
  const isWritten = store.putNotes(unwrittenNotes).ok;
  return ok(
    createJournal(store, bootId, {
      phaseByBlock,
      unwritten: isWritten ? {} : unwrittenNotes,
      counter,
    }),
  );
}

interface JournalState {
  readonly phaseByBlock: Map<string, BlockPhase>;
  /** Changes that are not in the database yet. */
  unwritten: NoteChanges;
  readonly counter: SequenceCounter;
}

function createJournal(store: NoteStore, bootId: string, state: JournalState): BlockJournal {
  const { phaseByBlock, counter } = state;
  function write(phases: readonly (readonly [string, BlockPhase])[]): Result<void> {
    const sequenceNumber = counter.next();
    if (typeof sequenceNumber === 'string') return refuse('run-directory', sequenceNumber);
    const changes: Record<string, string> = { [sequenceNoteName]: `${sequenceNumber} ${bootId}` };
    for (const [name, phase] of phases) changes[name] = `${phase} ${bootId}`;
    // The write needs no sync, because the notes of this boot are ignored after a power loss.
    const written = store.putNotes({ ...state.unwritten, ...changes }, 'boot');
    if (!written.ok) return written;
    counter.commit();
    state.unwritten = {};
    for (const [name, phase] of phases) phaseByBlock.set(name, phase);
    return written;
  }
  return {
    get: (pool, prefix) => phaseByBlock.get(noteNameOf(pool, prefix)),
    set(pool, prefix, phase) {
      const name = noteNameOf(pool, prefix);
      return phaseByBlock.get(name) === phase ? ok(undefined) : write([[name, phase]]);
    },
    all: () => [...phaseByBlock.keys()].map(blockOf),
    acceptLoss(blocks) {
      const written = write(
        blocks.map(({ pool, prefix, phase }) => [noteNameOf(pool, prefix), phase] as const),
      );
      const problem = written.ok && counter.isLost ? counter.rewrite() : undefined;
      return problem === undefined ? written : refuse('run-directory', problem);
    },
    get isDirectoryLost() {
      return counter.isLost;
    },
  };
}

function noteNameOf(pool: string, prefix: Cidr): string {
  return `${notePrefix}${pool} ${prefix}`;
}

function blockOf(name: string): JournalBlock {
  const [pool = '', prefix = ''] = name.slice(notePrefix.length).split(' ');
  return { pool, prefix };
}

function parsePhases(notes: ReadonlyMap<string, string>): Map<string, BlockPhase> {
  const phaseByBlock = new Map<string, BlockPhase>();
  for (const [name, phase] of notes)
    if (phases.has(phase)) phaseByBlock.set(name, phase as BlockPhase);
  return phaseByBlock;
}

/** Derives each block's phase from its location in the run directory. */
function readPhasesFromRunDir(files: Files, place: RunPlace): Map<string, BlockPhase> {
  const phaseByBlock = new Map<string, BlockPhase>();
  const pools = listPools(files, place);
  for (const pool of typeof pools === 'string' ? [] : pools) {
    for (const [area, phase] of [
      ['blocks', 'open'],
      ['draining', 'draining'],
    ] as const) {
      const names = files.readdir(areaPath(place, pool, area));
      for (const name of typeof names === 'string' ? [] : names) {
        const block = parseBlockName(name);
        if (block !== undefined) phaseByBlock.set(noteNameOf(pool, formatPrefix(block)), phase);
      }
    }
  }
  return phaseByBlock;
}

/**
 * Keeps the block journal's sequence number in the run directory. The number is stored as a symlink, so a wipe that
 * deletes only symlinks is detected too.
 */
interface SequenceCounter {
  /**
   * Returns the sequence number for the block journal's next write, or an error message. Unless `isLost` is true, it
   * first writes that number to the run directory.
   */
  next(): number | string;
  /** Advances the counter. Call it once the database has stored the number that `next` returned. */
  commit(): void;
  /**
   * Atomically writes the block journal's last sequence number to the run directory again, and clears `isLost`. Returns
   * an error message if that fails.
   */
  rewrite(): string | undefined;
  /** True if the number in the run directory is missing or outdated. It is then not updated until `rewrite`. */
  readonly isLost: boolean;
}

/** The number in the run directory; 0 when there is none. */
function readSequenceNumber(files: Files, place: RunPlace): number {
  const read = files.readlink(notesPath(place));
  const number = typeof read === 'string' ? 0 : Number(read.target);
  return Number.isSafeInteger(number) && number > 0 ? number : 0;
}

/**
 * Creates the counter of the block journal's writes, which continues after the sequence number `last`. `wasLost` is
 * true if the run directory no longer has that number.
 */
function createSequenceCounter(
  files: Files,
  place: RunPlace,
  last: number,
  wasLost: boolean,
): SequenceCounter {
  let isLost = wasLost;
  let linkedNumber = last;
  /** The journal's last stored sequence number. Only `commit` advances it, so a failed write's number is reused. */
  let number = last;
  function checkLost(): boolean {
    isLost ||= readSequenceNumber(files, place) !== linkedNumber;
    return isLost;
  }
  return {
    next() {
      if (checkLost()) return number + 1;
      if (linkedNumber === number) {
        const error = writeSequenceNumber(files, place, number + 1);
        if (error !== undefined) return `cannot number a block journal entry: ${error}`;
        linkedNumber = number + 1;
      }
      return number + 1;
    },
    commit() {
      number += 1;
      linkedNumber = Math.max(linkedNumber, number);
    },
    rewrite() {
      const error = writeSequenceNumber(files, place, number);
      if (error !== undefined) return `cannot renumber the block journal: ${error}`;
      linkedNumber = number;
      isLost = false;
      return undefined;
    },
    get isLost() {
      return checkLost();
    },
  };
}

/** Replaces the symlink atomically. First removes any temporary link that a crash left. */
function writeSequenceNumber(files: Files, place: RunPlace, number: number): FileError {
  const path = notesPath(place);
  const tempPath = `${path}.new`;
  files.unlink(tempPath);
  return files.symlink(`${number}`, tempPath) ?? files.rename(tempPath, path);
}
