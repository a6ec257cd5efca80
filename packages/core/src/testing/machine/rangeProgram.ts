/** A program that uses `openRanges`. It drives the code in `ranges/` as that library does, in virtual time. */
import type { Cidr } from '../../address/types.ts';
import type { Env, Input, OfflineMarks, Piece } from '../../cluster/contract/index.ts';
import { isReachable } from '../../cluster/members/index.ts';
import type { NodeState } from '../../cluster/state/index.ts';
import { lostMemberNamed, resolveMemberName } from '../../membership/memberNames.ts';
import {
  freesRanges,
  type ListedRange,
  listRanges,
  RangeAttempt,
  RangeKeeper,
  RangeListFollower,
  type RangeRecord,
  Succession,
  wantOfPools,
  wantOfPrefixes,
} from '../../ranges/index.ts';
import { ok, type Result, refuse } from '../../result.ts';
import type { Machine, PoolCall, RangeProgram } from '../contract/index.ts';
import { beginPoolCall } from './poolChanges.ts';

/** The `waitMs` of each request. */
const requestWaitMs = 10_000;
/** The least time between two orders to remove the peer that this one replaces. Milliseconds. */
const removalRetryMs = 5_000;

/** What the program needs of one start of its agent. */
export interface PeerAgent {
  readonly state: NodeState;
  /** Its clocks advance between steps too. */
  readonly env: Env;
  /** Runs the reducer at once, even on a slow node. */
  dispatch(input: Input): void;
  /** Stores the record, unless a fault strikes the write. */
  store(record: RangeRecord): boolean;
}

/** A call of `requestRange` that has no outcome yet. */
interface Request {
  readonly cidr: Cidr | undefined;
  readonly untilMs: number;
  attempt?: RangeAttempt;
}

/** The program of one machine. */
export class SimRangeProgram implements RangeProgram {
  name: string;
  ranges: readonly Cidr[] = [];
  outdated: readonly Cidr[] = [];
  lastRefusal: string | undefined;
  replaces: RangeProgram['replaces'];
  readonly #node: Machine;
  /** The keeper of the running agent. */
  #keeper: RangeKeeper | undefined;
  /** What a watcher of this start has seen, by prefix. */
  #watch:
    | { readonly follower: RangeListFollower; readonly seen: Map<Cidr, ListedRange> }
    | undefined;
  readonly #requests = new Set<Request>();
  /** This start's work on `replaces`, until that is done. */
  #succession: Succession | undefined;
  #removedAtMs = Number.NEGATIVE_INFINITY;
  /** True once this start has read its settled ranges. */
  #hasReadOwn = false;

  constructor(node: Machine) {
    this.#node = node;
    this.name = node.name;
  }

  get own(): readonly Cidr[] | undefined {
    const keeper = this.#activeKeeper;
    if (keeper?.settlement === undefined || !keeper.areUsable(keeper.stored)) return undefined;
    return prefixesOf(keeper.stored);
  }

  /** The blocks that the peer has, or is about to get. */
  get chosen(): readonly Piece[] {
    return this.#keeper?.chosen ?? [];
  }

