/** Computes a node's next fence statement, which confirms the statements of other members or takes a migration step. */
import { mergePrefixes, type Prefix, prefixOf } from '../address/index.ts';
import type { MemberId, Signer } from '../crypto/types.ts';
import type { SignedRegister } from '../entries/types.ts';
import { networkIdOf } from '../membership/genesis.ts';
import type { Genesis } from '../membership/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import {
  coversAll,
  type Fence,
  fenceOf,
  hasConfirmed,
  isInForce,
  knowsOfReturn,
  minus,
  type Standings,
} from './fence.ts';
import {
  fitsInEntry,
  type Marks,
  maxHeld,
  maxRangePrefixes,
  type Statement,
  signStatement,
  tagOf,
} from './statement.ts';

/** A migration step that a node can be told to take. */
export type FenceStep =
  | {
      readonly step: 'begin';
      readonly range: readonly Prefix[];
      /**
       * True if the old allocator has ranges on other nodes that this node does not know. The whole pool is then
       * fenced, unless `range` is fenced already.
       */
      readonly isPartial?: boolean;
      readonly isImport?: boolean;
    }
  | { readonly step: 'imported'; readonly own: readonly Prefix[]; readonly held: readonly Prefix[] }
  | { readonly step: 'hold' | 'release'; readonly held: readonly Prefix[] }
  | { readonly step: 'undo'; readonly range: readonly Prefix[] }
  | {
      readonly step: 'end';
      /** End the migration even if some members have not begun to import. */
      readonly force?: boolean;
      /** End the migration regardless of any member's progress. */
      readonly abandon?: boolean;
    };

/** The facts from which a node computes its next fence statement for one pool. */
export interface Position extends Standings {
  readonly self: MemberId;
  readonly pool: string;
  /** The pool's prefix. Undefined if the pool has not been added yet. */
  readonly prefix: Prefix | undefined;
  /** The pool's current fence. Undefined if no member has published a fence statement for it. */
  readonly fence: Fence | undefined;
  /** This node has allocations in the pool. */
  readonly hasAllocations: boolean;
  /** The members that have not departed, this one included. */
  readonly members: () => readonly MemberId[];
  /** Every member that this node knows of, also those that never started or have departed. */
  readonly everyMember: () => readonly MemberId[];
  /** The members that this node has granted space to. */
  readonly recipients: readonly MemberId[];
}

/** Why a migration step is refused. Messages name members by id. */
export type StepRefusal = Refusal<'not-operator' | 'not-migrating' | 'not-imported' | 'too-many'>;

type Known = Position & { readonly fence: Fence };
type Outcome = Result<Statement, StepRefusal>;

/**
 * Once a node's fence statements have passed this sequence number, it confirms a wider range by fencing the whole pool.
 * Otherwise a member that keeps widening the range could make all others publish confirmations forever.
 */
const maxPatientSequence = 1000;

/** Maximum recipients that a statement lists, so that its other fields still fit into one entry. */
const maxRecipients = 400;

/**
 * Returns the members that have not yet confirmed the fence, including the grant recipients that fence statements list.
 * A recipient that this node does not know appears as its short id. With `isUndo`, the result also has the operators
 * that have not acknowledged this node's return to its old allocator.
 */
export function awaited(position: Position, isUndo: boolean): readonly MemberId[] {
  const { fence, self, members, everyMember, isOperator, hasDeparted } = withFence(position);
  const byTag = new Map(everyMember().map((member) => [tagOf(member), member]));
  const named = members().flatMap((member) => fence.statements.get(member)?.recipients ?? []);
  const known = named.flatMap((tag) => byTag.get(tag) ?? []).filter((each) => !hasDeparted(each));
  const isUnaware = (member: MemberId): boolean =>
    isUndo && member !== self && isOperator(member) && !knowsOfReturn(fence, member, self);
  const silent = [...members(), ...known].filter(
    (each) => !hasConfirmed(fence, each) || isUnaware(each),
  );
  return [...new Set([...silent, ...named.filter((tag) => !byTag.has(tag))])];
}

