/**
 * Frees what attachments hold whose network namespace is gone, for runtimes that call neither DEL nor GC.
 *
 * A wrong guess would give a running container's address away, a missed one costs an address until the next
 * boot. So a claim is freed only when all of these hold: its namespace was seen before; its name was missing
 * in two looks in a row, at least `apartMs` apart, with no look between that failed; since then one look found
 * no process in the namespace and it mounted nowhere else; and the name is still missing after the claim was
 * set aside, when no ADD can answer it any more.
 *
 * The kernel gives the inode of a namespace that ended to the next one. Example: c1 ends without a DEL, and c2 starts
 * in a namespace with the same inode. What uses that inode from then on is c2, and c1's address must not wait for it.
 *
 * A name that leads to another namespace by now counts as missing. Its container may live on without a name, where nobody has seen
 * which namespace it was in: so no namespace of the machine may have its address then.
 */
import {
  attachmentPath,
  type Files,
  forget,
  freeAside,
  parseRecord,
  putBack,
  type RunPlace,
  recordPath,
  setAside,
} from '@hedgerow/core/claims';
import type { LeakReport } from '../report/index.ts';
import { addressesHere } from './addressesHere.ts';
import { createClaimList, type NamedClaim } from './claimList.ts';
import { judge, type Look } from './judge.ts';
import { leakReport } from './leakReport.ts';
import { createLiving, type Living } from './living.ts';
import { noteDoubt, outlivedOf } from './outlived.ts';
import { areSame, readSights, type Sight, writeSights } from './sights.ts';
import type { Blind, LeakCollector, Namespaces } from './types.ts';

/** What the collector works on. */
export interface CollectorOptions {
  readonly files: Files;
  readonly place: RunPlace;
  readonly namespaces: Namespaces;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Addresses in all namespaces of the machine. Default: as they are. */
  readonly addresses?: typeof addressesHere;
}

/** Two looks must be this far apart. A little less than the minute between looks, which is not exact. */
export const apartMs = 55_000;
/** Claims that are judged before others get their turn. */
const slice = 256;

/** Has seen what an earlier run of the agent saw on this boot. */
export function createCollector(options: CollectorOptions): LeakCollector {
  const collector = new Collector(options);
  let last: Promise<unknown> = Promise.resolve();
  return {
    look(isDry) {
      const next = last.then(() => collector.look(isDry));
      last = next.catch(() => undefined);
      return next;
    },
  };
}

/** A claim whose namespace is missing under its name. */
interface Absence {
  readonly sinceMs: number;
  /** Nobody was in the namespace at one of the looks since then: it ended, whoever has its inode now. */
  readonly isOver: boolean;
  /** Claims that had an interface of the same name behind the same inode at the first look. */
  readonly successors: readonly string[];
}

/** A claim whose namespace is not under its name any more. */
interface Ended {
  readonly named: NamedClaim;
  readonly why: string;
  /** Another is. */
  readonly isReplaced: boolean;
}

/** What one look found. */
interface Now {
  readonly present: readonly NamedClaim[];
  readonly used: ReadonlySet<string> | Blind;
  readonly living: Living;
  readonly isDry: boolean;
}

class Collector {
  readonly #options: CollectorOptions;
  readonly #list: () => Promise<readonly NamedClaim[]>;
  #sights: Map<string, Sight>;
  /** Claims whose namespace is missing. */
  #absences: Map<string, Absence> = new Map();

  constructor(options: CollectorOptions) {
    this.#options = options;
    this.#list = createClaimList(options.files, options.place);
    this.#sights = readSights(options.files, options.place);
  }

