/**
 * Draws the map on a terminal. A pool is divided into equal cells. Each shows the letter of the member that owns most
 * of it, with a sign for its usage below. A pool with a range for each host gets the table of `rangeTable.ts` instead.
 */
import { addressAt, formatAddress, type Prefix, prefixOf, sizeOf } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type {
  BlockUse,
  MapPiece,
  MapReport,
  MapShare,
  NodeReport,
  PoolMap,
} from '../../contract/status.ts';
import { type Badge, badgesOf } from '../../map/badges.ts';
import { ownedText } from '../../map/hostSpace.ts';
import type { KnownDuplicate } from '../../member/wording/duplicates.ts';
import { withPrefixLength } from '../../support/addresses.ts';
import { formatCount, plural, shortId } from '../../support/text.ts';
import { rangeTableText } from './rangeTable.ts';
import { colourByIndex, colourByTone, type Screen, table } from './terminal.ts';

/** The data from which `hedgerow map` draws the pools. */
export interface MapData extends MapReport {
  /** The members' reports. Without them, no usage is shown. */
  readonly nodes?: readonly NodeReport[];
  readonly duplicates?: readonly KnownDuplicate[];
}

const maxRows = 4;
const singleLineMapColumns = 64;
/** A row has a multiple of this many cells, so that it starts at a round address. */
const cellsPerRowMultiple = 16;

/** The legend. `!` and `*` replace a cell's letter, and the other signs appear below it. */
const legendEntries: Readonly<Record<string, string>> = {
  '1-9': 'tenths of its open blocks are in use',
  '#': 'full',
  '-': 'in use, but static, excluded, fenced, outside the ranges or disabled',
  '~': 'in hold-down: a forgotten host owned it',
  x: 'its host is unreachable',
  '!': 'disputed: granted to two hosts',
  '*': 'an address is in use twice',
};

/** Draws the output of `hedgerow map`, without a final newline. */
export function mapText(report: MapData, screen: Screen): string {
  const badges = badgesFor(report);
  const pools = report.pools.map((pool) =>
    pool.ranges
      ? rangeTableText(pool, report.nodes ?? [], alarmLines(pool, report, screen), screen)
      : poolText(pool, report, badges, screen),
  );
  return pools.length === 0 ? 'no such pool' : pools.join('\n\n');
}

/** Draws a pool on one line for live displays, with a letter for each cell's owner and without usage. */
export function singleLineMap(report: MapData, pool: PoolMap, { colour }: Screen): string {
  const badges = badgesFor(report);
  const cells = cellsOf(pool, Math.min(blockCount(pool), singleLineMapColumns));
  return cells.map((cell) => letterOf(cell, badges, colour)).join('');
}

type Badges = ReadonlyMap<MemberId, Badge>;

/** Assigns letters over all known members, so that the map of one pool has the same letters as the full map. */
function badgesFor({ pools, nodes = [] }: MapData): Badges {
  const known = [...nodes, ...pools.flatMap(({ shares }) => shares)];
  const names = new Map(known.map(({ member, name }) => [member, name]));
  return badgesOf(names.keys(), names);
}

function blockCount(pool: PoolMap): number {
  const bits = pool.blockLength - prefixOf(pool.prefix).length;
  return 2 ** Math.min(Math.max(bits, 0), 30);
}

function poolText(pool: PoolMap, report: MapData, badges: Badges, screen: Screen): string {
  const prefix = prefixOf(pool.prefix);
  const { width = 80, colour } = screen;
  const sampleAddress = addressAt(prefix, (sizeOf(prefix) * 3n) / 4n);
  const availableWidth =
    width - (sampleAddress === undefined ? 0 : formatAddress(sampleAddress).length) - 4;
  const columns = Math.max(
    cellsPerRowMultiple,
    Math.floor(availableWidth / cellsPerRowMultiple) * cellsPerRowMultiple,
  );
  const maxCells = 2 ** Math.floor(Math.log2(columns * maxRows));
  const duplicates = report.duplicates?.filter((each) => each.pool === pool.name) ?? [];
  const cells = cellsOf(pool, Math.min(blockCount(pool), maxCells), report.nodes, duplicates);
  const states = new Map(report.nodes?.map(({ member, state }) => [member, state]));
  const usageSigns = cells.map((cell) => usageSign(cell, states));
  const rows: string[][] = [];
  for (let at = 0; at < cells.length; at += columns) {
    const first = addressAt(prefix, (sizeOf(prefix) / BigInt(cells.length)) * BigInt(at));
    const row = cells.slice(at, at + columns).map((cell) => letterOf(cell, badges, colour));
    rows.push([first === undefined ? '' : formatAddress(first), row.join('')]);
    const usageSignRow = usageSigns.slice(at, at + columns).join('');
    if (usageSignRow.trim() !== '') rows.push(['', usageSignRow]);
  }
  const cellSizeText = `one cell is a /${prefix.length + Math.log2(cells.length)}`;
  const title = `${pool.name}  ${pool.prefix}  ${plural(pool.pieces.length, 'prefix')}, ${cellSizeText}`;
  const sortedShares = [...pool.shares].sort(
    (a, b) => legendSortKey(a, badges) - legendSortKey(b, badges),
  );
  const shareRows = sortedShares.map((share) => shareRow(share, pool, report, badges, colour));
  return [
    title,
    ...alarmLines(pool, report, screen),
    table(rows),
    ...legendLines(usageSigns, cells),
    table(shareRows),
    ...rangeNote(pool),
    ...hostTable(pool, sortedShares),
  ].join('\n');
}

