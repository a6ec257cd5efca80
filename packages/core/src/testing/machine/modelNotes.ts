/**
 * A model of the block journal. As in the real one, its entries are in the database, and the run directory counts them.
 */
import type { Disk } from '../contract/index.ts';
import { notesNumber } from './disk.ts';

/** A block's latest phase on this boot, as the block journal records it. */
export type Note = 'open' | 'closed' | 'draining' | 'removed';

/** The block journal of one machine, across reboots and restarts of its agent. */
export class ModelNotes {
  private isLost = false;
  private readonly disk: Disk;
  private readonly machine: number;
  private boots = 1;
  /**
   * Three copies of the last journal entry's number: `inDirectory` is in the run directory, `shown` is what this
   * process last wrote there, and `number` is in the database.
   */
  private inDirectory = 0;
  private shown = 0;
  private number = 0;
  private known = new Map<number, Note>();

  constructor(disk: Disk, machine: number) {
    this.disk = disk;
    this.machine = machine;
  }

  /** True if the run directory was wiped after this boot's first journal entry. */
  get isDirectoryLost(): boolean {
    this.isLost ||= this.inDirectory !== this.shown;
    return this.isLost;
  }

  get(block: number): Note | undefined {
    return this.known.get(block);
  }

  /** Writes a journal entry. Returns false if the database write fails. */
  set(block: number, note: Note): boolean {
    if (this.known.get(block) === note) return true;
    if (!this.isDirectoryLost) {
      this.inDirectory = this.number + 1;
      this.shown = this.number + 1;
    }
    if (!this.write(new Map(this.known).set(block, note), this.number + 1)) return false;
    this.known.set(block, note);
    this.number += 1;
    return true;
  }

  /**
   * Loads the block journal when an agent starts. If the database is older than the run directory, replaces the journal
   * with `inPlace`, the phases of the blocks that the run directory has.
   */
  start(inPlace: ReadonlyMap<number, Note>): void {
    const noted = new Map<number, Note>();
    let inDatabase = 0;
    for (const [name, text] of this.disk.notes) {
      const [value = '', boot] = text.split(' ');
      if (boot !== this.boot) continue;
      if (name === notesNumber) inDatabase = Number(value);
      else noted.set(Number(name), value as Note);
    }
    this.isLost = this.inDirectory < inDatabase;
    this.number = Math.max(this.inDirectory, inDatabase);
    this.shown = this.number;
    this.known = noted;
    if (this.inDirectory <= inDatabase) return;
    this.known = new Map(inPlace);
    this.write(this.known, this.number);
  }

  /** Deletes the journal's counter from the run directory. */
  wipe(): void {
    this.inDirectory = 0;
  }

  reboot(): void {
    this.boots += 1;
    this.inDirectory = 0;
  }

  private get boot(): string {
    return `${this.machine}-${this.boots}`;
  }

  private write(known: ReadonlyMap<number, Note>, number: number): boolean {
    const texts = [...known].map(([block, note]) => [`${block}`, `${note} ${this.boot}`] as const);
    return this.disk.setNotes(new Map([...texts, [notesNumber, `${number} ${this.boot}`]]));
  }
}
