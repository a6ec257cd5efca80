/**
 * Releases the addresses of attachments whose network namespace is gone, for runtimes that call neither DEL nor GC.
 *
 * A wrong release duplicates a running container's address, while a missed one only costs an address until the next
 * boot. A claim is therefore released only if all of these hold:
 * - Its namespace was observed earlier.
 * - Its path was missing in consecutive checks at least `apartMs` apart, with no failed check between them.
 * - One of the checks since it went missing found the namespace without a process and without another mount.
 * - The path is still missing after the claim was set aside, when no ADD can return it any more.
 *
 * The kernel reuses the inodes of namespaces. If c1 ends without a DEL and c2 gets the same inode, the release of c1's
 * address must not wait for c2 to end. See `successors.ts`.
 *
 * A path that now leads to another namespace counts as missing. The container could still run in an unmounted namespace
 * that was never observed, so in this case no namespace on the machine may have the address.
 *
 * A check takes time linear in the number of claims, and runs in slices. It lists the claims before it reads any
 * directory of namespaces, so a container that starts meanwhile is not judged by an older reading. A release is
 * synchronous, and applies to one claim id, so it cannot affect a later claim of the address.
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
import { type CheckContext, classifyNamespace } from './judge.ts';
import { type NamespaceObservation, readObservations, writeObservations } from './sights.ts';
import {
  indexNamesakes,
  isSucceeded,
  type Namesakes,
  noteDoubt,
  outlivedOf,
} from './successors.ts';
import type { Blind, LeakCollector, Namespaces } from './types.ts';

/** The dependencies of the leak collector. */
export interface CollectorOptions {
  readonly files: Files;
  readonly place: RunPlace;
  readonly namespaces: Namespaces;
  readonly claims: ClaimList;
  /** Returns a monotonic time in milliseconds. */
  readonly nowMs: () => number;
  /** Lists the addresses in the machine's other network namespaces. Default: `addressesHere`. */
  readonly addresses?: typeof addressesHere;
}

/**
 * The least time between the two checks that must find a namespace missing before its claims are released. It is a
 * little less than the minute between checks, which is not exact.
 */
export const apartMs = 55_000;
/** Claims to handle per turn of the event loop. Releasing one takes dozens of file operations. */
const leaksPerTurn = 8;

/** Creates the leak collector. It continues from the namespace observations that earlier agents stored on this boot. */
export function createCollector(options: CollectorOptions): LeakCollector {
  const collector = new Collector(options);
  let last: Promise<unknown> = Promise.resolve();
  function enqueueCheck(isDry: boolean, reports?: LeakReport[]): Promise<void> {
    const next = last.then(() => collector.check(isDry, reports));
    last = next.catch(() => undefined);
    return next;
  }
  return {
    async check(isDry) {
      const reports: LeakReport[] = [];
      await enqueueCheck(isDry, reports);
      return reports;
    },
    release: () => enqueueCheck(false),
  };
}

/** What is known about a claim whose namespace is missing from its path. */
interface Absence {
  readonly sinceMs: number;
  /**
   * True if a check since `sinceMs` found the namespace unused. It has then ended, even if its inode is in use again.
   */
  readonly isOver: boolean;
  /** The claims that had the same interface name and namespace inode when the namespace was first found missing. */
  readonly namesakes: Namesakes;
}

/** A claim whose namespace is no longer at its path. */
interface Ended {
  readonly named: NamedClaim;
  readonly why: string;
  /** True if another namespace is at that path now. */
  readonly isReplaced: boolean;
}

/** The claims in one leak check, grouped by whether their namespace is still at its path. */
interface ClassifiedClaims {
  /** The claims that have a namespace at their path. Some may also be in `replaced`. */
  readonly seen: readonly NamedClaim[];
  readonly gone: readonly NamedClaim[];
  readonly replaced: ReadonlySet<NamedClaim>;
}

/** What the current leak check has found. */
interface Now {
  readonly namesakesOf: (named: NamedClaim) => Namesakes;
  readonly used: ReadonlySet<string> | Blind;
  readonly living: Living;
  readonly isDry: boolean;
}