function alarmLines(
  pool: PoolMap,
  { duplicates = [] }: MapData,
  { colour }: Screen,
): readonly string[] {
  return duplicates
    .filter((each) => each.pool === pool.name)
    .map(({ message }) => `  ${colourByTone('ALARM', 'bad', colour)}  ${message}`);
}

/** Each owner with the space that it owns. */
function hostTable({ pieces }: PoolMap, owners: readonly MapShare[]): readonly string[] {
  const piecesByOwner = Map.groupBy(pieces, ({ owner }) => owner);
  const rows = owners.map(({ member, name }) => [
    name || shortId(member),
    ownedText(piecesByOwner.get(member) ?? []),
  ]);
  return rows.length === 0 ? [] : ['', table([['HOST', 'OWNS'], ...rows])];
}

function rangeNote({ range }: PoolMap): readonly string[] {
  if (range === undefined) return [];
  return [
    `  The shares count the whole prefix. Only ${range.join(', ')} is allocated automatically.`,
  ];
}

/** The sort key of the legend: upper-case letters, then lower-case letters, then digits. */
function legendSortKey({ member }: MapShare, badges: Badges): number {
  const letter = badges.get(member)?.letter ?? '';
  return letter.charCodeAt(0) + (/\d/.test(letter) ? 256 : 0);
}

function letterOf(
  { owner, disputed, hasDuplicate }: Cell,
  badges: Badges,
  colour: boolean,
): string {
  if (hasDuplicate) return colourByTone('*', 'bad', colour);
  if (disputed) return colourByTone('!', 'bad', colour);
  const badge = owner === undefined ? undefined : badges.get(owner);
  return colourByIndex(badge?.letter ?? '.', badge?.colour, colour);
}

/** The sign for a cell's usage. A space if it is unused, or its usage is unknown. */
function usageSign(
  { owner, used, usable, isWithheld, isInHoldDown }: Cell,
  states: ReadonlyMap<MemberId, NodeReport['state']>,
): string {
  const state = owner === undefined ? undefined : states.get(owner);
  if (state === 'silent' || state === 'gone') return 'x';
  if (used === 0 && isWithheld) return '-';
  if (used === 0) return isInHoldDown ? '~' : ' ';
  if (used >= usable) return '#';
  return `${Math.max(1, Math.floor((10 * used) / usable))}`;
}

/** The legend of the signs that occur in this map. */
function legendLines(usageSigns: readonly string[], cells: readonly Cell[]): readonly string[] {
  const presentSigns = new Set(usageSigns.map((use) => (/\d/.test(use) ? '1-9' : use)));
  if (cells.some(({ disputed }) => disputed)) presentSigns.add('!');
  if (cells.some(({ hasDuplicate }) => hasDuplicate)) presentSigns.add('*');
  const entries = Object.entries(legendEntries).filter(([sign]) => presentSigns.has(sign));
  return entries.length === 0 ? [] : [table(entries)];
}

function shareRow(
  { member, name, share, addresses }: MapShare,
  pool: PoolMap,
  { member: self, nodes = [] }: MapData,
  badges: Badges,
  colour: boolean,
): readonly string[] {
  const badge = badges.get(member);
  const node = nodes.find((each) => each.member === member);
  const used = node?.told?.pools.find((each) => each.pool === pool.name)?.used;
  const states = {
    here: '',
    connected: '',
    silent: 'unreachable',
    gone: 'left or forgotten',
    apart: '',
  };
  return [
    colourByIndex(badge?.letter ?? '.', badge?.colour, colour),
    `${name || '?'}${member === self ? ' (this host)' : ''}`,
    `${(share * 100).toFixed(1)} %`,
    formatCount(addresses),
    used === undefined
      ? colourByTone(states[node?.state ?? 'here'], 'doubtful', colour)
      : `${used} in use`,
    shortId(member),
  ];
}

