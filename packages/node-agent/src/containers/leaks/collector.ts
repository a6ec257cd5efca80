/**
 * Releases the addresses of attachments whose network namespace is gone, for runtimes that call neither DEL nor GC.
 *
 * A wrong release duplicates a running container's address, while a missed one only costs an address until the next
 * boot. A claim is therefore released only if all of these hold:
 * - Its namespace was observed earlier.
 * - Its path was missing in consecutive checks at least `minCheckGapMs` apart, with no failed check between them.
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
} from '@hedgerow/core/internal/claims';
import type { LeakReport } from '../../contract/addresses.ts';
import { eachInTurns, nextTurn } from '../../support/turns.ts';
import type { ClaimLister, ClaimWithNetns } from './claimList.ts';
import { type CheckContext, classifyNamespace } from './classifyNamespace.ts';
import { netnsPathByLiveAddress } from './liveAddresses.ts';
import { type NamespaceObservation, readObservations, writeObservations } from './observations.ts';
import {
  findSupersededClaims,
  hasSuccessorContainer,
  indexByInode,
  markObservationDoubtful,
  type SameInodeClaims,
} from './successors.ts';
import type { InspectionFailure, LeakCollector, Namespaces } from './types.ts';

/** The dependencies of the leak collector. */
export interface CollectorOptions {
  readonly files: Files;
  readonly place: RunPlace;
  readonly namespaces: Namespaces;
  readonly claims: ClaimLister;
  /** Returns a monotonic time in milliseconds. */
  readonly nowMs: () => number;
  /** Lists the addresses in the machine's other network namespaces. Default: `netnsPathByLiveAddress`. */
  readonly addresses?: typeof netnsPathByLiveAddress;
}

/**
 * The least time between the two checks that must find a namespace missing before its claims are released. It is a
 * little less than the minute between checks, which is not exact.
 */
export const minCheckGapMs = 55_000;
/** Claims to handle per turn of the event loop. Releasing one takes dozens of file operations. */
const leaksPerTurn = 8;

/** Creates the leak collector. It continues from the namespace observations that earlier agents stored on this boot. */
export function createCollector(options: CollectorOptions): LeakCollector {
  const collector = new Collector(options);
  let lastCheck: Promise<unknown> = Promise.resolve();
  function enqueueCheck(isDryRun: boolean, reports?: LeakReport[]): Promise<void> {
    const next = lastCheck.then(() => collector.check(isDryRun, reports));
    lastCheck = next.catch(() => undefined);
    return next;
  }
  return {
    async check(isDryRun) {
      const reports: LeakReport[] = [];
      await enqueueCheck(isDryRun, reports);
      return reports;
    },
    release: () => enqueueCheck(false),
  };
}

/** What is known about a claim whose namespace is missing from its path. */
interface NamespaceAbsence {
  readonly sinceMs: number;
  /**
   * True if a check since `sinceMs` found the namespace unused. It has then ended, even if its inode is in use again.
   */
  readonly hasEnded: boolean;
  /** The claims that had the same interface name and namespace inode when the namespace was first found missing. */
  readonly sameInodeClaims: SameInodeClaims;
}

/** A claim whose namespace is no longer at its path. */
interface ClaimWithoutNamespace {
  readonly entry: ClaimWithNetns;
  readonly why: string;
  /** True if another namespace is at that path now. */
  readonly isReplaced: boolean;
}

/** The claims in one leak check, grouped by whether their namespace is still at its path. */
interface ClassifiedClaims {
  /** The claims that have a namespace at their path. Some may also be in `replaced`. */
  readonly seen: readonly ClaimWithNetns[];
  readonly gone: readonly ClaimWithNetns[];
  readonly replaced: ReadonlySet<ClaimWithNetns>;
}

/** What the current leak check has found. */
interface LeakCheckState {
  readonly findSameInode: (entry: ClaimWithNetns) => SameInodeClaims;
  readonly usedInodes: ReadonlySet<string> | InspectionFailure;
  readonly whyStillLive: LivenessCheck;
  readonly isDryRun: boolean;
}

