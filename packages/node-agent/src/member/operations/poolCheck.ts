/**
 * The check that every addition, growth and change of a pool passes, whichever command or call asked for it: it frees no address
 * that is in use, and cuts no member off. `checkPoolStep` judges by what this member knows, and `checkPlan` asks the others.
 */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, formatAddress, prefixOf } from '@hedgerow/core/address';
import { shellSafeName } from '@hedgerow/core/internal/diagnostics';
import { findSetting, type Pool, splitSettings } from '@hedgerow/core/internal/pool';
import {
  formatSpan,
  inSpans,
  parseSpan,
  type Span,
  withoutSpans,
} from '@hedgerow/core/internal/spans';
import type { AdditionPlan, PoolPlan } from '../../contract/pools.ts';
import { validAddresses } from '../../support/addresses.ts';
import { escapeInvisible, nameOrId } from '../../support/text.ts';
import type { QueryParts } from '../addresses/addressQueries.ts';
import { durablePoolViews } from '../addresses/durablePoolViews.ts';
import { checkOpenedUnused } from '../addresses/openedAddresses.ts';
import {
  asEnabled,
  hasExclusion,
  isAutomatic,
  isWithheld,
  movedGateway,
  type PoolStep,
  sharedGateway,
} from '../addresses/poolStep.ts';
import type { Parts } from '../runtime/parts.ts';
import { containerText } from '../wording/clusterTexts.ts';
import { showOnOwner } from './clusterView.ts';

type Dependencies = Pick<Parts, 'audience' | 'blocks' | 'env' | 'features' | 'shell'>;
type Plan = PoolPlan | AdditionPlan;

/** Lets `checkPlan` take a plan from a program without trusting its fields. */
const stepsByPlan = new WeakMap<Plan, PoolStep>();

/** Returns `plan`, unless its step does harm. Codes: `unsafe-pool`, `taken`. */
export function checkPoolStep<Checked extends Plan>(
  parts: Dependencies,
  step: PoolStep,
  plan: Checked,
): Result<Checked> {
  // The cluster carries out a signed addition in any case, and its caller only waits.
  if ('isAsked' in plan && plan.isAsked) return ok(plan);
  const nameCheck = checkGatewayHasNoName(parts, step);
  if (!nameCheck.ok) return nameCheck;
  const problem =
    parts.blocks.poolRules?.stepProblem(step) ??
    droppedExclusionProblem(parts, step) ??
    formerGatewayProblem(parts, step) ??
    cutOffProblem(parts, step);
  if (problem !== undefined) return refuse('unsafe-pool', `${problem} Nothing was changed.`);
  stepsByPlan.set(plan, step);
  return ok(plan);
}

/** See `Agent.checkPlan`. */
export async function checkPlan(parts: QueryParts, plan: Plan): Promise<Result<readonly string[]>> {
  if ('isAsked' in plan && plan.isAsked) return ok([]);
  const step = stepsByPlan.get(plan);
  if (step === undefined)
    return refuse('bad-option', '`plan` must be the object that this agent has returned.');
  const gatewayCheck = await checkGatewayUnallocated(parts, step);
  return gatewayCheck.ok ? checkOpenedUnused(parts, step) : gatewayCheck;
}

/** Lets `exclude-=` name the gateway, which a change then frees on purpose. */
export function withGatewayAsExclusion(pool: Pool, changes: readonly string[]): readonly string[] {
  const gateway = sharedGateway(pool);
  const isLifted = gateway !== undefined && inSpans(liftedSpans(changes), gateway);
  return isLifted ? [`exclude+=${formatAddress(gateway)}`, ...changes] : changes;
}

/** The addresses that `exclude-=` names. */
function liftedSpans(changes: readonly string[]): readonly Span[] {
  return splitSettings(changes)
    .filter(({ key, sign }) => findSetting(key)?.field === 'exclude' && sign === '-')
    .map(({ value = '' }) => parseSpan(value))
    .flatMap((span) => (span.ok ? [span.value] : []));
}

