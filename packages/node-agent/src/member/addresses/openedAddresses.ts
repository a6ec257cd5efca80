/** Refuses a new, wider or changed pool that would give away an address which a container has, as an allocation or as the gateway. */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import {
  type Address,
  contains,
  formatAddress,
  formatPrefix,
  type Prefix,
  parseAddress,
  prefixOf,
} from '@hedgerow/core/address';
import { bookPool, withheldSpans } from '@hedgerow/core/internal/book';
import { subtractPrefixes } from '@hedgerow/core/internal/fence';
import type { Pool } from '@hedgerow/core/internal/pool';
import { prefixesOf } from '@hedgerow/core/internal/spans';
import { formatList, nameOrId } from '../../support/text.ts';
import { isAllocatable } from '../machine/poolAddresses.ts';
import { isInMigration } from '../status/unavailable.ts';
import type { AdviceTexts } from '../wording/advice.ts';
import type { QueryParts } from './addressQueries.ts';
import { findLiveAddresses } from './liveAddresses.ts';
import { hasExclusion, isAutomatic, movedGateway, type PoolStep } from './poolStep.ts';

/** An address that a container has without an allocation. */
interface Found {
  readonly address: Address;
  readonly holder: string;
}

/** The addresses that a search found, and the machines that it could not inspect fully, each with the reason. */
interface Search {
  readonly found: readonly Found[];
  readonly unchecked: readonly string[];
}

const [maxListedAddresses, maxListedHosts] = [8, 5];

/**
 * Asks the hosts that this member reaches, unless the step opens no address. Returns warnings about the other hosts. Code:
 * `live-addresses`.
 */
export async function checkOpenedUnused(
  parts: QueryParts,
  step: PoolStep,
): Promise<Result<readonly string[]>> {
  const prefixes = searchedPrefixes(step);
  if (prefixes.length === 0) return ok([]);
  const report = await findLiveAddresses(parts, prefixes.map(formatPrefix));
  if (!report.ok) return report;
  const fence = parts.shell.state.fences.get(step.after.name);
  const found = report.value.addresses
    .map(({ address, namespace, node }) => ({
      address: must(parseAddress(address)),
      holder: `${namespace} on ${nameOrId(node)}`,
    }))
    .filter(({ address }) => !isInMigration(fence, address));
  const unchecked = report.value.unchecked.map(
    ({ node, reason }) => `${nameOrId(node)} (${reason})`,
  );
  return judgeSearch([step], { found, unchecked }, parts.audience.advice);
}

/** Refuses the first step that opens a found address. Returns warnings about the unchecked machines. Code: `live-addresses`. */
export function judgeSearch(
  steps: readonly PoolStep[],
  { found, unchecked }: Search,
  advice: AdviceTexts,
): Result<readonly string[]> {
  for (const step of steps) {
    const problem = allocationProblem(step, found, advice) ?? gatewayProblem(step, found);
    if (problem !== undefined) return refuse('live-addresses', `${problem} Nothing was changed.`);
  }
  if (unchecked.length === 0) return ok([]);
  return ok([
    `Cannot check that no container has one of the new addresses on ${formatList(unchecked, maxListedHosts)}.`,
  ]);
}

function searchedPrefixes(step: PoolStep): readonly Prefix[] {
  const { before, after } = step;
  if (after.durable) return [];
  const whole = [prefixOf(after.prefix)];
  if (before?.prefix !== after.prefix)
    return after.disabled ? [] : subtractPrefixes(whole, before ? [prefixOf(before.prefix)] : []);
  const opened = subtractPrefixes(withheldPrefixes(before), withheldPrefixes(after));
  return opened.length > 0 || movedGateway(step) ? whole : [];
}

/** The prefixes that the pool's settings keep from automatic allocation. */
function withheldPrefixes(pool: Pool): readonly Prefix[] {
  const layout = bookPool(pool);
  return [...(layout.excluded ?? []), ...withheldSpans(layout).flatMap(prefixesOf)];
}

function opens({ before, after }: PoolStep, address: Address): boolean {
  if (before !== undefined && contains(prefixOf(before.prefix), address))
    return isAutomatic(after, address) && !isAutomatic(before, address);
  return !after.disabled && isAllocatable(after, address);
}

function allocationProblem(
  step: PoolStep,
  found: readonly Found[],
  advice: AdviceTexts,
): string | undefined {
  const used = found.filter(({ address }) => opens(step, address));
  if (used.length === 0) return undefined;
  const { name, prefix } = step.after;
  const texts = used.map(({ address, holder }) => `${formatAddress(address)} (${holder})`);
  return `Containers already have addresses that pool ${name} (${prefix}) would allocate again: ${formatList(texts, maxListedAddresses)}. ${remedy(step, used, advice)}`;
}

function remedy({ before, after }: PoolStep, used: readonly Found[], advice: AdviceTexts): string {
  const addresses = [...new Set(used.map(({ address }) => formatAddress(address)))];
  const items = addresses.length > maxListedAddresses ? ['FIRST-LAST'] : addresses;
  if (before === undefined)
    return `Append "${items.map((each) => `,exclude=${each}`).join('')}" to the pool, or ${advice.otherAllocator}.`;
  // A pool can exclude an address only once it contains it.
  if (before.prefix !== after.prefix)
    return `Stop these containers, or ${advice.disable(before.name, before.prefix)}, grow the pool, exclude their addresses, and enable it again.`;
  return `Stop these containers, or keep their addresses excluded with ${items.map((each) => `exclude+=${each}`).join(' ')}.`;
}

/** Hosts put the gateway of a routed pool on their bridges. On a LAN, or at an excluded address, a container may be the router. */
function gatewayProblem(step: PoolStep, found: readonly Found[]): string | undefined {
  const { after } = step;
  const gateway = movedGateway(step);
  if (gateway === undefined || after.routes === 'none' || hasExclusion(after, gateway))
    return undefined;
  const user = found.find(({ address }) => address.value === gateway.value);
  return (
    user &&
    `${formatAddress(gateway)} cannot become the gateway of pool ${after.name}, because a container has it (${user.holder}). Stop that container, or choose another address.`
  );
}