/**
 * Returns the statement by which this node confirms the current fence. Undefined if its last statement already confirms
 * that fence.
 */
export function confirmation(position: Position): Statement | undefined {
  const known = withFence(position);
  if (!isConfirmationDue(known)) return undefined;
  const { fence, self, hasAllocations } = known;
  const isInUse = !fence.statements.has(self) && hasAllocations;
  const next = { ...restated(known), isInUse };
  // A node that already has allocations in the pool confirms only the range that an operator ordered.
  const statement = isInUse ? { ...next, range: next.ordered } : next;
  return fitsInEntry(statement) ? statement : undefined;
}

/** The statements by which a founder fences all pools of a new cluster. */
export function initialFences(signer: Signer, genesis: Genesis): readonly SignedRegister[] {
  return genesis.pools.map(({ name, prefix }) => {
    const range = [prefixOf(prefix)];
    const statement = { ...firstStatement(name), sequence: 1, range, ordered: range };
    return signStatement(signer, networkIdOf(genesis), statement);
  });
}

function isConfirmationDue({ fence, self, prefix, isOperator }: Known): boolean {
  // Ignore an unknown pool unless an operator fenced it, because any member can invent pool names.
  if (prefix === undefined && fence.ordered.length === 0) return false;
  const last = fence.statements.get(self);
  if (fence.state === 'none') return last !== undefined && !last.isEnded && last.range.length > 0;
  if (last === undefined) return isInForce(fence) || isOperator(self);
  if (!hasConfirmed(fence, self) || !coversAll(last.ordered, fence.ordered)) return true;
  if (!isOperator(self)) return false;
  const isUnseen = (member: MemberId): boolean => !knowsOfReturn(fence, self, member);
  return last.dropped.length < fence.dropped.length || returned(fence).some(isUnseen);
}

/**
 * Returns this node's fence statement after a migration step, or refuses the step. The statement is undefined if the
 * step changes nothing.
 */
export function afterStep(
  position: Position,
  step: FenceStep,
): Result<Statement | undefined, StepRefusal> {
  const known = withFence(position);
  const next = take(known, restated(known), step);
  if (!next.ok) return next;
  if (!fitsInEntry(next.value)) {
    return refuse(
      'too-many',
      `The migration of pool ${known.pool} does not fit into one signed entry: a host may hold ${maxHeld} addresses, and a range may have ${maxRangePrefixes} prefixes. Stop some old containers on this host, or specify a simpler range.`,
    );
  }
  const last = known.fence.statements.get(known.self);
  return ok(last !== undefined && textOf(last) === textOf(next.value) ? undefined : next.value);
}

function take(known: Known, base: Statement, step: FenceStep): Outcome {
  switch (step.step) {
    case 'begin':
      return begin(known, base, step);
    case 'undo':
      return undo(known, base, step.range);
    case 'end':
      return end(known, base, step);
    case 'release':
      return ok({ ...base, held: minus(base.held, step.held) });
    default:
      return report(known, base, step);
  }
}

function begin(
  known: Known,
  base: Statement,
  { range, isPartial, isImport }: Extract<FenceStep, { step: 'begin' }>,
): Outcome {
  const { fence, prefix } = known;
  const isWidened = isPartial === true && prefix !== undefined && !coversAll(fence.range, range);
  const begun = widen(known, base, isWidened ? [prefix] : range);
  if (!begun.ok || isImport !== true) return begun;
  return ok({ ...begun.value, stage: 'importing' });
}