/** `exclude=` replaces the list, although its author often means to add to it. */
function droppedExclusionProblem(
  { audience }: Dependencies,
  { before, after, changes = [] }: PoolStep,
): string | undefined {
  const settings = splitSettings(changes);
  const edits = settings.filter(({ key }) => findSetting(key)?.field === 'exclude');
  const replacements = edits.filter(({ sign, value }) => !sign && value !== 'default');
  if (before === undefined || replacements.length === 0) return undefined;
  const spansOf = ({ exclude = [] }: Pool) => exclude.map((item) => must(parseSpan(item)));
  const dropped = withoutSpans(spansOf(before), [...spansOf(after), ...liftedSpans(changes)]);
  if (dropped.length === 0) return undefined;
  const corrected = settings.map(
    (each) => `${each.key}${replacements.includes(each) ? '+' : (each.sign ?? '')}=${each.value}`,
  );
  return `exclude= would end the exclusion of ${dropped.map(formatSpan).join(', ')}, which other machines may use. Add an exclusion with exclude+=, and end one with exclude-=: ${audience.advice.changePool(after.name, after.prefix, corrected)}.`;
}

function formerGatewayProblem(
  { audience }: Dependencies,
  { before, after, changes = [] }: PoolStep,
): string | undefined {
  const former = before && sharedGateway(before);
  if (former === undefined || !isAutomatic(asEnabled(after), former)) return undefined;
  if (inSpans(liftedSpans(changes), former)) return undefined;
  const text = formatAddress(former);
  const corrected = [...changes, `exclude+=${text}`];
  return `Pool ${after.name} would allocate its former gateway ${text}, which a router or running containers may still use. Keep it unused with exclude+=${text} until nothing does: ${audience.advice.changePool(after.name, after.prefix, corrected)}.`;
}

function cutOffProblem(parts: Dependencies, { before, after }: PoolStep): string | undefined {
  const { admissions, present } = parts.env.replica;
  for (const [member, { name, nodeAddresses, dial }] of present) {
    if (!admissions.isAdmitted(member)) continue;
    const dialled = dial.map((each) => each.split('/')[2] ?? '');
    const address = validAddresses([...nodeAddresses, ...dialled]).find(
      (each) =>
        divertsAddress(parts, after, each) && !(before && divertsAddress(parts, before, each)),
    );
    if (address === undefined) continue;
    return `Pool ${after.name} (${after.prefix}) would contain ${formatAddress(address)}, the address of ${shellSafeName(name, member)}, and cut the other members off from its network. ${cutOffRemedy(before, after)}`;
  }
  return undefined;
}

/**
 * True if the traffic for this address would go to the owner of its block. Hosts route all of a pool but its exclusions, also
 * outside its ranges and while it is disabled. Other software routes the blocks that become ranges.
 */
function divertsAddress({ blocks }: Dependencies, pool: Pool, address: Address): boolean {
  if (pool.durable || !contains(prefixOf(pool.prefix), address)) return false;
  if (hasExclusion(pool, address)) return false;
  if (pool.routes !== 'none' && !blocks.poolRules?.routesOnlyRanges) return true;
  return pool.subnet === 'block' && !isWithheld(asEnabled(pool), address);
}

function cutOffRemedy(before: Pool | undefined, after: Pool): string {
  if (before !== undefined && before.prefix !== after.prefix)
    return 'Add a pool with another prefix instead.';
  const exclusion = 'Exclude that network with exclude+=CIDR.';
  if (after.subnet === 'block') return exclusion;
  return `${exclusion} If containers are meant to be on it, give the pool routes=none and a range instead.`;
}

/** Judges by this member's copy of the names of a `durable=only` pool. */
function checkGatewayHasNoName(parts: Dependencies, step: PoolStep): Result<void> {
  const { name, durable } = step.after;
  const moved = durable && movedGateway(step);
  if (!moved) return ok(undefined);
  const gateway = formatAddress(moved);
  const holder = durablePoolViews(parts).nameAt(name, gateway);
  if (holder === undefined) return ok(undefined);
  return refuse(
    'taken',
    `${gateway} cannot become the gateway of pool ${name}, because "${escapeInvisible(holder)}" holds it. Release that name, or choose another address. Nothing was changed.`,
  );
}

/** Asks the owner of a new gateway. If it does not answer, the search for live addresses warns of that host. */
async function checkGatewayUnallocated(parts: QueryParts, step: PoolStep): Promise<Result<void>> {
  const moved = movedGateway(step);
  if (moved === undefined || step.after.durable) return ok(undefined);
  const gateway = formatAddress(moved);
  const detail = await showOnOwner(parts, gateway);
  if (!detail.ok || detail.value.holder === undefined) return ok(undefined);
  const { holder, owner } = detail.value;
  const where = owner === undefined ? '' : ` on ${nameOrId(owner)}`;
  return refuse(
    'taken',
    `${gateway} cannot become the gateway of pool ${step.after.name}, because ${escapeInvisible(containerText(holder))}${where} has it. Release it there, or choose another address. Nothing was changed.`,
  );
}
