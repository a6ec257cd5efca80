/** The table of members in `hedgerow status`, with departed and unreachable ones first. */
import type { NodeReport, PeerStatus, Status } from '../../contract/status.ts';
import { hostAddress } from '../../support/outage.ts';
import { formatCount, plural, roundedDurationText, shortId } from '../../support/text.ts';
import { colourByTone, type Screen, tableWithHeader } from './terminal.ts';

/** The most members that `hedgerow status` lists. `member ls` lists all. */
const maxRows = 20;

const stateOrder = ['gone', 'silent', 'here', 'connected', 'apart'];

type PeerView = Pick<Status, 'isPeer' | 'peers' | 'member' | 'name'>;

/** The members of a cluster, with how each uses its addresses as far as this node can know. */
export function nodesText(
  status: PeerView,
  nodes: readonly NodeReport[] | undefined,
  { colour }: Screen,
): string {
  const all = nodes ?? nodesFromStatus(status);
  const sorted = [...all].sort((a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state));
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
      usageText(node),
      version,
      upMs === undefined ? '' : roundedDurationText(upMs),
      shortId(node.member),
    ];
  });
  // Leave the column of node names untitled, because a title would widen it when the names are short.
  const titles = ['', 'STATE', 'ADDRESS', 'ZONE', 'IN USE', 'VERSION', 'UP', 'ID'];
  const more = all.length - rows.length;
  const moreLine = more > 0 ? `\n  and ${more} more: hedgerow member ls` : '';
  return `${plural(all.length, 'host')}${totalUsageText(all)}\n${tableWithHeader(titles, rows)}${moreLine}`;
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

function totalUsageText(nodes: readonly NodeReport[]): string {
  const reportingNodes = nodes.filter((node) => node.told !== undefined);
  if (!reportingNodes.some(totalUsage)) return '';
  const used = reportingNodes.reduce((sum, node) => sum + (totalUsage(node)?.used ?? 0), 0);
  const scopeText =
    reportingNodes.length === nodes.length ? '' : ` on the ${reportingNodes.length} that reported`;
  return `, ${plural(used, 'address')} in use${scopeText}`;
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

/** A node's allocated addresses and the capacity of its open blocks, over all pools: `24 of 61`. */
function usageText(node: NodeReport): string {
  const usage = totalUsage(node);
  if (usage === undefined) return '';
  const blocks = node.told?.pools.flatMap((pool) => pool.blocks) ?? [];
  // Do not report a disabled or static pool as full, although it has no free address.
  const isWithheld =
    usage.free === 0 &&
    blocks.length > 0 &&
    !blocks.some(({ used, usable }) => used > 0 && usable > 0) &&
    usage.used > 0;
  return isWithheld ? `${usage.used}` : `${usage.used} of ${formatCount(usage.used + usage.free)}`;
}

function totalUsage({
  told,
}: NodeReport): { readonly used: number; readonly free: number } | undefined {
  // A node with only `durable=only` pools has no addresses of its own.
  if (told?.pools.length === 0) return undefined;
  return told?.pools.reduce(
    (sum, { used, free }) => ({ used: sum.used + used, free: sum.free + free }),
    { used: 0, free: 0 },
  );
}