/** Adds `range` to the addresses that a statement fences. If the last migration has ended, this begins the next one. */
function widen(
  { fence, self, pool, isOperator }: Known,
  base: Statement,
  range: readonly Prefix[],
): Outcome {
  if (!isOperator(self) && !fence.isOpenToAll && !coversAll(fence.range, range)) {
    const why = fence.state === 'ended' ? 'its last migration has ended' : 'it is already in use';
    return refuse(
      'not-operator',
      `Only an operator may fence pool ${pool}, because ${why}. Run "hedgerow migration begin ${pool}" on an operator host, then repeat this command.`,
    );
  }
  const next = fence.state === 'ended' ? inGeneration(base, fence.generation + 1) : base;
  const all = mergePrefixes([...next.range, ...range]);
  return ok({ ...next, range: all, ordered: isOperator(self) ? all : next.ordered });
}

function undo(known: Known, base: Statement, range: readonly Prefix[]): Outcome {
  const widened = widen(known, base, range);
  if (!widened.ok) return widened;
  const { own, stage, returns } = widened.value;
  const count = stage === 'returned' ? returns : returns + 1;
  return ok({ ...widened.value, own: minus(own, range), stage: 'returned', returns: count });
}

function report(
  { fence, pool }: Known,
  base: Statement,
  step: Extract<FenceStep, { held: unknown }>,
): Outcome {
  if (fence.state === 'none') return notMigrating(pool);
  const held = [...base.held, ...minus(distinct(step.held), base.held)];
  if (step.step !== 'imported' || fence.state === 'ended') return ok({ ...base, held });
  const own = mergePrefixes([...base.own, ...step.own]);
  // Mark the whole range as `ordered`: this node now relies on its fence, whatever other members state later.
  return ok({ ...base, held, own, ordered: base.range, stage: 'imported' });
}

/** Removes duplicate addresses. It does not merge neighbours, because each held prefix must be a single address. */
function distinct(addresses: readonly Prefix[]): readonly Prefix[] {
  return [...new Map(addresses.map((each) => [each.value, each])).values()];
}

function end(
  known: Known,
  base: Statement,
  { force, abandon }: Extract<FenceStep, { step: 'end' }>,
): Outcome {
  const { fence, self, pool, isOperator, hasDeparted } = known;
  if (!isOperator(self)) {
    return refuse(
      'not-operator',
      `Only an operator may end the migration of pool ${pool}. Run this command on an operator host: "hedgerow member ls" lists them.`,
    );
  }
  if (fence.state === 'none' && force !== true && abandon !== true) return notMigrating(pool);
  const behind = fence.state === 'open' && abandon !== true ? notImported(known) : [];
  const hasBegun = behind.some((member) => stageOf(fence, member) !== 'none');
  if (hasBegun || (behind.length > 0 && force !== true)) {
    const names = behind.map((member) => `${member} (${stageText[stageOf(fence, member)]})`);
    const advice = hasBegun
      ? 'If the old allocator and all its containers are gone from those hosts, add `abandon`'
      : 'If these hosts never used the old allocator, add `force`';
    return refuse(
      'not-imported',
      `The old allocator of pool ${pool} may still run on ${names.join(', ')}. Run "hedgerow import" there. ${advice}.`,
    );
  }
  const departed = [...fence.held.keys()].filter(hasDeparted).map(tagOf);
  const dropped = [...new Set([...base.dropped, ...departed])].sort();
  return ok({ ...(base.isEnded ? base : ended(known, base)), dropped });
}

const stageText = {
  none: 'has not imported',
  importing: 'import not finished',
  imported: 'imported',
  returned: 'import undone',
} as const;

/** Returns the stage that a member has reached in the pool's current migration. */
export function stageOf(fence: Fence, member: MemberId): Statement['stage'] {
  const statement = fence.statements.get(member);
  return statement?.generation === fence.generation ? statement.stage : 'none';
}

function notImported({ fence, members }: Known): readonly MemberId[] {
  return members().filter((member) => stageOf(fence, member) !== 'imported');
}

function notMigrating(pool: string): Outcome {
  return refuse(
    'not-migrating',
    `Pool ${pool} has no migration. "hedgerow import" or "hedgerow migration begin ${pool}" begins one.`,
  );
}