  /** The keeper, unless the peer is down, leaves or is quarantined. */
  get #activeKeeper(): RangeKeeper | undefined {
    const { state, isLeaving } = this.#node;
    return state === undefined || state.quarantined || isLeaving ? undefined : this.#keeper;
  }

  /** The keeper, if the program can call it now. */
  get #callableKeeper(): RangeKeeper | undefined {
    const { pausedUntilMs, slowMs, cluster } = this.#node;
    const isOpening = this.#succession !== undefined;
    return isOpening || pausedUntilMs > cluster.nowMs + slowMs ? undefined : this.#activeKeeper;
  }

  /** Loads the ranges before the reducer starts. A peer that has never stored any requests its first ones. */
  started({ state, env, dispatch, store }: PeerAgent): void {
    const storeOrRefuse = (record: RangeRecord): Result<void> =>
      store(record) ? ok(undefined) : refuse('storage', 'the write failed');
    const ports = { state, env, dispatch, store: storeOrRefuse };
    this.#keeper = new RangeKeeper(ports, this.#node.disk.ranges);
    this.#watch = { follower: new RangeListFollower(this.#keeper), seen: new Map() };
    this.#hasReadOwn = false;
    this.#succession = this.replaces && new Succession(this.#keeper, this.replaces.former);
    if (this.#succession !== undefined) this.#repeatWhile(this.#succession);
    else if (this.#keeper.isNew) this.#begin(undefined, 6 * requestWaitMs);
  }

  /** Ends all calls, because the process was killed. */
  killed(): void {
    this.#keeper = undefined;
    this.#watch = undefined;
    this.#succession = undefined;
    this.#requests.clear();
    this.outdated = [];
  }

  /** Continues the start and all requests. Call it after the reducer has run. */
  advance(): void {
    const keeper = this.#keeper;
    if (keeper === undefined) return;
    keeper.settle();
    this.#readOwn(keeper);
    this.#advanceSuccession(keeper);
    for (const request of this.#requests) this.#advanceRequest(keeper, request);
  }

  rename(name: string): void {
    this.name = name;
  }

  list(): readonly ListedRange[] {
    if (this.#keeper === undefined || this.#watch === undefined) return [];
    const { follower, seen } = this.#watch;
    for (const prefix of follower.update()) {
      const range = follower.at(prefix);
      if (range === undefined) seen.delete(prefix);
      else seen.set(prefix, range);
    }
    const listed = listRanges(this.#keeper);
    const isSeen = ({ prefix, member }: ListedRange) => seen.get(prefix)?.member === member;
    if (listed.length !== seen.size || !listed.every(isSeen))
      throw new Error(`the watcher on ${this.name} has seen other ranges than the list has`);
    return listed;
  }

  /** @internal */
  isSyncedLater(marks: OfflineMarks): boolean {
    return this.#keeper?.isSyncedLater(marks) === true;
  }

  requestRange(cidr?: Cidr): boolean {
    if (this.#callableKeeper === undefined) return false;
    this.#begin(cidr, requestWaitMs);
    this.advance();
    return true;
  }

  returnRange(cidr: Cidr): boolean {
    const blocks = this.#keeper?.stored.filter(({ prefix }) => prefix === cidr) ?? [];
    return blocks.length > 0 && this.#drop(blocks);
  }

  returnAll(): boolean {
    const stored = this.#keeper?.stored ?? [];
    if (this.chosen.length > stored.length || !this.#drop(stored)) return false;
    this.ranges = [];
    return true;
  }

  setPool(pool: string, setting: string, signMs: number = 0): PoolCall {
    return beginPoolCall(this.#node, pool, setting, signMs);
  }

  planRemoval(
    name: string,
    options: { readonly now?: boolean } = {},
  ): ReturnType<RangeProgram['planRemoval']> {
    const { state, env } = this.#callableKeeper?.ports ?? {};
    if (state === undefined || env === undefined) return undefined;
    const { members, registers } = env.replica;
    const known = [...members].map(([member, announced]) => ({
      member,
      name: announced.name,
      isGone: registers.isGone(member),
    }));
    const isUnreachable = (member: string): boolean =>
      member !== state.member && !isReachable(state, member);
    const meaning = resolveMemberName(name, known);
    const member =
      meaning.kind === 'unique' ? meaning.member : lostMemberNamed(name, known, isUnreachable);
    return member !== undefined && isUnreachable(member)
      ? { member, now: freesRanges(options) }
      : undefined;
  }

  /** The program stops using the ranges before the call, and resumes only if it hears a refusal. */
  #drop(blocks: readonly Piece[]): boolean {
    const keeper = this.#callableKeeper;
    if (keeper === undefined) return false;
    const { ranges, outdated } = this;
    const isKept = (range: Cidr): boolean => !prefixesOf(blocks).includes(range);
    this.ranges = ranges.filter(isKept);
    this.outdated = outdated.filter(isKept);
    const isRefused = !keeper.drop(blocks).ok;
    if (keeper !== this.#keeper) return false;
    if (isRefused) Object.assign(this, { ranges, outdated });
    return !isRefused;
  }

  /** Uses what `own()` lists after a start, which may be before the peer has settled. A removed peer's program stops. */
  #readOwn(keeper: RangeKeeper): void {
    const { disk, member, replica, state } = this.#node;
    if (keeper.settlement !== undefined && this.outdated.length > 0) this.outdated = [];
    if (keeper.settlement !== undefined) this.#forgetRevived(keeper);
    if (state?.quarantined && replica?.registers.isGone(member) && this.ranges.length > 0)
      this.ranges = [];
    if (this.#hasReadOwn || this.#activeKeeper === undefined) return;
    const mayOpen = keeper.settlement !== undefined || state?.offline?.hasOpenedPins === true;
    if (!mayOpen || !keeper.areUsable(keeper.stored)) return;
    this.#hasReadOwn = keeper.settlement !== undefined;
    const stored = prefixesOf(keeper.stored);
    const outdated = this.#hasReadOwn ? [] : stored.filter((each) => disk.revived?.includes(each));
    if (outdated.length !== this.outdated.length) this.outdated = outdated;
    this.#use(stored.filter((each) => !outdated.includes(each)));
  }

  /** Stops tracking the blocks of a restored disk that the peer has confirmed or erased. */
  #forgetRevived({ stored }: RangeKeeper): void {
    const { disk } = this.#node;
    if (!disk.revived?.length) return;
    const marked = prefixesOf(disk.offline?.blocks ?? []);
    disk.revived = disk.revived.filter(
      (each) => marked.includes(each) && !prefixesOf(stored).includes(each),
    );
  }

  #use(ranges: readonly Cidr[]): void {
    const added = ranges.filter((each) => !this.ranges.includes(each));
    if (added.length === 0) return;
    this.ranges = [...this.ranges, ...added];
    if (this.replaces)
      this.replaces.ranges = this.replaces.ranges.filter((each) => !added.includes(each));
    this.#node.cluster.say(() => `${this.#node.name} uses the ranges ${added.join(' ')}`);
  }

  #begin(cidr: Cidr | undefined, waitMs: number): void {
    const { cluster } = this.#node;
    const request = { cidr, untilMs: cluster.nowMs + waitMs };
    this.#requests.add(request);
    this.#repeatWhile(request);
  }

  /** Advances the program at intervals, for as long as this work is under way. */
  #repeatWhile(work: Request | Succession): void {
    const { cluster } = this.#node;
    const repeat = (): void => {
      if (work instanceof Succession ? work !== this.#succession : !this.#requests.has(work))
        return;
      if (this.#node.pausedUntilMs <= cluster.nowMs) this.advance();
      cluster.after(RangeAttempt.repeatMs, repeat);
    };
    cluster.after(RangeAttempt.repeatMs, repeat);
  }

  /** Unlike the library, the program never gives up: that stands for a service manager that starts it again. */
  #advanceSuccession(keeper: RangeKeeper): void {
    const { replaces } = this;
    if (this.#node.cluster.nowMs < (replaces?.resumesAtMs ?? 0)) return;
    const step = keeper === this.#activeKeeper ? this.#succession?.advance() : undefined;
    if (replaces === undefined || !step?.ok || keeper !== this.#keeper) return;
    const { nowMs } = this.#node.cluster;
    if (step.value !== 'remove') this.#use(prefixesOf(keeper.usable));
    if (step.value === 'done') this.#succession = undefined;
    else if (nowMs - this.#removedAtMs >= removalRetryMs) {
      this.#removedAtMs = nowMs;
      replaces.hasEndedPins ||= step.value === 'end-pins';
      replaces.hasEndedKnownPins ||= step.value === 'end-known-pins';
      replaces.remove(step.value);
    }
  }

  #advanceRequest(keeper: RangeKeeper, request: Request): void {
    const { cluster, name } = this.#node;
    const isActive = keeper === this.#activeKeeper;
    const outcome = isActive ? this.#attempt(keeper, request) : undefined;
    if (isActive && outcome === undefined && cluster.nowMs < request.untilMs) return;
    if (!this.#requests.delete(request)) return;
    request.attempt?.end();
    this.lastRefusal = outcome?.ok ? undefined : (outcome?.error.code ?? 'not-ready');
    if (outcome?.ok) this.#use(prefixesOf(outcome.value));
    else cluster.say(() => `${name} gets no range: ${this.lastRefusal}`);
  }

  #attempt(keeper: RangeKeeper, request: Request): Result<readonly Piece[]> | undefined {
    if (keeper.settlement === undefined) return undefined;
    if (request.attempt === undefined) {
      const pools = [...keeper.ports.state.pools.values()].filter(({ durable }) => !durable);
      const { zone } = this.#node.announcement();
      const want =
        request.cidr === undefined
          ? wantOfPools(pools, zone, false)
          : wantOfPrefixes(pools, zone, [request.cidr]);
      if (!want.ok) return want;
      request.attempt = new RangeAttempt(keeper, want.value);
    }
    return request.attempt.advance();
  }
}

function prefixesOf(blocks: readonly Piece[]): readonly Cidr[] {
  return blocks.map(({ prefix }) => prefix);
}
