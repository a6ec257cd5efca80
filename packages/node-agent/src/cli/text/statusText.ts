/**
 * The text of `hedgerow status`: problems first, then this node's space and the other members. The protocol's terms,
 * such as blocks and guardians, appear only with `--verbose`.
 */

import { outsideZoneText } from '@hedgerow/core/internal/claims';
import type { CheckpointReport } from '../../contract/checkpoints.ts';
import type {
  HoldingStatus,
  NodeReport,
  OfflineStatus,
  PinStatus,
  PoolStatus,
  Status,
  TunnelStatus,
} from '../../contract/status.ts';
import { countInside, noRangeText, withoutTunnel } from '../../map/hostSpace.ts';
import {
  isRemoved,
  poolsWithoutAddress,
  servesContainers,
} from '../../member/wording/conditions.ts';
import { pinsText } from '../../member/wording/pins.ts';
import { migrationText } from '../../migration/commands/migrationText.ts';
import {
  addressCountText,
  formatCount,
  formatList,
  nameOrId,
  plural,
  roundedDurationText,
  shortId,
} from '../../support/text.ts';
import { drainsText } from './drainsText.ts';
import { awaitsConfirmDisk, healthText } from './healthText.ts';
import { nodesText } from './nodesText.ts';
import { scatteredFreeSpaceText, strandedAddressesText } from './scattered.ts';
import { colourByTone, type Screen, type Tone, table } from './terminal.ts';

/**
 * The most open blocks, reserve prefixes and prefixes in hold-down to list separately. More are summarized in one row.
 */
const maxRows = { committed: 8, reserve: 4, resting: 4 } as const;

const toneByState: Readonly<Record<Status['state'], Tone>> = {
  ready: 'good',
  isolated: 'doubtful',
  joining: 'doubtful',
  leaving: 'doubtful',
  quarantined: 'bad',
  stopped: 'quiet',
};

type StatusWithNodes = Status & { readonly nodes?: readonly NodeReport[] };

/** Formats a status, without a final newline. `nodes` has the reports of all members, if the agent provides them. */
export function statusText(
  status: StatusWithNodes,
  screen: Screen,
  isVerbose: boolean = false,
): string {
  const { colour } = screen;
  const { draining = [], deleted = [] } = status.drains ?? {};
  const isDraining = [...draining, ...deleted].some(({ member }) => member === status.member);
  return [
    `${status.name}  ${colourByTone(status.state, stateTone(status), colour)}${isDraining ? ', draining' : ''}`,
    ...containersText(status),
    ...healthText(status, colour, isVerbose),
    ownNodeText(status),
    // A removed host owns nothing, so its pools would count no address although its containers still use some.
    ...(isRemoved(status) ? [] : status.pools).map((pool) => poolText(pool, status, isVerbose)),
    ...sharedNamesText(status),
    ...offlineBlocksText(status, isVerbose),
    ...pinsText(status.pins ?? []),
    ...(status.migrations ?? []).map(migrationText),
    ...drainsText(status.drains, status.member),
    ...checkpointText(status.checkpoint),
    ...(isVerbose ? [guardianText(status, colour)] : []),
    nodesText(status, status.nodes, screen),
  ].join('\n\n');
}

function stateTone({ state, alarms, waiting }: Status): Tone {
  if (state !== 'ready') return toneByState[state];
  if (alarms.length > 0) return 'bad';
  return waiting.some(({ code }) => code === 'quorum') ? 'doubtful' : toneByState.ready;
}

/** Says whether containers can start, for the states whose names leave that open. */
function containersText(status: Status): readonly string[] {
  const { state, hasOpenBlock, areBlocksExpired, waiting } = status;
  if (!servesContainers(status)) return [];
  if (state === 'ready')
    return fullPoolsText(
      waiting.filter(({ cause }) => cause !== 'requesting'),
      status,
    );
  if (hasOpenBlock === undefined || (state !== 'isolated' && state !== 'joining')) return [];
  if (!hasOpenBlock || areBlocksExpired)
    return [
      'Containers cannot start: this host has no usable address. Running containers keep their addresses.',
    ];
  const full = fullPoolsText(waiting, status);
  return full.length > 0
    ? full
    : ['Containers can start while this host has usable addresses left.'];
}

function fullPoolsText(waiting: Status['waiting'], status: Status): readonly string[] {
  const full = poolsWithoutAddress(waiting, status);
  if (full.length === 0) return [];
  return [
    `Containers cannot start in pool ${formatList(full)}: this host has no free address there.`,
  ];
}

