/** Computes a node's next fence statement, which confirms the statements of other members or takes a migration step. */
import { mergePrefixes, type Prefix, prefixOf } from '../address/index.ts';
import type { MemberId, Signer } from '../crypto/types.ts';
import type { SignedRegister } from '../entries/types.ts';
import { networkIdOf } from '../membership/genesis.ts';
import type { Genesis } from '../membership/types.ts';
import { ok, type Refusal, type Result, refuse } from '../result.ts';
import {
  computeFence,
  coversAll,
  type Fence,
  hasAcknowledgedUndo,
  hasConfirmedFence,
  isFenceInForce,
  type MemberPredicates,
  subtractPrefixes,
} from './fence.ts';
import {
  fitsInEntry,
  type MemberCounters,
  maxHeldAddresses,
  maxRangePrefixes,
  type Statement,
  shortMemberId,
  signStatement,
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
export interface MigrationFacts extends MemberPredicates {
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

type FactsWithFence = MigrationFacts & { readonly fence: Fence };
type StepOutcome = Result<Statement, StepRefusal>;

/**
 * Once a node's fence statements have passed this sequence number, it confirms a wider range by fencing the whole pool.
 * Otherwise a member that keeps widening the range could make all others publish confirmations forever.
 */
const maxExactRangeSequence = 1000;

/** Maximum recipients that a statement lists, so that its other fields still fit into one entry. */
const maxListedRecipients = 400;

/**
 * Returns the members that have not yet confirmed the fence, including the grant recipients that fence statements list.
 * A recipient that this node does not know appears as its short id. With `isUndo`, the result also has the operators
 * that have not acknowledged this node's return to its old allocator.
 */
export function unconfirmedMembers(facts: MigrationFacts, isUndo: boolean): readonly MemberId[] {
  const { fence, self, members, everyMember, isOperator, hasDeparted } = withFence(facts);
  const byTag = new Map(everyMember().map((member) => [shortMemberId(member), member]));
  const recipientTags = members().flatMap(
    (member) => fence.statements.get(member)?.recipients ?? [],
  );
  const knownRecipients = recipientTags
    .flatMap((tag) => byTag.get(tag) ?? [])
    .filter((each) => !hasDeparted(each));
  const hasMissedUndo = (member: MemberId): boolean =>
    isUndo && member !== self && isOperator(member) && !hasAcknowledgedUndo(fence, member, self);
  const unconfirmed = [...members(), ...knownRecipients].filter(
    (each) => !hasConfirmedFence(fence, each) || hasMissedUndo(each),
  );
  return [...new Set([...unconfirmed, ...recipientTags.filter((tag) => !byTag.has(tag))])];
}

/**
 * Returns the statement by which this node confirms the current fence. Undefined if its last statement already confirms
 * that fence.
 */
export function confirmingStatement(facts: MigrationFacts): Statement | undefined {
  const context = withFence(facts);
  if (!isConfirmationDue(context)) return undefined;
  const { fence, self, hasAllocations } = context;
  const isInUse = !fence.statements.has(self) && hasAllocations;
  const next = { ...nextStatement(context), isInUse };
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

function isConfirmationDue({ fence, self, prefix, isOperator }: FactsWithFence): boolean {
  // Ignore an unknown pool unless an operator fenced it, because any member can invent pool names.
  if (prefix === undefined && fence.ordered.length === 0) return false;
  const last = fence.statements.get(self);
  if (fence.state === 'none') return last !== undefined && !last.isEnded && last.range.length > 0;
  if (last === undefined) return isFenceInForce(fence) || isOperator(self);
  if (!hasConfirmedFence(fence, self) || !coversAll(last.ordered, fence.ordered)) return true;
  if (!isOperator(self)) return false;
  const hasUnseenUndo = (member: MemberId): boolean => !hasAcknowledgedUndo(fence, self, member);
  return (
    last.dropped.length < fence.dropped.length || membersThatUndidImport(fence).some(hasUnseenUndo)
  );
}

/**
 * Returns this node's fence statement after a migration step, or refuses the step. The statement is undefined if the
 * step changes nothing.
 */
export function statementAfterStep(
  facts: MigrationFacts,
  step: FenceStep,
): Result<Statement | undefined, StepRefusal> {
  const context = withFence(facts);
  const next = applyStep(context, nextStatement(context), step);
  if (!next.ok) return next;
  if (!fitsInEntry(next.value)) {
    return refuse(
      'too-many',
      `The migration of pool ${context.pool} does not fit into one signed entry: a host may hold ${maxHeldAddresses} addresses, and a range may have ${maxRangePrefixes} prefixes. Stop some old containers on this host, or specify a simpler range.`,
    );
  }
  const last = context.fence.statements.get(context.self);
  return ok(
    last !== undefined && comparisonKey(last) === comparisonKey(next.value)
      ? undefined
      : next.value,
  );
}

function applyStep(context: FactsWithFence, base: Statement, step: FenceStep): StepOutcome {
  switch (step.step) {
    case 'begin':
      return beginMigration(context, base, step);
    case 'undo':
      return undoImport(context, base, step.range);
    case 'end':
      return endMigration(context, base, step);
    case 'release':
      return ok({ ...base, held: subtractPrefixes(base.held, step.held) });
    default:
      return reportHeldAddresses(context, base, step);
  }
}

function beginMigration(
  context: FactsWithFence,
  base: Statement,
  { range, isPartial, isImport }: Extract<FenceStep, { step: 'begin' }>,
): StepOutcome {
  const { fence, prefix } = context;
  const isWidened = isPartial === true && prefix !== undefined && !coversAll(fence.range, range);
  const result = widenRange(context, base, isWidened ? [prefix] : range);
  if (!result.ok || isImport !== true) return result;
  return ok({ ...result.value, stage: 'importing' });
}

/** Adds `range` to the addresses that a statement fences. If the last migration has ended, this begins the next one. */
function widenRange(
  { fence, self, pool, isOperator }: FactsWithFence,
  base: Statement,
  range: readonly Prefix[],
): StepOutcome {
  if (!isOperator(self) && !fence.isOpenToAll && !coversAll(fence.range, range)) {
    const why = fence.state === 'ended' ? 'its last migration has ended' : 'it is already in use';
    return refuse(
      'not-operator',
      `Only an operator may fence pool ${pool}, because ${why}. Run "hedgerow migration begin ${pool}" on an operator host, then repeat this command.`,
    );
  }
  const next = fence.state === 'ended' ? startGeneration(base, fence.generation + 1) : base;
  const all = mergePrefixes([...next.range, ...range]);
  return ok({ ...next, range: all, ordered: isOperator(self) ? all : next.ordered });
}

function undoImport(
  context: FactsWithFence,
  base: Statement,
  range: readonly Prefix[],
): StepOutcome {
  const widened = widenRange(context, base, range);
  if (!widened.ok) return widened;
  const { own, stage, returns } = widened.value;
  const undoCount = stage === 'returned' ? returns : returns + 1;
  return ok({
    ...widened.value,
    own: subtractPrefixes(own, range),
    stage: 'returned',
    returns: undoCount,
  });
}

function reportHeldAddresses(
  { fence, pool }: FactsWithFence,
  base: Statement,
  step: Extract<FenceStep, { held: unknown }>,
): StepOutcome {
  if (fence.state === 'none') return refuseNotMigrating(pool);
  const held = [...base.held, ...subtractPrefixes(distinctAddresses(step.held), base.held)];
  if (step.step !== 'imported' || fence.state === 'ended') return ok({ ...base, held });
  const own = mergePrefixes([...base.own, ...step.own]);
  // Mark the whole range as `ordered`: this node now relies on its fence, whatever other members state later.
  return ok({ ...base, held, own, ordered: base.range, stage: 'imported' });
}

/** Removes duplicate addresses. It does not merge neighbours, because each held prefix must be a single address. */
function distinctAddresses(addresses: readonly Prefix[]): readonly Prefix[] {
  return [...new Map(addresses.map((each) => [each.value, each])).values()];
}

function endMigration(
  context: FactsWithFence,
  base: Statement,
  { force, abandon }: Extract<FenceStep, { step: 'end' }>,
): StepOutcome {
  const { fence, self, pool, isOperator, hasDeparted } = context;
  if (!isOperator(self)) {
    return refuse(
      'not-operator',
      `Only an operator may end the migration of pool ${pool}. Run this command on an operator host: "hedgerow member ls" lists them.`,
    );
  }
  if (fence.state === 'none' && force !== true && abandon !== true) return refuseNotMigrating(pool);
  const laggingMembers =
    fence.state === 'open' && abandon !== true ? membersNotImported(context) : [];
  const hasBegun = laggingMembers.some((member) => stageOf(fence, member) !== 'none');
  if (hasBegun || (laggingMembers.length > 0 && force !== true)) {
    const names = laggingMembers.map(
      (member) => `${member} (${stageText[stageOf(fence, member)]})`,
    );
    const advice = hasBegun
      ? 'If the old allocator and all its containers are gone from those hosts, add `abandon`'
      : 'If these hosts never used the old allocator, add `force`';
    return refuse(
      'not-imported',
      `The old allocator of pool ${pool} may still run on ${names.join(', ')}. Run "hedgerow import" there. ${advice}.`,
    );
  }
  const departed = [...fence.held.keys()].filter(hasDeparted).map(shortMemberId);
  const dropped = [...new Set([...base.dropped, ...departed])].sort();
  return ok({ ...(base.isEnded ? base : endStatement(context, base)), dropped });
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

function membersNotImported({ fence, members }: FactsWithFence): readonly MemberId[] {
  return members().filter((member) => stageOf(fence, member) !== 'imported');
}

function refuseNotMigrating(pool: string): StepOutcome {
  return refuse(
    'not-migrating',
    `Pool ${pool} has no migration. "hedgerow import" or "hedgerow migration begin ${pool}" begins one.`,
  );
}

function withFence(facts: MigrationFacts): FactsWithFence {
  const noStatements = { statements: new Map(), isInUse: false };
  return { ...facts, fence: facts.fence ?? computeFence(facts.self, noStatements, facts) };
}

/** Copies this node's last fence statement with the next sequence number, and updates it to match the current fence. */
function nextStatement(context: FactsWithFence): Statement {
  const { fence, self, pool, isOperator } = context;
  const last = fence.statements.get(self) ?? firstStatement(pool);
  const baseStatement =
    last.generation === fence.generation ? last : startGeneration(last, fence.generation);
  const dropped = isOperator(self) ? fence.dropped : [];
  const next = { ...baseStatement, sequence: last.sequence + 1, dropped };
  if (fence.state === 'ended') return next.isEnded ? next : endStatement(context, next);
  const returnsSeen = isOperator(self) ? updateSeenUndoCounts(fence, next.returnsSeen) : [];
  const recipients = unconfirmedRecipients(context);
  return {
    ...next,
    range: rangeToConfirm(context, next),
    ordered: fence.ordered,
    returnsSeen,
    recipients,
  };
}

function unconfirmedRecipients({
  fence,
  recipients,
  hasDeparted,
}: FactsWithFence): readonly string[] {
  const unconfirmed = recipients.filter(
    (member) =>
      !hasDeparted(member) && (fence.state !== 'open' || !hasConfirmedFence(fence, member)),
  );
  return unconfirmed.slice(-maxListedRecipients).map(shortMemberId);
}

function rangeToConfirm(
  { fence, prefix }: FactsWithFence,
  { sequence, range }: Statement,
): readonly Prefix[] {
  const isWidenedTooOften =
    fence.isOpenToAll && sequence > maxExactRangeSequence && !coversAll(range, fence.range);
  const fencesWholePool = isWidenedTooOften || fence.range.length > maxRangePrefixes;
  return fencesWholePool && prefix !== undefined ? [prefix] : fence.range;
}

/**
 * Builds the fence statement that ends a migration, or confirms its end. The old allocator's range stays in `ordered`,
 * so that a node keeps it fenced until it has the statements that list the held addresses (`holders`).
 */
function endStatement({ fence, self, isOperator }: FactsWithFence, base: Statement): Statement {
  const holders: MemberCounters = [...fence.held.keys()]
    .filter((member) => member !== self && isOperator(self))
    .map((member) => [shortMemberId(member), fence.statements.get(member)?.sequence ?? 1]);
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

function membersThatUndidImport(fence: Fence): readonly MemberId[] {
  const members = fence.state === 'open' ? [...fence.statements.keys()] : [];
  return members.filter((member) => stageOf(fence, member) === 'returned');
}

/**
 * Updates the counts of how often each member has returned to its old allocator. The counts only rise, so a member that
 * merely toggles its migration stage does not make this node publish new fence statements.
 */
function updateSeenUndoCounts(fence: Fence, before: MemberCounters): MemberCounters {
  const seenUndoCounts = new Map(before);
  for (const member of membersThatUndidImport(fence)) {
    const returns = fence.statements.get(member)?.returns ?? 0;
    if (returns > (seenUndoCounts.get(shortMemberId(member)) ?? 0))
      seenUndoCounts.set(shortMemberId(member), returns);
  }
  return [...seenUndoCounts];
}

/** Starts the statement for another migration. Only the counters, `held` and `dropped` carry over. */
function startGeneration(last: Statement, generation: number): Statement {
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
function comparisonKey(statement: Statement): string {
  const fields = Object.entries({ ...statement, sequence: 0 }).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify(fields, (_, value) => (typeof value === 'bigint' ? `${value}` : value));
}
