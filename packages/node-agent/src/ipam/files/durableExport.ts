/** Writes durable allocations as a file that an import restores. */
import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Address, compareAddress, parseAddress } from '@hedgerow/core/address';
import { decodeGenesis } from '@hedgerow/core/internal/membership';
import { chainPools } from '@hedgerow/core/internal/pool';
import type { DurableMethods } from '../../contract/durable.ts';
import type { DurableExportOptions } from '../../contract/durableFiles.ts';
import type { Parts } from '../../member/runtime/parts.ts';
import { allPools } from '../../member/runtime/poolKinds.ts';
import { checkStrictOptions, type OptionSchemas, optional } from '../../support/options.ts';
import { eachInTurns, sortInTurns } from '../../support/turns.ts';
import { findPools } from '../names/durableRouting.ts';
import { ipamOf, sharedNamesOf } from '../state.ts';
import { formatFile } from './formats/durableFile.ts';
import { fallbackMark, formatDefinition } from './formats/poolDefinitions.ts';
import type { Row } from './formats/rows.ts';

/** The options of an export. */
export const exportOptionSchemas: OptionSchemas<DurableExportOptions> = {
  pools: optional.strings,
  signal: optional.signal,
  format: optional.string,
  allowStale: optional.boolean,
  discarded: optional.boolean,
};

/** See `Agent.exportDurable`. */
export async function exportFile(
  parts: Parts,
  agent: DurableMethods,
  options: DurableExportOptions,
): Promise<Result<string>> {
  const optionsCheck = checkStrictOptions(options, exportOptionSchemas);
  if (!optionsCheck.ok) return optionsCheck;
  const { format = 'json' } = options;
  if (format !== 'json' && format !== 'csv')
    return refuse('bad-option', `There is no format "${format}". Use json or csv.`);
  const rowsResult = options.discarded
    ? discardedRows(parts, options)
    : await currentRows(agent, options);
  if (!rowsResult.ok) return rowsResult;
  const rows: (Row & { readonly parsed: Address })[] = [];
  await eachInTurns(rowsResult.value, (row) =>
    rows.push({ ...row, parsed: must(parseAddress(row.address)) }),
  );
  const sorted = await sortInTurns(rows, (one, other) => compareAddress(one.parsed, other.parsed));
  const text = await formatFile(withPoolDefinitions(parts, sorted, options), format);
  if (text !== undefined) return ok(text);
  return refuse('limit', 'The file would be too large to import. Export one pool at a time.');
}

/** Adds the definitions of the exported pools to the first row. It omits ordinary pools that have no row. */
function withPoolDefinitions(
  parts: Parts,
  rows: readonly Row[],
  { pools, discarded }: DurableExportOptions,
): readonly Row[] {
  const [first] = rows;
  if (first === undefined || discarded) return rows;
  const exported = allPools(parts)
    .filter(({ name }) => pools?.includes(name) ?? true)
    .filter(({ name, durable }) => durable || rows.some(({ pool }) => pool === name));
  const fallbacks = ipamOf(parts).hasFallbackPools
    ? chainPools(
        exported.filter(({ durable }) => durable),
        must(decodeGenesis(parts.state.store.identity.genesis)).pools,
      ).flatMap((chain) => chain.slice(1))
    : [];
  const poolDefinitions = exported.map(
    (pool) => formatDefinition(pool) + (fallbacks.includes(pool) ? fallbackMark : ''),
  );
  return rows.with(0, { ...first, poolDefinitions });
}

function discardedRows(parts: Parts, { pools }: DurableExportOptions): Result<readonly Row[]> {
  const discarded = [...sharedNamesOf(parts).discarded, ...(ipamOf(parts).archived?.names ?? [])];
  if (pools === undefined) return ok(discarded);
  const poolCheck = findPools(parts, pools);
  return poolCheck.ok ? ok(discarded.filter(({ pool }) => pools.includes(pool))) : poolCheck;
}

async function currentRows(
  agent: DurableMethods,
  { pools, signal, allowStale }: DurableExportOptions,
): Promise<Result<readonly Row[]>> {
  const found = await agent.findDurable({ pools, signal, allowStale });
  if (!found.ok) return found;
  const rows: Row[] = [];
  await eachInTurns(found.value.allocations, ({ name = '', address, pool, value }) =>
    rows.push({ name, address, pool, value: JSON.stringify(value) }),
  );
  return ok(rows);
}
