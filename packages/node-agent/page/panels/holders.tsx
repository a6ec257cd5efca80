/** Shows the holders in a block of this node, or the holder of one address on any node. */
import type { BlockReport } from '../../src/contract/addresses.ts';
import type { ClusterAddressDetail, MissingMember } from '../../src/contract/clusterView.ts';
import type { MapAddressPage } from '../../src/map/snapshot.ts';
import { missingMemberText } from '../../src/member/wording/clusterTexts.ts';
import { useFetch } from '../feed/fetchJson.ts';
import type { Block } from '../map/scene.ts';

/** A replaced container leaves its block's count as it was, so only a new request shows it. */
const refreshMs = 3000;
/** This request asks every host, and its answer cannot change while the owner is away. */
const lastKnownRefreshMs = 60_000;

export function AllHolders({ block }: { readonly block: Block }) {
  const report = useFetch<BlockReport>(
    `v1/block?block=${encodeURIComponent(block.cidr)}`,
    block.used,
    refreshMs,
  );
  const usedAddresses = report?.addresses.filter(({ state }) => state === 'used') ?? [];
  if (usedAddresses.length === 0) return null;
  return (
    <table class="holders">
      <tbody>
        {usedAddresses.map(({ address, holder }) => (
          <tr key={address}>
            <th scope="row">{address}</th>
            <td title={holder?.container}>{holder?.pod ?? holder?.container}</td>
            <td>{holder?.durable ? 'durable name' : holder?.network}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

interface LastKnownProps {
  readonly address: string;
  readonly missing: MissingMember;
}

/** The holder of an address whose owner does not reply, as far as the agent remembers it. */
function LastKnownHolder({ address, missing }: LastKnownProps) {
  const path = `v1/cluster/addresses?name=${encodeURIComponent(address)}`;
  const page = useFetch<MapAddressPage>(path, undefined, lastKnownRefreshMs);
  const row = page?.lastKnown?.find((each) => each.address === address);
  const holderText = row ? `Last seen in use by ${row.pod ?? row.container}` : 'Holder unknown';
  return (
    <p>
      {holderText}: {missingMemberText(missing)}.
    </p>
  );
}

interface OneHolderProps {
  readonly block: Block | undefined;
  readonly address: string;
  /** True if a container uses the address, whatever its owner reports. */
  readonly isInUse: boolean;
}

export function OneHolder({ block, address, isInUse }: OneHolderProps) {
  const path = `v1/cluster/address?address=${encodeURIComponent(address)}`;
  const detail = useFetch<ClusterAddressDetail>(path, block?.used, refreshMs);
  if (detail?.owner === undefined || (isInUse && !detail.holder)) return null;
  const { holder, reserved, restLeftMs, missing } = detail;
  if (missing) return <LastKnownHolder address={detail.address} missing={missing} />;
  if (!holder && (detail.holdDownLeftMs !== undefined || detail.holdDownExtended))
    return <p>in hold-down</p>;
  if (!holder && detail.keptLeftMs) return <p>kept for its previous holder</p>;
  if (holder === undefined) {
    const availabilityText =
      restLeftMs === undefined
        ? 'free'
        : `released, in cooldown for another ${Math.ceil(restLeftMs / 1000)} s`;
    return <p>{reserved === undefined ? availabilityText : `reserved: ${reserved}`}</p>;
  }
  const since = holder.since === undefined ? 'unknown' : new Date(holder.since).toLocaleString();
  // A peer of `openRanges` allocates to names, which have no interface.
  if (holder.network === 'ranges' && holder.interface === '')
    return (
      <dl>
        <dt>Name</dt>
        <dd>{holder.pod}</dd>
      </dl>
    );
  if (holder.durable)
    return (
      <dl>
        <dt>Durable name</dt>
        <dd>{holder.pod ?? 'unknown'}</dd>
        <dt>Allocated</dt>
        <dd>{since}</dd>
      </dl>
    );
  return (
    <dl>
      {holder.pod !== undefined && (
        <>
          <dt>Pod</dt>
          <dd>{holder.pod}</dd>
        </>
      )}
      <dt>Container</dt>
      <dd class="id">{holder.container}</dd>
      <dt>Network</dt>
      <dd>
        {holder.network}, {holder.interface}
      </dd>
      <dt>Allocated</dt>
      <dd>{since}</dd>
      <dt>Namespace</dt>
      <dd class="id">
        {holder.netns ?? ''} {holder.netnsState !== undefined && `(${holder.netnsState})`}
      </dd>
    </dl>
  );
}
