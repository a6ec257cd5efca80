/** The part of a host's card that lists its ranges with how full each is, and the space that it owns in other pools. */
import type { BlockUse } from '../../src/contract/status.ts';
import {
  fullnessText,
  type HostRanges,
  moreRangesText,
  noRangeText,
  withoutTunnel,
} from '../../src/map/hostSpace.ts';
import { keyOf, type Snapshot } from '../../src/map/snapshot.ts';
import type { UsageReport } from '../map/reportedUsage.ts';
import { canFill } from '../text/prefixText.ts';
import { type Host, isDown } from './hosts.ts';
import type { PoolSpace } from './space.ts';

interface Props {
  readonly host: Host;
  readonly space: readonly PoolSpace[];
  /** The blocks of the host that serves the page. */
  readonly localBlocks: Snapshot['blocks'];
  /** What another host last reported. */
  readonly report: UsageReport | undefined;
}

export function SpaceList(props: Props) {
  return (
    <dl class="space">
      {props.space.map((each) => (
        <div key={each.pool}>
          <dt>{each.pool}</dt>
          <dd>{'owned' in each ? `owns ${each.owned}` : <Ranges {...props} {...each} />}</dd>
        </div>
      ))}
    </dl>
  );
}

function Ranges({
  pool,
  ranges,
  ...props
}: Props & { readonly pool: string; readonly ranges: HostRanges | undefined }) {
  if (ranges === undefined) return <>{noRangeText}</>;
  return (
    <>
      {ranges.ranges.map((range) => (
        <Range key={range} range={range} block={blockOf(props, pool, range)} />
      ))}
      {ranges.isIncomplete && moreRangesText}
    </>
  );
}

function Range({ range, block }: { readonly range: string; readonly block: BlockUse | undefined }) {
  return (
    <span class="range">
      <span>{range}</span>
      {block && <small title="Addresses in use">{countText(block)}</small>}
      {block && block.usable > 0 && canFill(block.usable) && (
        <progress aria-label={`Usage of ${range}`} value={block.used} max={block.usable} />
      )}
    </span>
  );
}

function countText(block: BlockUse): string {
  return canFill(block.usable) || block.closed ? fullnessText(block) : `${block.used} in use`;
}

/** The usage of a range. Undefined if it is unknown. */
function blockOf(
  { host, localBlocks, report }: Props,
  pool: string,
  prefix: string,
): BlockUse | undefined {
  if (isDown(host)) return undefined;
  const local = localBlocks[keyOf(pool, prefix)];
  const block =
    host.health === 'here'
      ? local && { usable: local.size, ...local, prefix }
      : report?.pools
          .find((each) => each.pool === pool)
          ?.blocks.find((each) => each.prefix === prefix);
  return block?.use === 'committed' ? withoutTunnel(block, host.tunnelAddresses) : undefined;
}
