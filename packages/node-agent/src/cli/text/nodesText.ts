/** The table of members in `hedgerow status`, with departed and unreachable ones first. */
import { prefixOf } from '@hedgerow/core/address';
import type { NodeReport, PeerStatus, PoolUse, Status } from '../../contract/status.ts';
import { withoutTunnel } from '../../map/hostSpace.ts';
import { absentEphemeralMembers } from '../../member/wording/notices.ts';
import { hostAddress } from '../../support/outage.ts';
import { formatCount, plural, roundedDurationText, shortId } from '../../support/text.ts';
import { colourByTone, type Screen, tableWithHeader } from './terminal.ts';

/** The most members that `hedgerow status` lists. `member ls` lists all. */
const maxRows = 20;

const stateOrder = ['gone', 'silent', 'here', 'connected', 'apart'];

type PeerView = Pick<Status, 'isPeer' | 'peers' | 'member' | 'name' | 'pools' | 'guardians'>;

/** The members of a cluster, with how each uses its addresses as far as this node can know. */
export function nodesText(
  status: PeerView,
  nodes: readonly NodeReport[] | undefined,
  { colour }: Screen,
): string {
  const all = nodes ?? nodesFromStatus(status);
  const omitted = absentEphemeralMembers(status);
  const sorted = all
    .filter(({ member }) => !omitted.has(member))
    .sort((a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state));
  const groups = groupsOf(status.pools);
  const rows = sorted.slice(0, maxRows).map((node) => {
    const peer = status.peers.find((each) => each.member === node.member);
    const { version = '', upMs } = node.told ?? {};
    return [
      node.name || '?',
      status.isPeer && peer?.gone
        ? 'left or removed, but still open'
        : stateText(node, peer, colour),
      hostAddress(node.dial),
      node.zone,
      ...groups.map((group) => usageText(poolsIn(group, node))),
      version,
      upMs === undefined ? '' : roundedDurationText(upMs),
      shortId(node.member),
    ];
  });
  // Leave the column of node names untitled, because a title would widen it when the names are short.
  const usageTitles = groups.map(({ label }) => `${label} IN USE`.trim());
  const titles = ['', 'STATE', 'ADDRESS', 'ZONE', ...usageTitles, 'VERSION', 'UP', 'ID'];
  const more = all.length - rows.length;
  const moreLine = more > 0 ? `\n  and ${more} more: hedgerow member ls` : '';
  return `${plural(all.length, 'host')}${totalUsageText(all, groups)}\n${tableWithHeader(titles, rows)}${moreLine}`;
}

/** Builds the rows from the status alone, which says only which peers are connected. */
function nodesFromStatus({ peers, member, name }: PeerView): readonly NodeReport[] {
  const emptyFields = { zone: '', dial: [], nodeAddresses: [], owned: [] };
  const others = peers.map((peer): NodeReport => {
    const unconnectedState = peer.apart === true ? 'apart' : 'silent';
    const state = peer.gone === true ? 'gone' : peer.connected ? 'connected' : unconnectedState;
    return { ...emptyFields, member: peer.member, name: peer.name, state };
  });
  return [{ ...emptyFields, member, name, state: 'here' }, ...others];
}

function totalUsageText(nodes: readonly NodeReport[], groups: readonly PoolGroup[]): string {
  const reportingNodes = nodes.filter((node) => node.told !== undefined);
  if (reportingNodes.every((node) => node.told?.pools.length === 0)) return '';
  const counts = groups.map((group) =>
    sumOf(
      nodes.flatMap((node) => poolsIn(group, node)),
      'used',
    ),
  );
  const countText =
    groups.length === 1
      ? plural(counts[0] ?? 0, 'address')
      : `${groups.map(({ label }, at) => `${counts[at]} ${label}`).join(' and ')} addresses`;
  const scopeText =
    reportingNodes.length === nodes.length ? '' : ` on the ${reportingNodes.length} that reported`;
  const tunnelCount = reportingNodes.flatMap((node) => node.tunnelAddresses ?? []).length;
  const tunnelText = tunnelCount > 0 ? `, and ${tunnelCount} for the tunnel` : '';
  return `, ${countText} in use${scopeText}${tunnelText}`;
}

function stateText({ state }: NodeReport, peer: PeerStatus | undefined, colour: boolean): string {
  const lastContactMs = peer?.lastHeardMs ?? null;
  if (peer?.revoked === true && state !== 'gone') {
    return colourByTone('revoked: forget it once it is off', 'bad', colour);
  }
  const contactText =
    lastContactMs === null
      ? 'no contact yet'
      : `last contact ${roundedDurationText(lastContactMs)} ago`;
  switch (state) {
    case 'here':
      return 'this host';
    case 'connected':
      return 'connected';
    case 'apart':
      return colourByTone('no direct connection needed', 'quiet', colour);
    case 'gone':
      return colourByTone(
        peer === undefined ? 'left or forgotten' : 'forgotten, but still running',
        'bad',
        colour,
      );
    default:
      return colourByTone(`unreachable, ${contactText}${countdownText(peer)}`, 'doubtful', colour);
  }
}

function countdownText(peer: PeerStatus | undefined): string {
  if (peer?.forgetInMs === undefined) return '';
  return peer.forgetInMs === 0
    ? '; due to be forgotten'
    : `; will be forgotten in ${roundedDurationText(peer.forgetInMs)}`;
}

/** A node's allocated addresses and the capacity of its open blocks, over these pools: `24 of 61`. */
function usageText(pools: readonly PoolUse[]): string {
  // A node with only `durable=only` pools has no addresses of its own.
  if (pools.length === 0) return '';
  const [used, free] = [sumOf(pools, 'used'), sumOf(pools, 'free')];
  const blocks = pools.flatMap((pool) => pool.blocks);
  // Do not report a disabled or static pool as full, although it has no free address.
  const isWithheld =
    free === 0 &&
    blocks.length > 0 &&
    !blocks.some((block) => block.used > 0 && block.usable > 0) &&
    used > 0;
  return isWithheld ? `${used}` : `${used} of ${formatCount(used + free)}`;
}

/** Pools whose counts are added up. */
interface PoolGroup {
  /** The address family, or '' if the group has all pools. */
  readonly label: string;
  includes(pool: string): boolean;
}

/** Keeps the families of dual stack apart. A sum would count each container twice, and a /64 would hide a full /24. */
function groupsOf(pools: Status['pools']): readonly PoolGroup[] {
  const familyOf = new Map(pools.map(({ name, prefix }) => [name, prefixOf(prefix).family]));
  if (new Set(familyOf.values()).size < 2) return [{ label: '', includes: () => true }];
  return [4, 6].map((family) => ({
    label: `IPv${family}`,
    includes: (pool) => familyOf.get(pool) === family,
  }));
}

/** A node's usage of a group's pools, without the addresses of its tunnel. */
function poolsIn(group: PoolGroup, { told, tunnelAddresses = [] }: NodeReport): readonly PoolUse[] {
  const pools = told?.pools.filter(({ pool }) => group.includes(pool)) ?? [];
  return pools.map((pool) => {
    const blocks = pool.blocks.map((block) => withoutTunnel(block, tunnelAddresses));
    const tunnelCount = sumOf(pool.blocks, 'used') - sumOf(blocks, 'used');
    return { ...pool, used: pool.used - tunnelCount, blocks };
  });
}

function sumOf<Key extends string>(items: readonly Record<Key, number>[], count: Key): number {
  return items.reduce((sum, item) => sum + item[count], 0);
}