/** One character of a pool's map, which stands for an equal share of the pool, with its owner and usage. */
interface Cell {
  /** The member that owns most of the cell. Undefined if it is excluded, or its owner is unknown. */
  readonly owner: MemberId | undefined;
  readonly disputed: boolean;
  readonly hasDuplicate: boolean;
  /** The allocated addresses in the cell's open blocks. `usable` is the capacity of those blocks. */
  readonly used: number;
  readonly usable: number;
  /**
   * True if containers have addresses in the cell that are not allocated automatically. The blocks of such addresses
   * count in neither `used` nor `usable`.
   */
  readonly isWithheld: boolean;
  /** Part of the cell is in hold-down. */
  readonly isInHoldDown: boolean;
}

/** A piece or block with its range of addresses. `end` is exclusive. */
interface WithAddressRange<T> {
  readonly start: bigint;
  readonly end: bigint;
  readonly item: T;
}

/** Divides the pool into `count` cells, which must be a power of two. `nodes` supplies the usage. */
function cellsOf(
  pool: PoolMap,
  count: number,
  nodes: readonly NodeReport[] = [],
  duplicates: readonly KnownDuplicate[] = [],
): readonly Cell[] {
  const prefix = prefixOf(pool.prefix);
  const size = sizeOf(prefix) / BigInt(count);
  const poolUsages = nodes
    .flatMap((node) => node.told?.pools ?? [])
    .filter((p) => p.pool === pool.name);
  const blocks = sortedByRange(poolUsages.flatMap((each) => each.blocks));
  const pieces = sortedByRange(pool.pieces);
  const piecesInRange = createRangeScanner(pieces);
  const blocksInRange = createRangeScanner(blocks);
  const duplicated = duplicates.map(({ address }) => prefixOf(withPrefixLength(address)).value);
  return Array.from({ length: count }, (_, index) => {
    const start = prefix.value + size * BigInt(index);
    const end = start + size;
    return {
      ...ownerOf(piecesInRange(start, end), start, end),
      ...cellUsage(blocksInRange(start, end)),
      hasDuplicate: duplicated.some((value) => start <= value && value < end),
    };
  });
}

function sortedByRange<T extends { readonly prefix: string }>(
  all: readonly T[],
): readonly WithAddressRange<T>[] {
  return all
    .map((item) => {
      const prefix: Prefix = prefixOf(item.prefix);
      return { start: prefix.value, end: prefix.value + sizeOf(prefix), item };
    })
    .sort((a, b) => (a.start < b.start ? -1 : 1));
}

/** Returns a function that lists the items overlapping a range. Call it in ascending order: it makes a single pass. */
function createRangeScanner<T>(
  all: readonly WithAddressRange<T>[],
): (start: bigint, end: bigint) => readonly WithAddressRange<T>[] {
  let from = 0;
  return (start, end) => {
    while ((all[from]?.end ?? start + 1n) <= start) from += 1;
    let to = from;
    while ((all[to]?.start ?? end) < end) to += 1;
    return all.slice(from, to);
  };
}

function ownerOf(
  pieces: readonly WithAddressRange<MapPiece>[],
  from: bigint,
  to: bigint,
): Pick<Cell, 'owner' | 'disputed'> {
  const sizeByOwner = new Map<MemberId, bigint>();
  for (const { start, end, item } of pieces) {
    const overlapSize = (end < to ? end : to) - (start > from ? start : from);
    sizeByOwner.set(item.owner, (sizeByOwner.get(item.owner) ?? 0n) + overlapSize);
  }
  const [largest] = [...sizeByOwner].sort(([, a], [, b]) => (a > b ? -1 : a < b ? 1 : 0));
  return { owner: largest?.[0], disputed: pieces.some(({ item }) => item.disputed) };
}

function cellUsage(
  blocks: readonly WithAddressRange<BlockUse>[],
): Omit<Cell, 'owner' | 'disputed' | 'hasDuplicate'> {
  const committed = blocks.filter(({ item }) => item.use === 'committed');
  const allocatableBlocks = committed.filter(({ item }) => item.used <= item.usable);
  return {
    isWithheld: allocatableBlocks.length < committed.length,
    used: allocatableBlocks.reduce((sum, { item }) => sum + item.used, 0),
    usable: allocatableBlocks.reduce((sum, { item }) => sum + item.usable, 0),
    isInHoldDown: blocks.some(({ item }) => item.use === 'resting'),
  };
}
