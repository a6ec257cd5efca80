/** The table of members in `hedgerow status`, with departed and unreachable ones first. */
import type { NodeReport, PeerStatus, Status } from '../../contract/status.ts';
import { hostAddress } from '../../support/outage.ts';
import { plural, shortId, timeText } from '../../support/text.ts';
import { type Screen, tint, titled } from './terminal.ts';

/** The most members that `hedgerow status` lists. `member ls` lists all. */
const maxRows = 20;

const order = ['gone', 'silent', 'here', 'connected', 'apart'];

type Known = Pick<Status, 'peers' | 'member' | 'name'>;

/** The members of a cluster, with how each uses its addresses as far as this node can know. */
export function nodesText(
  status: Known,
  nodes: readonly NodeReport[] | undefined,
  { colour }: Screen,
): string {
  const all = nodes ?? plainNodes(status);
  const sorted = [...all].sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  const rows = sorted.slice(0, maxRows).map((node) => {
    const peer = status.peers.find((each) => each.member === node.member);
    const { version = '', upMs } = node.told ?? {};
    return [
      node.name || '?',
      stateText(node, peer, colour),
      hostAddress(node.dial),
      node.zone,
      useText(node),
      version,
      upMs === undefined ? '' : timeText(upMs),
      shortId(node.member),
    ];
  });
  // Leave the column of node names untitled, because a title would widen it when the names are short.
  const titles = ['', 'STATE', 'ADDRESS', 'ZONE', 'IN USE', 'VERSION', 'UP', 'ID'];
  const more = all.length - rows.length;
  const end = more > 0 ? `\n  and ${more} more: hedgerow member ls` : '';
  return `${plural(all.length, 'host')}${totalText(all)}\n${titled(titles, rows)}${end}`;
}

/** Builds the rows from the status alone, for an older agent that reports only which peers are connected. */
function plainNodes({ peers, member, name }: Known): readonly NodeReport[] {
  const plain = { zone: '', dial: [], owned: [] };
  const others = peers.map((peer): NodeReport => {
    const unconnectedState = peer.apart === true ? 'apart' : 'silent';
    const state = peer.gone === true ? 'gone' : peer.connected ? 'connected' : unconnectedState;
    return { ...plain, member: peer.member, name: peer.name, state };
  });
  return [{ ...plain, member, name, state: 'here' }, ...others];
}

function totalText(nodes: readonly NodeReport[]): string {
  const reporting = nodes.filter((node) => node.told !== undefined);
  if (!reporting.some(usedBy)) return '';
  const used = reporting.reduce((sum, node) => sum + (usedBy(node)?.used ?? 0), 0);
  const where =
    reporting.length === nodes.length ? '' : ` on the ${reporting.length} that reported`;
  return `, ${plural(used, 'address')} in use${where}`;
}

function stateText({ state }: NodeReport, peer: PeerStatus | undefined, colour: boolean): string {
  const lastContactMs = peer?.lastHeardMs ?? null;
  if (peer?.revoked === true && state !== 'gone') {
    return tint('revoked: forget it once it is off', 'bad', colour);
  }
  const ago =
    lastContactMs === null ? 'no contact yet' : `last contact ${timeText(lastContactMs)} ago`;
  switch (state) {
    case 'here':
      return 'this host';
    case 'connected':
      return 'connected';
    case 'apart':
      return tint('no direct connection needed', 'quiet', colour);
    case 'gone':
      return tint(
        peer === undefined ? 'left or forgotten' : 'forgotten, but still running',
        'bad',
        colour,
      );
    default:
      return tint(`unreachable, ${ago}${countdownText(peer)}`, 'doubtful', colour);
  }
}

function countdownText(peer: PeerStatus | undefined): string {
  if (peer?.forgetInMs === undefined) return '';
  return peer.forgetInMs === 0
    ? '; due to be forgotten'
    : `; will be forgotten in ${timeText(peer.forgetInMs)}`;
}

/** A node's allocated addresses and the capacity of its open blocks, over all pools: `24 of 61`. */
function useText(node: NodeReport): string {
  const use = usedBy(node);
  if (use === undefined) return '';
  const blocks = node.told?.pools.flatMap((pool) => pool.blocks) ?? [];
  // Do not report a disabled or static pool as full, although it has no free address.
  const isWithheld =
    use.free === 0 &&
    blocks.length > 0 &&
    !blocks.some(({ used, usable }) => used > 0 && usable > 0) &&
    use.used > 0;
  return isWithheld ? `${use.used}` : `${use.used} of ${use.used + use.free}`;
}

function usedBy({
  told,
}: NodeReport): { readonly used: number; readonly free: number } | undefined {
  // A node with only `durable=only` pools has no addresses of its own.
  if (told?.pools.length === 0) return undefined;
  return told?.pools.reduce(
    (sum, { used, free }) => ({ used: sum.used + used, free: sum.free + free }),
    { used: 0, free: 0 },
  );
}
