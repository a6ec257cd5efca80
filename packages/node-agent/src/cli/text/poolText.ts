/** Pools, for people. */
import { type PoolProperty, poolProperties } from '@hedgerow/core/internal/pool';
import type { PoolPlan, PoolReport } from '../../contract/pools.ts';
import { plural, shortId } from '../../support/text.ts';
import { containerText } from './addressText.ts';
import type { ListedPool } from './poolDrain.ts';
import { table } from './terminal.ts';

/** Text of `pool ls`. */
export function poolsText(pools: readonly ListedPool[]): string {
  const lines = table(
    pools.map((pool) => [
      pool.name,
      pool.prefix,
      `block=${pool.blockLength}`,
      `subnet=${pool.subnet}`,
      ...settingsOf(pool, ({ listed }) => listed === 'column'),
    ]),
  ).split('\n');
  return pools
    .flatMap((pool, at) => [
      lines[at] ?? '',
      ...settingsOf(pool, ({ listed }) => listed === 'lines').map((text) => `    ${text}`),
      ...seldomLine(pool),
      ...(pool.grownFrom === undefined ? [] : [`    grown from ${pool.grownFrom.join(', ')}`]),
      ...remainderLines(pool).map((line) => `    ${line}`),
      ...keptLines(pool).map((line) => `    ${line}`),
    ])
    .join('\n');
}

/** What `pool set` says in the end. */
export function changedPoolText({ before, after, warnings }: PoolPlan): string {
  const changes = poolProperties.flatMap((property) => {
    const [was, is] = [before, after].map(
      (pool) =>
        valuesOf(pool, property).join(' ') || (property.field === 'range' ? 'default' : 'nothing'),
    );
    return was === is ? [] : [`  ${property.key}=${is}, was ${was}`];
  });
  return [`Changed pool ${after.name}:`, ...changes, ...keptLines(after), ...warnings].join('\n');
}

/** The value as it is typed on a command line; a list yields one string per item. */
function valuesOf(pool: PoolReport, { field, format, listed }: PoolProperty): readonly string[] {
  const values: Partial<Record<PoolProperty['field'], unknown>> = pool;
  if (field === 'quota' && pool.isQuotaWaived === true) return ['default'];
  if (values[field] !== undefined) return format(values[field]);
  if (field === 'disabled') return ['false'];
  return listed === 'lines' ? [] : ['default'];
}

function settingsOf(
  pool: PoolReport,
  isWanted: (property: PoolProperty) => boolean,
): readonly string[] {
  return poolProperties
    .filter(isWanted)
    .flatMap((property) => valuesOf(pool, property).map((text) => `${property.key}=${text}`));
}

/** One line with the groups of properties in which at least one differs from its default. */
function seldomLine(pool: PoolReport): readonly string[] {
  const values: Partial<Record<PoolProperty['field'], unknown>> = pool;
  const groups = poolProperties.flatMap(({ field, unset, listed }) =>
    typeof listed === 'object' && (values[field] ?? unset) !== unset ? [listed.group] : [],
  );
  const shown = settingsOf(
    pool,
    ({ listed }) => typeof listed === 'object' && groups.includes(listed.group),
  );
  return shown.length === 0 ? [] : [`    ${shown.join('  ')}`];
}

function remainderLines({ remaining }: ListedPool): readonly string[] {
  if (remaining === undefined) return [];
  const { used, nodes, uncounted } = remaining;
  const nameOf = ({ member, name }: (typeof uncounted)[number]): string => name || shortId(member);
  const where = nodes.map((node) => `${node.used} on ${nameOf(node)}`).join(', ');
  const left = `${plural(used, 'address')} still in use${where && `: ${where}`}`;
  if (uncounted.length === 0) return [left];
  return [
    left,
    `not counted, because this node has no reply from them: ${uncounted.map(nameOf).join(', ')}`,
  ];
}

function keptLines({ kept }: PoolReport): readonly string[] {
  if (kept.length === 0) return [];
  return [
    'The pool no longer allows these addresses. Containers on this node keep them until they end:',
    ...kept.map((each) => `  ${each.address}  ${containerText(each)}`),
  ];
}