class Collector {
  readonly #options: CollectorOptions;
  /** Where each claim's namespace was last observed. The first leak check loads it from the run directory. */
  #observations: Map<string, NamespaceObservation> | undefined;
  /** Claims whose namespace is missing. */
  #absences: Map<string, Absence> = new Map();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** Runs one leak check, which releases nothing with `isDry`. Appends its results to `reports`, if given. */
  async check(isDry: boolean, reports: LeakReport[] | undefined): Promise<void> {
    const { namespaces, files, place, nowMs, addresses = addressesHere } = this.#options;
    const reportAs = (named: NamedClaim, state: LeakReport['state'], reason: string): void => {
      reports?.push(leakReport(files, place, named, state, reason));
    };
    const claims = await this.#options.claims();
    // Take the time before reading any path, so that one slow leak check never counts as two.
    const checkedAtMs = nowMs();
    const { seen, gone, replaced } = await this.#classifyClaims(claims, (named, reason) =>
      reportAs(named, 'kept', reason),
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
      const leftMs = Math.min(this.#absenceOf(named).sinceMs - checkedAtMs, 0) + apartMs;
      if (leftMs > 0 && reports === undefined) continue;
      const isReplaced = replaced.has(named);
      const why = `${named.netns} is ${isReplaced ? 'now a different namespace' : 'gone'}`;
      if (leftMs > 0) reportAs(named, 'waiting', `${why}; ${pendingReleaseText(leftMs)}`);
      else {
        const report = await this.#freeUnused({ named, why, isReplaced }, now);
        reports?.push(report);
      }
    }
  }

  /** Checks whether each claim's network namespace is still at its path, and stores where each namespace was seen. */
  async #classifyClaims(
    claims: readonly NamedClaim[],
    onUnknown: (named: NamedClaim, reason: string) => void,
  ): Promise<ClassifiedClaims> {
    const { namespaces, files, place } = this.#options;
    const known = this.#observations ?? (await readObservations(files, place));
    const context: CheckContext = { namespaces, directories: new Map() };
    const observations = new Map<string, NamespaceObservation>();
    const seen: NamedClaim[] = [];
    const gone: NamedClaim[] = [];
    const replaced = new Set<NamedClaim>();
    await eachInTurns(claims, (named) => {
      if (named.sight !== undefined && !known.has(named.claim))
        known.set(named.claim, { ...named.sight, isDoubtful: false });
      const before = known.get(named.claim);
      const verdict = classifyNamespace(context, named.netns, before);
      const observation = verdict.kind === 'present' ? verdict.observation : before;
      if (observation !== undefined) observations.set(named.claim, observation);
      if (verdict.kind === 'unknown') onUnknown(named, verdict.reason);
      if (verdict.kind === 'present') seen.push(named);
      if (verdict.kind === 'gone') gone.push(named);
      if (verdict.kind === 'replaced') replaced.add(named);
    });
    await eachInTurns(await outlivedOf(seen), (named) => {
      replaced.add(named);
      noteDoubt(named, observations, known);
    });
    this.#observations = observations;
    await writeObservations(files, place, observations, known);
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
    return this.#observations?.get(claim)?.inode ?? '';
  }

  #absenceOf({ claim }: NamedClaim): Absence {
    return this.#absences.get(claim) as Absence;
  }

  async #freeUnused(ended: Ended, { namesakesOf, used, isDry, living }: Now): Promise<LeakReport> {
    const { files, place } = this.#options;
    const { named, why, isReplaced } = ended;
    const reportAs = (state: LeakReport['state'], reason: string): LeakReport =>
      leakReport(files, place, named, state, reason);
    const { isOver, namesakes } = this.#absenceOf(named);
    const isEnded = isOver || isSucceeded(named, namesakes, namesakesOf(named));
    if (!isEnded && 'problem' in used) return reportAs('kept', used.problem);
    if (!isEnded) return reportAs('kept', `${why}, but its namespace is still in use`);
    const report = reportAs(isDry ? 'due' : 'freed', why);
    const isUnseen = isReplaced || this.#observations?.get(named.claim)?.isDoubtful === true;
    const problem = isUnseen ? await living(report.address) : undefined;
    if (problem !== undefined) return reportAs('kept', `${why}, but ${problem}`);
    if (isDry) return report;
    const failure = this.#freeOne(ended);
    return failure === undefined ? report : { ...report, state: 'kept', reason: failure };
  }

  /** Releases one claim, synchronously. Returns the reason if it did not. */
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

function pendingReleaseText(leftMs: number): string {
  return `it will be released in ${Math.ceil(leftMs / 1000)} s if nothing changes`;
}

/** Builds the leak report for one claim. Call it before releasing the claim, because it reads the claim's address. */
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

/**
 * Returns why a claim's address may still be in use, or undefined if it is unused. `address` is undefined for the claim
 * of an unfinished ADD.
 */
type Living = (address: string | undefined) => Promise<string | undefined>;

/** Creates a check for whether any namespace has an address. It inspects the machine only once, at the first call. */
function createLiving(readAddresses: typeof addressesHere): Living {
  let found: ReturnType<typeof addressesHere> | undefined;
  return async (address) => {
    if (address === undefined) return undefined;
    found ??= readAddresses();
    const here = await found;
    if (!here.ok) return here.error.message;
    return here.value.has(address) ? 'a container has its address' : undefined;
  };
}