function withFence(position: Position): Known {
  const nothing = { statements: new Map(), isInUse: false };
  return { ...position, fence: position.fence ?? fenceOf(position.self, nothing, position) };
}

/** Copies this node's last fence statement with the next sequence number, and updates it to match the current fence. */
function restated(known: Known): Statement {
  const { fence, self, pool, isOperator } = known;
  const last = fence.statements.get(self) ?? firstStatement(pool);
  const current =
    last.generation === fence.generation ? last : inGeneration(last, fence.generation);
  const dropped = isOperator(self) ? fence.dropped : [];
  const next = { ...current, sequence: last.sequence + 1, dropped };
  if (fence.state === 'ended') return next.isEnded ? next : ended(known, next);
  const returnsSeen = isOperator(self) ? returnsOf(fence, next.returnsSeen) : [];
  const recipients = unconfirmedRecipients(known);
  return { ...next, range: rangeOf(known, next), ordered: fence.ordered, returnsSeen, recipients };
}

function unconfirmedRecipients({ fence, recipients, hasDeparted }: Known): readonly string[] {
  const unconfirmed = recipients.filter(
    (member) => !hasDeparted(member) && (fence.state !== 'open' || !hasConfirmed(fence, member)),
  );
  return unconfirmed.slice(-maxRecipients).map(tagOf);
}

function rangeOf({ fence, prefix }: Known, { sequence, range }: Statement): readonly Prefix[] {
  const isDrawnOut =
    fence.isOpenToAll && sequence > maxPatientSequence && !coversAll(range, fence.range);
  const isWhole = isDrawnOut || fence.range.length > maxRangePrefixes;
  return isWhole && prefix !== undefined ? [prefix] : fence.range;
}

/**
 * Builds the fence statement that ends a migration, or confirms its end. The old allocator's range stays in `ordered`,
 * so that a node keeps it fenced until it has the statements that list the held addresses (`holders`).
 */
function ended({ fence, self, isOperator }: Known, base: Statement): Statement {
  const holders: Marks = [...fence.held.keys()]
    .filter((member) => member !== self && isOperator(self))
    .map((member) => [tagOf(member), fence.statements.get(member)?.sequence ?? 1]);
  return {
    ...base,
    isEnded: true,
    ordered: base.range,
    own: [],
    returnsSeen: [],
    recipients: [],
    holders,
  };
}

function returned(fence: Fence): readonly MemberId[] {
  const members = fence.state === 'open' ? [...fence.statements.keys()] : [];
  return members.filter((member) => stageOf(fence, member) === 'returned');
}

/**
 * Updates the counts of how often each member has returned to its old allocator. The counts only rise, so a member that
 * merely toggles its migration stage does not make this node publish new fence statements.
 */
function returnsOf(fence: Fence, before: Marks): Marks {
  const seen = new Map(before);
  for (const member of returned(fence)) {
    const returns = fence.statements.get(member)?.returns ?? 0;
    if (returns > (seen.get(tagOf(member)) ?? 0)) seen.set(tagOf(member), returns);
  }
  return [...seen];
}

/** Starts the statement for another migration. Only the counters, `held` and `dropped` carry over. */
function inGeneration(last: Statement, generation: number): Statement {
  const { pool, sequence, held, returns, dropped } = last;
  return { ...firstStatement(pool), sequence, generation, held, returns, dropped };
}

function firstStatement(pool: string): Statement {
  return {
    pool,
    sequence: 0,
    generation: 1,
    range: [],
    ordered: [],
    isEnded: false,
    isInUse: false,
    stage: 'none',
    own: [],
    held: [],
    recipients: [],
    returns: 0,
    returnsSeen: [],
    holders: [],
    dropped: [],
  };
}

/** Serializes a statement for comparison, without its sequence number. */
function textOf(statement: Statement): string {
  const fields = Object.entries({ ...statement, sequence: 0 }).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify(fields, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
}
