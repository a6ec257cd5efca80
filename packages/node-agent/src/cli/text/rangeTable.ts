/**
 * What `hedgerow map` shows of a pool with a range for each host. Any host can get a spare block, whichever member owns
 * it for now, so all spare space counts as free.
 */
import { prefixOf, subtract } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { countBlocks } from '@hedgerow/core/internal/ranges';
import type { BlockUse, NodeReport, PoolMap } from '../../contract/status.ts';
import {
  fullnessText,
  type HostRanges,
  moreRangesText,
  noRangeText,
  ownedText,
  rangesByHost,
  withoutTunnel,
} from '../../map/hostSpace.ts';
import { formatCount, nameOrId, shortId } from '../../support/text.ts';
import { colourByTone, type Screen, table } from './terminal.ts';

/** A member in the table. Without a report, `state` is unknown. */
type Host = Pick<NodeReport, 'member' | 'name'> & Partial<NodeReport>;

const collator = new Intl.Collator('en', { numeric: true });

/** The pool's title, its alarms and its table, without a final newline. */
export function rangeTableText(
  pool: PoolMap,
  nodes: readonly NodeReport[],
  alarmLines: readonly string[],
  { colour }: Screen,
): string {
  const blocks = nodes.flatMap((node) => blocksOf(node, pool));
  const ranges = rangesByHost(pool);
  const hosts = hostsOf(pool, nodes);
  const hostsByName = Map.groupBy(hosts, ({ name }) => name);
  const rows = hosts.flatMap((host) => {
    // A reinstalled host has the name of the member that it replaces.
    const isAmbiguous = host.name !== '' && hostsByName.get(host.name)?.length !== 1;
    const name = isAmbiguous ? `${host.name} (${shortId(host.member)})` : nameOrId(host);
    return hostRows(host, ranges.get(host.member), pool, colour).map((row) => [name, ...row]);
  });
  return [
    titleOf(pool, blocks),
    ...alarmLines,
    table([['HOST', 'RANGE', 'IN USE'], ...rows]),
    ...unusableSpaceLines(pool, blocks, colour),
  ].join('\n');
}

function blocksOf({ told }: Host, { name }: PoolMap): readonly BlockUse[] {
  return told?.pools.find(({ pool }) => pool === name)?.blocks ?? [];
}

function titleOf(pool: PoolMap, blocks: readonly BlockUse[]): string {
  const { name, prefix, blockLength, ranges = [], unassigned = [] } = pool;
  const taken = blocks
    .filter(({ use }) => use !== 'reserve')
    .map((block) => prefixOf(block.prefix));
  const free = unassigned.flatMap((each) => subtract(prefixOf(each), taken));
  const freeText = formatCount(countBlocks(free, blockLength));
  return `${name}  ${prefix}  ranges of /${blockLength}: ${ranges.length} taken, ${freeText} free`;
}

/** All members by name. A former member is listed only while it owns a part of the pool. */
function hostsOf({ shares }: PoolMap, nodes: readonly NodeReport[]): readonly Host[] {
  const hosts = new Map<MemberId, Host>(
    shares.map(({ member, name }) => [member, { member, name }]),
  );
  for (const node of nodes) {
    if (node.state !== 'gone' || hosts.has(node.member)) hosts.set(node.member, node);
  }
  return [...hosts.values()].sort((a, b) => collator.compare(nameOrId(a), nameOrId(b)));
}

/** One row for each range of a host, without the host's name. */
function hostRows(
  host: Host,
  own: HostRanges | undefined,
  pool: PoolMap,
  colour: boolean,
): readonly (readonly string[])[] {
  const absence = absenceText(host, colour);
  if (own === undefined) return [[noRangeText, absence ?? '']];
  const blocks = new Map(blocksOf(host, pool).map((block) => [block.prefix, block]));
  const rows = own.ranges.map((range) => {
    const block = blocks.get(range);
    if (block?.use !== 'committed') return [range, absence ?? 'unknown'];
    return [range, fullnessText(withoutTunnel(block, host.tunnelAddresses ?? []))];
  });
  return own.isIncomplete ? [...rows, ['...', moreRangesText]] : rows;
}

function absenceText({ state }: Host, colour: boolean): string | undefined {
  if (state === 'silent') return colourByTone('unreachable', 'doubtful', colour);
  return state === 'gone' ? colourByTone('left or forgotten', 'doubtful', colour) : undefined;
}

function unusableSpaceLines(
  { pieces }: PoolMap,
  blocks: readonly BlockUse[],
  colour: boolean,
): readonly string[] {
  const inHoldDown = blocks.filter(({ use }) => use === 'resting');
  const disputed = pieces.filter((piece) => piece.disputed);
  const lines: string[] = [];
  if (inHoldDown.length > 0)
    lines.push(`  in hold-down, from a forgotten host: ${ownedText(inHoldDown)}`);
  if (disputed.length > 0)
    lines.push(
      `  ${colourByTone('disputed', 'bad', colour)}, granted to two hosts: ${ownedText(disputed)}`,
    );
  return lines;
}
