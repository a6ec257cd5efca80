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
 *
 * A look takes time linear in the number of claims, and runs in slices. The claims are listed before any directory of namespaces is
 * read, so a container that starts meanwhile is not judged by an older reading. Freeing names the claim and is never interrupted.
 */

import { formatAddress } from '@hedgerow/core/address';
import {
  attachmentPath,
  type Files,
  forget,
  freeAside,
  listAttachment,
  parseRecord,
  putBack,
  type RunPlace,
  recordPath,
  setAside,
} from '@hedgerow/core/claims';
import type { LeakReport } from '../../contract/addresses.ts';
import { eachInTurns, nextTurn } from '../../support/turns.ts';
import { addressesHere } from './addressesHere.ts';
import type { ClaimList, NamedClaim } from './claimList.ts';
import { judge, type Look } from './judge.ts';
import { readSights, type Sight, writeSights } from './sights.ts';
import {
  indexNamesakes,
  isSucceeded,
  type Namesakes,
  noteDoubt,
  outlivedOf,
} from './successors.ts';
import type { Blind, LeakCollector, Namespaces } from './types.ts';

/** What the collector works on. */
export interface CollectorOptions {
  readonly files: Files;
  readonly place: RunPlace;
  readonly namespaces: Namespaces;
  readonly claims: ClaimList;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Addresses in all namespaces of the machine. Default: as they are. */
  readonly addresses?: typeof addressesHere;
}

/** Two looks must be this far apart. A little less than the minute between looks, which is not exact. */
export const apartMs = 55_000;
/** Freeing a claim takes dozens of file operations. */
const leaksPerTurn = 8;

/** Has seen what an earlier run of the agent saw on this boot. */
export function createCollector(options: CollectorOptions): LeakCollector {
  const collector = new Collector(options);
  let last: Promise<unknown> = Promise.resolve();
  function look(isDry: boolean, reports?: LeakReport[]): Promise<void> {
    const next = last.then(() => collector.look(isDry, reports));
    last = next.catch(() => undefined);
    return next;
  }
  return {
    async look(isDry) {
      const reports: LeakReport[] = [];
      await look(isDry, reports);
      return reports;
    },
    release: () => look(false),
  };
}

/** A claim whose namespace is missing under its name. */
interface Absence {
  readonly sinceMs: number;
  /** Nobody was in the namespace at one of the looks since then: it ended, whoever has its inode now. */
  readonly isOver: boolean;
  /** Claims that had an interface of the same name behind the same inode at the first look. */
  readonly namesakes: Namesakes;
}

/** A claim whose namespace is not under its name any more. */
interface Ended {
  readonly named: NamedClaim;
  readonly why: string;
  /** Another is. */
  readonly isReplaced: boolean;
}

/** The claims of one look, by what their paths show. */
interface Judged {
  /** May include claims that are also in `replaced`. */
  readonly seen: readonly NamedClaim[];
  readonly gone: readonly NamedClaim[];
  readonly replaced: ReadonlySet<NamedClaim>;
}

/** What one look found. */
interface Now {
  readonly namesakesOf: (named: NamedClaim) => Namesakes;
  readonly used: ReadonlySet<string> | Blind;
  readonly living: Living;
  readonly isDry: boolean;
}