function ownNodeText({
  member,
  cluster,
  network,
  zone,
  ephemeral,
  version,
  upMs,
  listen,
  tunnel,
}: Status): string {
  const rows = [
    // The start of the cluster id distinguishes clusters with the same name.
    ['cluster', `${cluster}  ${network.slice(0, 23)}`],
    ['host', `${shortId(member)}${ephemeral ? ', ephemeral' : ''}`],
    ['zone', zone],
    ['listens', listen.join(', ')],
    ['tunnel', tunnel ? tunnelText(tunnel) : ''],
    ['agent', `version ${version}, up ${roundedDurationText(upMs)}`],
  ];
  return table(rows.filter(([, value]) => value !== ''));
}

function tunnelText({ port, encrypted, vpn = [], endpoints = [] }: TunnelStatus): string {
  if (encrypted) return `UDP port ${port}, encrypted with WireGuard`;
  const [first] = vpn;
  if (first && endpoints.every(({ inVpn }) => inVpn))
    return `UDP port ${port}, inside the VPN on ${first.device}`;
  return `UDP port ${port}, not encrypted`;
}

/** Describes the `durable=only` pools, and the members that store their names. */
function sharedNamesText(status: Status): readonly string[] {
  if (status.sharedNames === undefined) return [];
  const { state, leader, voters, pools } = status.sharedNames;
  const caveat = state === 'serving' ? '' : ' (may be stale)';
  const lines = pools.map(
    ({ name, prefix, names }) =>
      `pool ${name}  ${prefix}  ${plural(names, 'durable address')} in the cluster${caveat}`,
  );
  const members = [status, ...status.peers];
  const voterNames = voters.map((member) => {
    const name = nameOrId(members.find((each) => each.member === member) ?? { name: '', member });
    return member === leader ? `${name} (leader)` : name;
  });
  return [[...lines, `  voters: ${voterNames.join(', ') || 'none yet'}`].join('\n')];
}

function poolText(pool: PoolStatus, status: StatusWithNodes, isVerbose: boolean): string {
  const tunnelAddresses = status.tunnel?.addresses ?? [];
  const holdings = pool.holdings.map((holding) => withoutTunnel(holding, tunnelAddresses));
  const committed = holdings.filter((holding) => holding.use === 'committed');
  const used = committed.reduce((sum, holding) => sum + holding.used, 0);
  const blocks = `${plural(committed.length, 'block')} of /${pool.blockLength}`;
  const tunnelCount = countInside(pool.prefix, tunnelAddresses);
  const tunnel = tunnelCount > 0 ? `, ${tunnelCount} for the tunnel` : '';
  const durable = pool.durableAddresses ? ` (${pool.durableAddresses} durable)` : '';
  const usageText = `${used} in use${durable}${tunnel}${freeText(pool, isVerbose)}`;
  const rows = isVerbose ? holdingRows(holdings) : briefHoldingRows(holdings, pool.ranges);
  const title = `pool ${pool.name}  ${pool.prefix}  ${isVerbose ? blocks : 'on this host'}: ${usageText}`;
  const lines = [title, ...(rows.length === 0 ? [] : [table(rows)])];
  return [
    ...lines,
    ...poolNotes(pool, status, isVerbose).filter((note) => note !== undefined),
  ].join('\n');
}

function freeText({ free, ranges, disabled, outsideZone }: PoolStatus, isVerbose: boolean): string {
  if (disabled || outsideZone) return '';
  const text = `, ${formatCount(free.committed)} free`;
  if (isVerbose) return `${text}, ${formatCount(free.reserve)} in reserve`;
  // In a pool of ranges, the spare space serves the next hosts, and not this host's containers.
  return ranges ? text : `${text}, ${formatCount(free.reserve)} spare`;
}

function poolNotes(
  pool: PoolStatus,
  { nodes, pins = [] }: StatusWithNodes,
  isVerbose: boolean,
): readonly (string | undefined)[] {
  const { name, disabled, outsideZone, holdings, holdDownLeftMs } = pool;
  if (disabled === true)
    return [
      `  disabled: no host allocates new addresses. To undo that, run: hedgerow pool enable ${name}`,
    ];
  const holdDown =
    holdDownLeftMs === undefined
      ? undefined
      : `  addresses of a forgotten host are not usable yet; ${holdDownEndText(holdDownLeftMs, pool, pins)}`;
  if (outsideZone !== undefined) {
    const moveNote = '  this space moves to a host there once it is unused and one is reachable';
    return [`  ${outsideZoneText([{ name, outsideZone }])}`, holdings[0] && moveNote, holdDown];
  }
  return [
    holdDown,
    isVerbose ? scatteredFreeSpaceText(name, nodes) : undefined,
    strandedAddressesText(name, nodes),
  ];
}