class Collector {
  readonly #options: CollectorOptions;
  /** Where each claim's namespace was last observed. The first leak check loads it from the run directory. */
  #observations: Map<string, NamespaceObservation> | undefined;
  /** Claims whose namespace is missing. */
  #absences: Map<string, NamespaceAbsence> = new Map();

  constructor(options: CollectorOptions) {
    this.#options = options;
  }

  /** Runs one leak check, which releases nothing with `isDryRun`. Appends its results to `reports`, if given. */
  async check(isDryRun: boolean, reports: LeakReport[] | undefined): Promise<void> {
    const { namespaces, files, place, nowMs, addresses = netnsPathByLiveAddress } = this.#options;
    const reportAs = (entry: ClaimWithNetns, state: LeakReport['state'], reason: string): void => {
      reports?.push(leakReport(files, place, entry, state, reason));
    };
    const claims = await this.#options.claims();
    // Take the time before reading any path, so that one slow leak check never counts as two.
    const checkedAtMs = nowMs();
    const { seen, gone, replaced } = await this.#classifyClaims(claims, (entry, reason) =>
      reportAs(entry, 'kept', reason),
    );
    const absentClaims = [...gone, ...replaced];
    if (absentClaims.length === 0) return this.#absences.clear();
    const present = seen.filter((entry) => !replaced.has(entry));
    const findSameInode = await indexByInode(present, (entry) => this.#inodeOf(entry));
    const usedInodes = await namespaces.inUse();
    const checkState = {
      findSameInode,
      usedInodes,
      isDryRun,
      whyStillLive: createLivenessCheck(addresses),
    };
    await this.#recordAbsences(absentClaims, checkState);
    for (const [at, entry] of absentClaims.entries()) {
      if (at % leaksPerTurn === 0) await nextTurn();
      const leftMs = Math.min(this.#absenceOf(entry).sinceMs - checkedAtMs, 0) + minCheckGapMs;
      if (leftMs > 0 && reports === undefined) continue;
      const isReplaced = replaced.has(entry);
      const why = `${entry.netns} is ${isReplaced ? 'now a different namespace' : 'gone'}`;
      if (leftMs > 0) reportAs(entry, 'waiting', `${why}; ${pendingReleaseText(leftMs)}`);
      else {
        const report = await this.#freeUnused({ entry, why, isReplaced }, checkState);
        reports?.push(report);
      }
    }
  }

  /** Checks whether each claim's network namespace is still at its path, and stores where each namespace was seen. */
  async #classifyClaims(
    claims: readonly ClaimWithNetns[],
    onUnknown: (entry: ClaimWithNetns, reason: string) => void,
  ): Promise<ClassifiedClaims> {
    const { namespaces, files, place } = this.#options;
    const known = this.#observations ?? (await readObservations(files, place));
    const context: CheckContext = { namespaces, directories: new Map() };
    const observations = new Map<string, NamespaceObservation>();
    const observedClaims: ClaimWithNetns[] = [];
    const goneClaims: ClaimWithNetns[] = [];
    const replacedClaims = new Set<ClaimWithNetns>();
    await eachInTurns(claims, (entry) => {
      if (entry.sight !== undefined && !known.has(entry.claim))
        known.set(entry.claim, { ...entry.sight, isDoubtful: false });
      const before = known.get(entry.claim);
      const verdict = classifyNamespace(context, entry.netns, before);
      const observation = verdict.kind === 'present' ? verdict.observation : before;
      if (observation !== undefined) observations.set(entry.claim, observation);
      if (verdict.kind === 'unknown') onUnknown(entry, verdict.reason);
      if (verdict.kind === 'present') observedClaims.push(entry);
      if (verdict.kind === 'gone') goneClaims.push(entry);
      if (verdict.kind === 'replaced') replacedClaims.add(entry);
    });
    await eachInTurns(await findSupersededClaims(observedClaims), (entry) => {
      replacedClaims.add(entry);
      markObservationDoubtful(entry, observations, known);
    });
    this.#observations = observations;
    await writeObservations(files, place, observations, known);
    return { seen: observedClaims, gone: goneClaims, replaced: replacedClaims };
  }

