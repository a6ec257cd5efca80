/** Who has addresses in a block of this node, or one address of it. */
import type { AddressDetail, BlockReport } from '../../src/contract/addresses.ts';
import { useAnswer } from '../feed/ask.ts';
import type { Block } from '../map/scene.ts';

interface Props {
  readonly block: Block;
  /** Only this one; undefined for all. */
  readonly address: string | undefined;
}

export function Holders({ block, address }: Props) {
  return address === undefined ? (
    <AllHolders block={block} />
  ) : (
    <OneHolder block={block} address={address} />
  );
}

function AllHolders({ block }: Pick<Props, 'block'>) {
  const report = useAnswer<BlockReport>(
    `v1/block?block=${encodeURIComponent(block.cidr)}`,
    block.used,
  );
  const held = report?.addresses.filter(({ state }) => state === 'used') ?? [];
  if (held.length === 0) return null;
  return (
    <table class="holders">
      <tbody>
        {held.map(({ address, holder }) => (
          <tr key={address}>
            <th scope="row">{address}</th>
            <td title={holder?.container}>{holder?.pod ?? holder?.container}</td>
            <td>{holder?.network}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function OneHolder({ block, address }: { readonly block: Block; readonly address: string }) {
  const detail = useAnswer<AddressDetail>(
    `v1/address?address=${encodeURIComponent(address)}`,
    block.used,
  );
  if (detail === undefined) return null;
  const { holder, reserved, restLeftMs } = detail;
  if (holder === undefined) {
    const rests =
      restLeftMs === undefined
        ? 'free'
        : `released, in cooldown for another ${Math.ceil(restLeftMs / 1000)} s`;
    return <p>{reserved === undefined ? rests : `reserved: ${reserved}`}</p>;
  }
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
      <dd>{holder.since === undefined ? 'unknown' : new Date(holder.since).toLocaleString()}</dd>
      <dt>Namespace</dt>
      <dd class="id">
        {holder.netns ?? ''} {holder.netnsState !== undefined && `(${holder.netnsState})`}
      </dd>
    </dl>
  );
}