/**
 * Returns one table row for each holding. If the holdings of one kind (open, in hold-down or reserve) exceed `maxRows`,
 * a single row summarizes them.
 */
function holdingRows(holdings: readonly HoldingStatus[]): readonly (readonly string[])[] {
  const summarizedGroups = (['committed', 'resting', 'reserve'] as const)
    .map((use) => ({ use, all: holdings.filter((each) => each.use === use) }))
    .filter(({ use, all }) => all.length > maxRows[use]);
  const listedSingly = holdings.filter(
    (each) => !summarizedGroups.some(({ use }) => use === each.use),
  );
  return [
    ...listedSingly.map(holdingRow),
    ...summarizedGroups.map(({ use, all }) => holdingsSummaryRow(use, all)),
  ];
}

/** The rows without the reserve, which the pool's title counts, and without the protocol's name for each use. */
function briefHoldingRows(
  holdings: readonly HoldingStatus[],
  ranges: PoolStatus['ranges'],
): readonly (readonly string[])[] {
  const rows = (use: HoldingStatus['use'], note = ''): readonly (readonly string[])[] =>
    holdingRows(holdings.filter((each) => each.use === use)).map(([what = '', , detail]) => [
      ranges?.includes(what) ? `range ${what}` : what,
      `${detail}${note}`,
    ]);
  const noRange = ranges?.length === 0 ? [[noRangeText]] : [];
  return [...noRange, ...rows('committed'), ...rows('resting', ' of a forgotten host')];
}

function holdingsSummaryRow(
  use: HoldingStatus['use'],
  all: readonly HoldingStatus[],
): readonly string[] {
  if (use === 'committed') {
    const closedCount = all.filter((each) => each.closed).length;
    const inUseText = `${all.filter(({ used }) => used > 0).length} of them in use`;
    const closedText = closedCount === 0 ? '' : `, ${closedCount} closed to new allocations`;
    return [
      `${all.length} prefixes`,
      use,
      `${inUseText}${closedText}; hedgerow status --json lists all`,
    ];
  }
  const lengths = [...new Set(all.map(({ prefix }) => Number(prefix.split('/')[1])))];
  const [minLength, maxLength] = [Math.min(...lengths), Math.max(...lengths)];
  const sizes = minLength === maxLength ? `/${minLength}` : `/${minLength} to /${maxLength}`;
  return [`${all.length} prefixes`, use === 'resting' ? 'hold-down' : use, sizes];
}

/** One holding's row. `usable` can be less than `size` because of network, gateway and excluded addresses. */
function holdingRow(holding: HoldingStatus): readonly string[] {
  const { prefix, use, used, size, usable = size, closed } = holding;
  if (use !== 'committed')
    return [prefix, use === 'resting' ? 'hold-down' : use, addressCountText(size)];
  if (closed) return [prefix, use, `${used} in use; closed to new allocations`];
  if (usable === 0) return [prefix, use, `${used} in use; no automatic allocation`];
  return [prefix, use, `${used}${used > usable ? '' : ` of ${formatCount(usable)}`} in use`];
}

function guardianText({ guardians }: Status, colour: boolean): string {
  if (guardians.members.length === 0) return 'guardians  this host itself';
  const { epoch, members, quorum, reachable, connections } = guardians;
  const names = connections.map(({ member, name, connected }) => {
    const memberName = name || shortId(member);
    return connected ? memberName : colourByTone(`${memberName} (unreachable)`, 'doubtful', colour);
  });
  const quorumText =
    reachable < quorum
      ? colourByTone(`TOO FEW: ${quorum} needed`, 'bad', colour)
      : `${quorum} needed`;
  return `guardians  ${reachable} of ${members.length} reachable, ${quorumText} (epoch ${epoch})\n  ${names.join(', ')}`;
}

function holdDownEndText(
  leftMs: number,
  { holdDownExtended, holdDownCommands }: PoolStatus,
  pins: readonly PinStatus[],
): string {
  if (holdDownExtended)
    return 'they stay unused while that host may boot again, or its containers may still run';
  if (leftMs === 0)
    return 'the first are usable once this host has probed them. That takes 1 to 2 min per 4,096 addresses, and pauses while too few hosts answer';
  const endText = `the first are usable in ${roundedDurationText(leftMs)} at the earliest`;
  if (holdDownCommands === undefined) return endText;
  if (holdDownCommands.every((each) => pins.some(({ command }) => command === each)))
    return `${endText}. To reuse them now, see "addresses of forgotten hosts" below`;
  return `${endText}. If it will never run again, reuse them now with: ${holdDownCommands.join('; ')}\n  Risk: If it boots after that, two containers can get the same address.`;
}

