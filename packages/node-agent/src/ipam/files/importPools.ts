/**
 * Compares the pools of a backup with those of the cluster. A server or router uses its address without a name, so only the pool's
 * settings keep that address from being allocated. A pool may be wider than in the backup, and may withhold more.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { covers, formatAddress, overlaps, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf } from '@hedgerow/core/internal/book';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { DurableImportRefusal } from '../../contract/durableFiles.ts';
import { hasExclusion, sharedGateway } from '../../member/addresses/poolStep.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { allPools } from '../../member/runtime/poolKinds.ts';
import type { AdviceTexts } from '../../member/wording/advice.ts';
import { subtractSpans } from '../../support/addresses.ts';
import { escapeInvisible } from '../../support/text.ts';
import { formatDefinition, parseDefinition } from './formats/poolDefinitions.ts';
import { refuseBadFile } from './formats/rows.ts';
import type { ImportContent } from './importRecovery.ts';

/** A change that a pool needs, as a line of the message and as the argument of `setPool`. */
interface PoolRepair {
  readonly text: string;
  readonly spec: string;
}

/** How a pool differs from the backup, and the settings that end the difference. */
interface PoolDifference {
  readonly text: string;
  readonly settings: readonly string[];
}

/** Refuses a file whose pool definitions the cluster does not meet. Codes: `bad-pool`, `bad-file`. */
export function checkPoolDefinitions(
  parts: Parts,
  { rows, pools: selected }: ImportContent,
): Result<void, DurableImportRefusal> {
  const adviceWording = parts.audience.advice;
  const overrideAdvice = `To keep the pools as they are, pass ${adviceWording.ignoreDefinitions}.`;
  const repairs: PoolRepair[] = [];
  for (const text of rows.flatMap(({ poolDefinitions = [] }) => poolDefinitions)) {
    const parsed = parseDefinition(text);
    if (!parsed.ok)
      return refuseBadFile(
        `"poolDefinitions" is damaged: ${escapeInvisible(parsed.error.message)}`,
      );
    const savedPool = parsed.value;
    const current = findMatchingPool(savedPool, allPools(parts));
    if (current && !selected.some(({ name }) => name === current.name)) continue;
    if (current && !sharesAddresses(current, savedPool))
      return refuse(
        'bad-pool',
        `Pool ${current.name} is ${current.prefix}, but ${savedPool.prefix} in the backup. Nothing was changed. Restore into a new cluster with the pool ${formatDefinition(savedPool)}. ${overrideAdvice}`,
      );
    repairs.push(
      ...(current
        ? repairsOf(current, savedPool, adviceWording)
        : [missingPoolRepair(savedPool, adviceWording)]),
    );
  }
  if (repairs.length === 0) return ok(undefined);
  const message = [
    'The pools differ from those of the backup. Nothing was changed. Make these changes, and repeat the import:',
    ...repairs.map(({ text }) => `  ${text}`),
    overrideAdvice,
  ].join('\n');
  const pools = repairs.map(({ spec }) => spec);
  return { ok: false, error: { code: 'bad-pool', message, pools } };
}

/** The pool that has the addresses of the saved one, perhaps under another name, or else the pool that has its name. */
function findMatchingPool(savedPool: Pool, all: readonly Pool[]): Pool | undefined {
  const overlapping = all.find((pool) => sharesAddresses(pool, savedPool));
  return overlapping ?? all.find(({ name }) => name === savedPool.name);
}

function sharesAddresses(one: Pool, other: Pool): boolean {
  return overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}

function missingPoolRepair(savedPool: Pool, steps: AdviceTexts): PoolRepair {
  const spec = formatDefinition(savedPool);
  return { text: `pool ${savedPool.name} is missing: ${steps.addPool(spec)}`, spec };
}

function repairsOf(current: Pool, savedPool: Pool, steps: AdviceTexts): readonly PoolRepair[] {
  const { name } = current;
  const repairs: PoolRepair[] = [];
  const mustGrow = !covers(prefixOf(current.prefix), prefixOf(savedPool.prefix));
  const prefix = mustGrow ? savedPool.prefix : current.prefix;
  if (mustGrow)
    repairs.push({
      text: `pool ${name} is ${current.prefix} instead of ${prefix}: ${steps.grow(name, prefix)}`,
      spec: `${name}=${prefix}`,
    });
  const differences = [
    ...gatewayDifference(current, savedPool),
    ...exclusionDifferences(current, savedPool),
  ];
  if (differences.length === 0) return repairs;
  const settings = differences.flatMap((each) => each.settings);
  const summary = differences.map(({ text }) => text).join(', and ');
  repairs.push({
    text: `pool ${name} ${summary}: ${steps.changePool(name, prefix, settings)}`,
    spec: [`${name}=${prefix}`, ...settings].join(','),
  });
  return repairs;
}

function* gatewayDifference(current: Pool, savedPool: Pool): Generator<PoolDifference> {
  const [now, before] = [gatewayText(current), gatewayText(savedPool)];
  if (now === before || current.subnet === 'block') return;
  // The default also reserves the last usable address, so prefer it where it means the same gateway.
  const isDefault = !savedPool.gateway && !current.grownFrom && current.prefix === savedPool.prefix;
  // The backup may have a name at the present gateway.
  const former = sharedGateway(current);
  const isFreed = former && ![current, savedPool].some((pool) => hasExclusion(pool, former));
  yield {
    text: `has the gateway ${now} instead of ${before}`,
    settings: [
      `gateway=${isDefault ? 'default' : before}`,
      ...(isFreed ? [`exclude-=${now}`] : []),
    ],
  };
}

function gatewayText(pool: Pool): string {
  const router = gatewayOf(bookPool(pool));
  return pool.gateway ?? (router ? formatAddress(router) : 'none');
}

/** Finds the settings with which the saved pool withheld addresses that the current one does not. */
function* exclusionDifferences(current: Pool, savedPool: Pool): Generator<PoolDifference> {
  for (const key of ['exclude', 'static'] as const) {
    const missingRanges = subtractSpans(savedPool[key] ?? [], current[key] ?? []);
    if (missingRanges.length === 0) continue;
    yield {
      text: `lacks the ${key === 'exclude' ? 'exclusion of' : 'static addresses'} ${missingRanges.join(' ')}`,
      settings: missingRanges.map((item) => `${key}+=${item}`),
    };
  }
  if (
    savedPool.range &&
    subtractSpans(current.range ?? [savedPool.prefix], savedPool.range).length > 0
  )
    yield {
      text: `allocates outside the range ${savedPool.range.join(' ')}`,
      settings: savedPool.range.map((item) => `range=${item}`),
    };
  if (savedPool.disabled && !current.disabled)
    yield { text: 'is not disabled', settings: ['disabled=true'] };
}