  async #recordAbsences(
    absent: readonly ClaimWithNetns[],
    { findSameInode, usedInodes }: LeakCheckState,
  ): Promise<void> {
    const absences = new Map<string, NamespaceAbsence>();
    const nowMs = this.#options.nowMs();
    await eachInTurns(absent, (entry) => {
      const { sinceMs, hasEnded, sameInodeClaims } = this.#absences.get(entry.claim) ?? {
        sinceMs: nowMs,
        hasEnded: false,
        sameInodeClaims: findSameInode(entry),
      };
      const isUnused = !('problem' in usedInodes) && !usedInodes.has(this.#inodeOf(entry));
      absences.set(entry.claim, { sinceMs, hasEnded: hasEnded || isUnused, sameInodeClaims });
    });
    this.#absences = absences;
  }

  #inodeOf({ claim }: ClaimWithNetns): string {
    return this.#observations?.get(claim)?.inode ?? '';
  }

  #absenceOf({ claim }: ClaimWithNetns): NamespaceAbsence {
    return this.#absences.get(claim) as NamespaceAbsence;
  }

  async #freeUnused(
    ended: ClaimWithoutNamespace,
    { findSameInode, usedInodes, isDryRun, whyStillLive }: LeakCheckState,
  ): Promise<LeakReport> {
    const { files, place } = this.#options;
    const { entry, why, isReplaced } = ended;
    const reportAs = (state: LeakReport['state'], reason: string): LeakReport =>
      leakReport(files, place, entry, state, reason);
    const { hasEnded, sameInodeClaims } = this.#absenceOf(entry);
    const isEnded = hasEnded || hasSuccessorContainer(entry, sameInodeClaims, findSameInode(entry));
    if (!isEnded && 'problem' in usedInodes) return reportAs('kept', usedInodes.problem);
    if (!isEnded) return reportAs('kept', `${why}, but its namespace is still in use`);
    const report = reportAs(isDryRun ? 'due' : 'freed', why);
    const needsLivenessCheck =
      isReplaced || this.#observations?.get(entry.claim)?.isDoubtful === true;
    const problem = needsLivenessCheck ? await whyStillLive(report.address) : undefined;
    if (problem !== undefined) return reportAs('kept', `${why}, but ${problem}`);
    if (isDryRun) return report;
    const failure = this.#freeOne(ended);
    return failure === undefined ? report : { ...report, state: 'kept', reason: failure };
  }

  /** Releases one claim, synchronously. Returns the reason if it did not. */
  #freeOne({
    entry: { attachment, claim, netns },
    isReplaced,
  }: ClaimWithoutNamespace): string | undefined {
    const { files, place, namespaces } = this.#options;
    const recordLink = files.readlink(recordPath(place, attachment, claim));
    const record = typeof recordLink === 'string' ? undefined : parseRecord(recordLink.target);
    if (record === undefined) return 'it was deleted meanwhile';
    const setAsideRecord = setAside(files, place, claim, record);
    if (typeof setAsideRecord === 'string')
      return `cannot access the run directory (${setAsideRecord})`;
    if (!isReplaced && !namespaces.isAbsent(netns)) {
      if (setAsideRecord !== undefined) putBack(files, place, setAsideRecord);
      return `${netns} exists again`;
    }
    const error =
      setAsideRecord === undefined
        ? forget(files, place, attachment, claim)
        : freeAside(files, place, attachment, setAsideRecord);
    if (error === undefined) return undefined;
    if (setAsideRecord !== undefined) putBack(files, place, setAsideRecord);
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
  { attachment, claim, netns, pod }: ClaimWithNetns,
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
type LivenessCheck = (address: string | undefined) => Promise<string | undefined>;

/** Creates a check for whether any namespace has an address. It inspects the machine only once, at the first call. */
function createLivenessCheck(readAddresses: typeof netnsPathByLiveAddress): LivenessCheck {
  let cachedAddresses: ReturnType<typeof netnsPathByLiveAddress> | undefined;
  return async (address) => {
    if (address === undefined) return undefined;
    cachedAddresses ??= readAddresses();
    const liveAddresses = await cachedAddresses;
    if (!liveAddresses.ok) return liveAddresses.error.message;
    return liveAddresses.value.has(address) ? 'a container has its address' : undefined;
  };
}