class Collector {
  readonly #options: CollectorOptions;
  /** Read at the first look. */
  #sights: Map<string, Sight> | undefined;
  /** Claims whose namespace is missing. */
  #absences: Map<string, Absence> = new Map();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** Appends to `reports`, if given. */
  async look(isDry: boolean, reports: LeakReport[] | undefined): Promise<void> {
    const { namespaces, files, place, nowMs, addresses = addressesHere } = this.#options;
    const tell = (named: NamedClaim, state: LeakReport['state'], reason: string): void => {
      reports?.push(leakReport(files, place, named, state, reason));
    };
    const claims = await this.#options.claims();
    // Taken before any name is read: however long a look takes, it never counts as two.
    const lookedMs = nowMs();
    const { seen, gone, replaced } = await this.#judge(claims, (named, reason) =>
      tell(named, 'kept', reason),
    );
    const absent = [...gone, ...replaced];
    if (absent.length === 0) return this.#absences.clear();
    const present = seen.filter((named) => !replaced.has(named));
    const namesakesOf = await indexNamesakes(present, (named) => this.#inodeOf(named));
    const used = await namespaces.inUse();
    const now = { namesakesOf, used, isDry, living: createLiving(addresses) };
    await this.#noteAbsences(absent, now);
    for (const [at, named] of absent.entries()) {
      if (at % leaksPerTurn === 0) await nextTurn();
      const leftMs = Math.min(this.#absenceOf(named).sinceMs - lookedMs, 0) + apartMs;
      if (leftMs > 0 && reports === undefined) continue;
      const isReplaced = replaced.has(named);
      const why = `${named.netns} is ${isReplaced ? 'now a different namespace' : 'gone'}`;
      if (leftMs > 0) tell(named, 'waiting', `${why}; ${secondLook(leftMs)}`);
      else {
        const report = await this.#freeUnused({ named, why, isReplaced }, now);
        reports?.push(report);
      }
    }
  }

  /** Judges each claim by its path, and stores where the namespaces were seen. */
  async #judge(
    claims: readonly NamedClaim[],
    onUnknown: (named: NamedClaim, reason: string) => void,
  ): Promise<Judged> {
    const { namespaces, files, place } = this.#options;
    const known = this.#sights ?? (await readSights(files, place));
    const look: Look = { namespaces, directories: new Map() };
    const sights = new Map<string, Sight>();
    const seen: NamedClaim[] = [];
    const gone: NamedClaim[] = [];
    const replaced = new Set<NamedClaim>();
    await eachInTurns(claims, (named) => {
      if (named.sight !== undefined && !known.has(named.claim))
        known.set(named.claim, { ...named.sight, isDoubtful: false });
      const before = known.get(named.claim);
      const verdict = judge(look, named.netns, before);
      const sight = verdict.kind === 'present' ? verdict.sight : before;
      if (sight !== undefined) sights.set(named.claim, sight);
      if (verdict.kind === 'unknown') onUnknown(named, verdict.reason);
      if (verdict.kind === 'present') seen.push(named);
      if (verdict.kind === 'gone') gone.push(named);
      if (verdict.kind === 'replaced') replaced.add(named);
    });
    await eachInTurns(await outlivedOf(seen), (named) => {
      replaced.add(named);
      noteDoubt(named, sights, known);
    });
    this.#sights = sights;
    await writeSights(files, place, sights, known);
    return { seen, gone, replaced };
  }

  async #noteAbsences(absent: readonly NamedClaim[], { namesakesOf, used }: Now): Promise<void> {
    const absences = new Map<string, Absence>();
    const nowMs = this.#options.nowMs();
    await eachInTurns(absent, (named) => {
      const { sinceMs, isOver, namesakes } = this.#absences.get(named.claim) ?? {
        sinceMs: nowMs,
        isOver: false,
        namesakes: namesakesOf(named),
      };
      const isUnused = !('problem' in used) && !used.has(this.#inodeOf(named));
      absences.set(named.claim, { sinceMs, isOver: isOver || isUnused, namesakes });
    });
    this.#absences = absences;
  }

  #inodeOf({ claim }: NamedClaim): string {
    return this.#sights?.get(claim)?.inode ?? '';
  }

  #absenceOf({ claim }: NamedClaim): Absence {
    return this.#absences.get(claim) as Absence;
  }

  async #freeUnused(ended: Ended, { namesakesOf, used, isDry, living }: Now): Promise<LeakReport> {
    const { files, place } = this.#options;
    const { named, why, isReplaced } = ended;
    const tell = (state: LeakReport['state'], reason: string): LeakReport =>
      leakReport(files, place, named, state, reason);
    const { isOver, namesakes } = this.#absenceOf(named);
    const isEnded = isOver || isSucceeded(named, namesakes, namesakesOf(named));
    if (!isEnded && 'problem' in used) return tell('kept', used.problem);
    if (!isEnded) return tell('kept', `${why}, but its namespace is still in use`);
    const report = tell(isDry ? 'due' : 'freed', why);
    const isUnseen = isReplaced || this.#sights?.get(named.claim)?.isDoubtful === true;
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

/** Tells of one claim what became of it. With the address that the claim holds now; call it before the claim is freed. */
function leakReport(
  files: Files,
  place: RunPlace,
  { attachment, claim, netns, pod }: NamedClaim,
  state: LeakReport['state'],
  reason: string,
): LeakReport {
  const claims = listAttachment(files, place, attachment)?.claims ?? [];
  const held = claims.find((each) => each.claim === claim)?.held;
  const { network, containerId, ifname } = attachment;
  return {
    ...(held === undefined ? {} : { address: formatAddress(held.address), pool: held.pool }),
    network,
    container: containerId,
    interface: ifname,
    ...(pod === undefined ? {} : { pod }),
    netns,
    state,
    reason,
  };
}

/** Why the container of an address may live, or undefined. An ADD that never got to its end has no address. */
type Living = (address: string | undefined) => Promise<string | undefined>;

/**
 * Whether some container of this machine has an address, wherever its namespace is kept. Looks at the machine when it is first asked, and
 * not again.
 */
function createLiving(look: typeof addressesHere): Living {
  let found: ReturnType<typeof addressesHere> | undefined;
  return async (address) => {
    if (address === undefined) return undefined;
    found ??= look();
    const here = await found;
    if (!here.ok) return here.error.message;
    return here.value.has(address) ? 'a container has its address' : undefined;
  };
}