  async look(isDry: boolean): Promise<readonly LeakReport[]> {
    const { namespaces, files, place, addresses = addressesHere } = this.#options;
    const look: Look = { namespaces, directories: new Map() };
    const sights = new Map<string, Sight>();
    const seen: NamedClaim[] = [];
    const gone: NamedClaim[] = [];
    const replaced = new Set<NamedClaim>();
    const reports: LeakReport[] = [];
    const tell = (named: NamedClaim, state: LeakReport['state'], reason: string): void => {
      reports.push(leakReport(files, place, named, state, reason));
    };
    for (const [at, named] of (await this.#list()).entries()) {
      if (at % slice === slice - 1) await new Promise((turn) => setImmediate(turn));
      if (named.sight !== undefined && !this.#sights.has(named.claim))
        this.#sights.set(named.claim, { ...named.sight, isDoubtful: false });
      const before = this.#sights.get(named.claim);
      const verdict = judge(look, named.netns, before);
      const sight = verdict.kind === 'present' ? verdict.sight : before;
      if (sight !== undefined) sights.set(named.claim, sight);
      if (verdict.kind === 'unknown') tell(named, 'kept', verdict.reason);
      if (verdict.kind === 'present') seen.push(named);
      if (verdict.kind === 'gone') gone.push(named);
      if (verdict.kind === 'replaced') replaced.add(named);
    }
    for (const named of outlivedOf(seen)) {
      replaced.add(named);
      noteDoubt(named, sights, this.#sights);
    }
    this.#keep(sights);
    const present = seen.filter((named) => !replaced.has(named));
    const absent = [...gone, ...replaced];
    const used = absent.length === 0 ? new Set<string>() : await namespaces.inUse();
    this.#noteAbsences(absent, present, used);
    const now = { present, used, isDry, living: createLiving(addresses) };
    for (const named of absent) {
      await new Promise((turn) => setImmediate(turn));
      const leftMs = this.#absenceOf(named).sinceMs + apartMs - this.#options.nowMs();
      const isReplaced = replaced.has(named);
      const why = `${named.netns} is ${isReplaced ? 'now a different namespace' : 'gone'}`;
      if (leftMs > 0) tell(named, 'waiting', `${why}; ${secondLook(leftMs)}`);
      else reports.push(await this.#freeUnused({ named, why, isReplaced }, now));
    }
    return reports;
  }

  #noteAbsences(
    absent: readonly NamedClaim[],
    present: readonly NamedClaim[],
    used: ReadonlySet<string> | Blind,
  ): void {
    const before = this.#absences;
    this.#absences = new Map(
      absent.map((named) => {
        const { sinceMs, isOver, successors } = before.get(named.claim) ?? {
          sinceMs: this.#options.nowMs(),
          isOver: false,
          successors: this.#successorsOf(named, present),
        };
        const isUnused = !('problem' in used) && !used.has(this.#inodeOf(named));
        return [named.claim, { sinceMs, isOver: isOver || isUnused, successors }];
      }),
    );
  }

  /** One namespace has no two interfaces of one name: who has one there is in another namespace with that inode. */
  #successorsOf(gone: NamedClaim, present: readonly NamedClaim[]): readonly string[] {
    const inode = this.#inodeOf(gone);
    const successors = present.filter(
      (named) =>
        this.#inodeOf(named) === inode &&
        named.attachment.ifname === gone.attachment.ifname &&
        named.attachment.containerId !== gone.attachment.containerId,
    );
    return successors.map(({ claim }) => claim);
  }

  #inodeOf({ claim }: NamedClaim): string {
    return this.#sights.get(claim)?.inode ?? '';
  }

  #absenceOf({ claim }: NamedClaim): Absence {
    return this.#absences.get(claim) as Absence;
  }

  #keep(sights: Map<string, Sight>): void {
    const { files, place } = this.#options;
    const isSame = areSame(sights, this.#sights);
    this.#sights = sights;
    if (!isSame) writeSights(files, place, sights);
  }

  async #freeUnused(ended: Ended, { present, used, isDry, living }: Now): Promise<LeakReport> {
    const { files, place } = this.#options;
    const { named, why, isReplaced } = ended;
    const tell = (state: LeakReport['state'], reason: string): LeakReport =>
      leakReport(files, place, named, state, reason);
    const { isOver, successors } = this.#absenceOf(named);
    // An ADD that is under way may be refused yet because of an interface that is there: it has ended by now.
    const isSucceeded = this.#successorsOf(named, present).some((each) =>
      successors.includes(each),
    );
    const isEnded = isOver || isSucceeded;
    if (!isEnded && 'problem' in used) return tell('kept', used.problem);
    if (!isEnded) return tell('kept', `${why}, but its namespace is still in use`);
    const report = tell(isDry ? 'due' : 'freed', why);
    const isUnseen = isReplaced || this.#sights.get(named.claim)?.isDoubtful === true;
    const problem = isUnseen ? await living(report.address) : undefined;
    if (problem !== undefined) return tell('kept', `${why}, but ${problem}`);
    if (isDry) return report;
    const failure = this.#freeOne(ended);
    return failure === undefined ? report : { ...report, state: 'kept', reason: failure };
  }

  /** Frees one claim. Nothing waits in here. Answers why it did not, if so. */
  #freeOne({ named: { attachment, claim, netns }, isReplaced }: Ended): string | undefined {
    const { files, place, namespaces } = this.#options;
    const read = files.readlink(recordPath(place, attachment, claim));
    const record = typeof read === 'string' ? undefined : parseRecord(read.target);
    if (record === undefined) return 'it was deleted meanwhile';
    const held = setAside(files, place, claim, record);
    if (typeof held === 'string') return `cannot access the run directory (${held})`;
    if (!isReplaced && !namespaces.isAbsent(netns)) {
      if (held !== undefined) putBack(files, place, held);
      return `${netns} exists again`;
    }
    const error =
      held === undefined
        ? forget(files, place, attachment, claim)
        : freeAside(files, place, attachment, held);
    if (error === undefined) return undefined;
    if (held !== undefined) putBack(files, place, held);
    return `cannot access the run directory (${error}): ${attachmentPath(place, attachment)}`;
  }
}

function secondLook(leftMs: number): string {
  return `it will be released in ${Math.ceil(leftMs / 1000)} s if nothing changes`;
}
