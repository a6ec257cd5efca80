/**
 * A model of the block journal. As in the real one, its entries are in the database, and the run directory counts them.
 */
import type { Disk } from '../contract/index.ts';
import { journalCounterKey } from './disk.ts';

/** A block's latest phase on this boot, as the block journal records it. */
export type JournalPhase = 'open' | 'closed' | 'draining' | 'removed';

/** The block journal of one machine, across reboots and restarts of its agent. */
export class ModelBlockJournal {
  private isLost = false;
  private readonly disk: Disk;
  private readonly machine: number;
  private bootCount = 1;
  /**
   * Three copies of the last journal entry's number: `directoryCounter` is in the run directory, `lastWrittenCounter` is what this
   * process last wrote there, and `databaseCounter` is in the database.
   */
  private directoryCounter = 0;
  private lastWrittenCounter = 0;
  private databaseCounter = 0;
  private phases = new Map<number, JournalPhase>();

  constructor(disk: Disk, machine: number) {
    this.disk = disk;
    this.machine = machine;
  }

  /** True if the run directory was wiped after this boot's first journal entry. */
  get isDirectoryLost(): boolean {
    this.isLost ||= this.directoryCounter !== this.lastWrittenCounter;
    return this.isLost;
  }

  get(block: number): JournalPhase | undefined {
    return this.phases.get(block);
  }

  /** Writes a journal entry. Returns false if the database write fails. */
  set(block: number, note: JournalPhase): boolean {
    if (this.phases.get(block) === note) return true;
    if (!this.isDirectoryLost) {
      this.directoryCounter = this.databaseCounter + 1;
      this.lastWrittenCounter = this.databaseCounter + 1;
    }
    if (!this.write(new Map(this.phases).set(block, note), this.databaseCounter + 1)) return false;
    this.phases.set(block, note);
    this.databaseCounter += 1;
    return true;
  }

  /**
   * Loads the block journal when an agent starts. If the database is older than the run directory, replaces the journal
   * with `directoryPhases`, the phases of the blocks that the run directory has.
   */
  start(directoryPhases: ReadonlyMap<number, JournalPhase>): void {
    const storedPhases = new Map<number, JournalPhase>();
    let storedCounter = 0;
    for (const [name, text] of this.disk.notes) {
      const [value = '', boot] = text.split(' ');
      if (boot !== this.boot) continue;
      if (name === journalCounterKey) storedCounter = Number(value);
      else storedPhases.set(Number(name), value as JournalPhase);
    }
    this.isLost = this.directoryCounter < storedCounter;
    this.databaseCounter = Math.max(this.directoryCounter, storedCounter);
    this.lastWrittenCounter = this.databaseCounter;
    this.phases = storedPhases;
    if (this.directoryCounter <= storedCounter) return;
    this.phases = new Map(directoryPhases);
    this.write(this.phases, this.databaseCounter);
  }

  /** Deletes the journal's counter from the run directory. */
  wipe(): void {
    this.directoryCounter = 0;
  }

  reboot(): void {
    this.bootCount += 1;
    this.directoryCounter = 0;
  }

  private get boot(): string {
    return `${this.machine}-${this.bootCount}`;
  }

  private write(phases: ReadonlyMap<number, JournalPhase>, number: number): boolean {
    const texts = [...phases].map(([block, note]) => [`${block}`, `${note} ${this.boot}`] as const);
    return this.disk.setNotes(new Map([...texts, [journalCounterKey, `${number} ${this.boot}`]]));
  }
}
