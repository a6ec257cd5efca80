/**
 * Compares the pools of a backup with those of the cluster. A server or router uses its address without a name, so only the pool's
 * settings keep that address from being allocated. A pool may be wider than in the backup, and may withhold more.
 */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { covers, formatAddress, overlaps, prefixOf } from '@hedgerow/core/address';
import { bookPool, gatewayOf } from '@hedgerow/core/book';
import { formatSpan, parseSpan, withoutSpans } from '@hedgerow/core/internal/pool';
import type { Pool } from '@hedgerow/core/pool';
import type { DurableImportRefusal } from '../../contract/durableFiles.ts';
import { formatDefinition, parseDefinition } from '../../support/durableFile/poolDefinitions.ts';
import { badFile } from '../../support/durableFile/rows.ts';
import { escapeInvisible } from '../../support/text.ts';
import { stepsFor } from '../runtime/audience.ts';
import type { Parts } from '../runtime/parts.ts';
import { allPools } from '../runtime/poolKinds.ts';
import type { Content } from './importRecovery.ts';

type Steps = ReturnType<typeof stepsFor>;

/** A change that a pool needs, as a line of the message and as the argument of `setPool`. */
interface Repair {
  readonly text: string;
  readonly spec: string;
}

/** How a pool differs from the backup, and the settings that end the difference. */
interface Difference {
  readonly text: string;
  readonly settings: readonly string[];
}

/** Refuses a file whose pool definitions the cluster does not meet. Codes: `bad-pool`, `bad-file`. */
export function checkDefinitions(
  parts: Parts,
  { rows, pools: selected }: Content,
): Result<void, DurableImportRefusal> {
  const steps = stepsFor(parts.options);
  const override = `To keep the pools as they are, pass ${steps.ignoreDefinitions}.`;
  const repairs: Repair[] = [];
  for (const text of rows.flatMap(({ poolDefinitions = [] }) => poolDefinitions)) {
    const parsed = parseDefinition(text);
    if (!parsed.ok)
      return badFile(`"poolDefinitions" is damaged: ${escapeInvisible(parsed.error.message)}`);
    const saved = parsed.value;
    const current = counterpartOf(saved, allPools(parts));
    if (current && !selected.some(({ name }) => name === current.name)) continue;
    if (current && !sharesAddresses(current, saved))
      return refuse(
        'bad-pool',
        `Pool ${current.name} is ${current.prefix}, but ${saved.prefix} in the backup. Nothing was changed. Restore into a new cluster with the pool ${formatDefinition(saved)}. ${override}`,
      );
    repairs.push(...(current ? repairsOf(current, saved, steps) : [additionOf(saved, steps)]));
  }
  if (repairs.length === 0) return ok(undefined);
  const message = [
    'The pools differ from those of the backup. Nothing was changed. Make these changes, and repeat the import:',
    ...repairs.map(({ text }) => `  ${text}`),
    override,
  ].join('\n');
  const pools = repairs.map(({ spec }) => spec);
  return { ok: false, error: { code: 'bad-pool', message, pools } };
}

/** The pool that has the addresses of the saved one, perhaps under another name, or else the pool that has its name. */
function counterpartOf(saved: Pool, all: readonly Pool[]): Pool | undefined {
  const overlapping = all.find((pool) => sharesAddresses(pool, saved));
  return overlapping ?? all.find(({ name }) => name === saved.name);
}

function sharesAddresses(one: Pool, other: Pool): boolean {
  return overlaps(prefixOf(one.prefix), prefixOf(other.prefix));
}

function additionOf(saved: Pool, steps: Steps): Repair {
  const spec = formatDefinition(saved);
  return { text: `pool ${saved.name} is missing: ${steps.addPool(spec)}`, spec };
}

function repairsOf(current: Pool, saved: Pool, steps: Steps): readonly Repair[] {
  const { name } = current;
  const repairs: Repair[] = [];
  const mustGrow = !covers(prefixOf(current.prefix), prefixOf(saved.prefix));
  const prefix = mustGrow ? saved.prefix : current.prefix;
  if (mustGrow)
    repairs.push({
      text: `pool ${name} is ${current.prefix} instead of ${prefix}: ${steps.grow(name, prefix)}`,
      spec: `${name}=${prefix}`,
    });
  const differences = [...gatewayDifference(current, saved), ...openedAddresses(current, saved)];
  if (differences.length === 0) return repairs;
  const settings = differences.flatMap((each) => each.settings);
  const found = differences.map(({ text }) => text).join(', and ');
  repairs.push({
    text: `pool ${name} ${found}: ${steps.changePool(name, prefix, settings)}`,
    spec: [`${name}=${prefix}`, ...settings].join(','),
  });
  return repairs;
}

function* gatewayDifference(current: Pool, saved: Pool): Generator<Difference> {
  const [now, before] = [gatewayText(current), gatewayText(saved)];
  if (now === before || current.subnet === 'block') return;
  // The default also reserves the last usable address, so prefer it where it means the same gateway.
  const isDefault = !saved.gateway && !current.grownFrom && current.prefix === saved.prefix;
  yield {
    text: `has the gateway ${now} instead of ${before}`,
    settings: [`gateway=${isDefault ? 'default' : before}`],
  };
}

function gatewayText(pool: Pool): string {
  const router = gatewayOf(bookPool(pool));
  return pool.gateway ?? (router ? formatAddress(router) : 'none');
}

/** Finds the settings with which the saved pool withheld addresses that the current one does not. */
function* openedAddresses(current: Pool, saved: Pool): Generator<Difference> {
  for (const key of ['exclude', 'static'] as const) {
    const lacking = without(saved[key] ?? [], current[key] ?? []);
    if (lacking.length === 0) continue;
    yield {
      text: `lacks the ${key === 'exclude' ? 'exclusion of' : 'static addresses'} ${lacking.join(' ')}`,
      settings: lacking.map((item) => `${key}+=${item}`),
    };
  }
  if (saved.range && without(current.range ?? [saved.prefix], saved.range).length > 0)
    yield {
      text: `allocates outside the range ${saved.range.join(' ')}`,
      settings: saved.range.map((item) => `range=${item}`),
    };
  if (saved.disabled && !current.disabled)
    yield { text: 'is not disabled', settings: ['disabled=true'] };
}

function without(items: readonly string[], removed: readonly string[]): readonly string[] {
  const spansOf = (list: readonly string[]) => list.map((item) => must(parseSpan(item)));
  return withoutSpans(spansOf(items), spansOf(removed)).map(formatSpan);
}