/** The most offline blocks to list for one pool. */
const maxListedOfflineBlocks = 4;

/** The paragraph on offline blocks. Empty without `--offline-blocks`. */
function offlineBlocksText(status: StatusWithNodes, isVerbose: boolean): readonly string[] {
  const { offline, pools } = status;
  if (offline === undefined || isRemoved(status)) return [];
  const rows = pools.map(({ name, isTooSmallForOffline }) => {
    const prefixes = offline.blocks.filter(({ pool }) => pool === name).map(({ prefix }) => prefix);
    const more =
      prefixes.length > maxListedOfflineBlocks
        ? [`and ${prefixes.length - maxListedOfflineBlocks} more`]
        : [];
    const list = [...prefixes.slice(0, maxListedOfflineBlocks), ...more].join(', ');
    const wantedCountText = offline.isAuto ? '(auto)' : `of ${offline.wanted}`;
    const reason = isTooSmallForOffline ? 'the pool is too small' : '';
    return isVerbose
      ? [name, `${prefixes.length} ${wantedCountText}`, list || reason]
      : [name, list || `none${reason && `: ${reason}`}`];
  });
  const title = isVerbose ? 'offline blocks' : 'offline addresses';
  if (awaitsConfirmDisk(status))
    return [`${title}  not usable until you confirm this disk\n${table(rows)}`];
  const { pinAwaits = [] } = offline;
  const effectText = offline.pinned?.length ? 'the others become usable' : 'the time limit ends';
  const waitText = `\n  ${effectText} once this host gets a confirmation from ${formatList(pinAwaits, maxListedOfflineBlocks)}${pinAdvice(status, pinAwaits)}`;
  const validity = offline.pinned?.length
    ? pinnedBlocksText(offline, isVerbose)
    : offlineValidityText(offline);
  return [`${title}  ${validity}\n${table(rows)}${pinAwaits.length > 0 ? waitText : ''}`];
}

/** The step that gets the confirmations of `awaited`, which has names or ids. Connected hosts need none. */
function pinAdvice({ peers }: StatusWithNodes, awaited: readonly string[]): string {
  const absentPeers = peers.filter(({ connected, apart }) => !connected && !apart);
  const absentHosts = awaited.filter((each) =>
    absentPeers.some(({ name, member }) => each === name || each === member),
  );
  return absentHosts.length > 0
    ? `: start Hedgerow on ${formatList(absentHosts, maxListedOfflineBlocks)}`
    : '';
}

const startedAloneText = 'this host started alone and can use them';

function pinnedBlocksText(
  { state, blocks, pinned = [] }: OfflineStatus,
  isVerbose: boolean,
): string {
  const usabilityText = state === 'in-use' ? startedAloneText : 'usable after a reboot';
  const isPartial = pinned.length < blocks.length;
  if (!isVerbose)
    return `${isPartial ? 'some of these: ' : ''}${usabilityText}, with no time limit`;
  const countPrefix = isPartial ? `${pinned.length} of ${blocks.length} ` : '';
  return `${countPrefix}pinned: ${usabilityText}, with no time limit`;
}

function offlineValidityText({ state, until }: OfflineStatus): string {
  switch (state) {
    case 'standby':
      return `usable after a reboot until ${until}`;
    case 'in-use':
      return `${startedAloneText} until ${until}`;
    case 'expired':
      return `expired at ${until}`;
    case 'clock-behind':
      return 'not usable: the clock is unset or was set back';
    case 'unconfirmed':
      return 'not usable until the other hosts have confirmed them';
  }
}

/**
 * The paragraph on checkpoints in `hedgerow status`. There is none before the first checkpoint, unless that is offered,
 * or is due and waits for members.
 */
export function checkpointText(report: CheckpointReport | undefined): readonly string[] {
  if (report === undefined) return [];
  const { generation, id, offered } = report;
  const currentText = id === undefined ? 'none' : `generation ${generation}, id ${id}`;
  if (offered !== undefined)
    return [
      `checkpoint  ${currentText}\n  Other hosts offer generation ${offered.generation}. Until this host takes it, its list of hosts, guardians and address counts may be out of date.`,
    ];
  return id === undefined ? [] : [`checkpoint  ${currentText}`];
}
