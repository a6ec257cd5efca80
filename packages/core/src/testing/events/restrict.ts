/** An authority changes a pool's ranges or its static area, or disables or enables it, while containers come and go. */
import { bitsOf, formatPrefix, prefixOf } from '../../address/index.ts';
import { formatSpan, parseSpan, spanOf } from '../../address/spans.ts';
import type { Pool, Properties } from '../../pool/types.ts';
import { must } from '../../result.ts';
import type { FaultEvent, World } from '../contract/index.ts';
import { nodeAt, rateOf } from './pick.ts';
import { addressNear } from './pools.ts';

/** One node hears of the change. Another one requests the first address of a new static area, so that its block opens. */
export const restrict: FaultEvent = {
  name: 'restrict',
  hourly: rateOf('restrict'),
  draw: (random) => [
    random.below(1024),
    random.below(1024),
    random.below(8),
    random.below(1024),
    random.below(256),
  ],
  play(cluster, [pick, which = 0, kind = 0, near = 0, size = 0]) {
    const node = nodeAt(cluster, pick);
    const at = which % cluster.poolNames.length;
    const pool = node.state?.pools.get(cluster.poolNames[at] ?? '');
    if (!node.isUp || node.isGone || pool === undefined) return undefined;
    const item = itemAround(pool, addressNear(cluster, near, at) ?? pool.prefix, size);
    const properties = changeOf(kind, item, pool);
    node.take({ type: 'membership', entries: [cluster.replicas.change(pool.name, properties)] });
    if (properties.static) request(cluster, near + 1, pool, item);
    return `${node.name} hears that ${pool.name} has ${JSON.stringify(properties)}`;
  },
};

function changeOf(kind: number, item: string, now: Pool): Properties {
  if (now.disabled === true && kind % 2 === 0) return { disabled: null };
  if (kind < 3) return { range: [item] };
  if (kind < 5) return { static: [item] };
  return kind === 5 ? { disabled: true } : { range: null, static: null, disabled: null };
}

/** An unaligned range that begins up to 15 addresses before `near`. */
function itemAround(pool: Pool, near: string, size: number): string {
  const { family, first: lowest, last: highest } = spanOf(prefixOf(pool.prefix));
  const start = must(parseSpan(near)).first - BigInt(size % 16);
  const first = start < lowest || start > highest ? lowest : start;
  const end = first + BigInt(size);
  return formatSpan({ family, first, last: end > highest ? highest : end });
}

function request(cluster: World, pick: number, { name }: Pool, item: string): void {
  const { family, first } = must(parseSpan(item));
  const requested = formatPrefix({ family, value: first, length: bitsOf(family) });
  cluster.after(2_000, () => {
    const node = nodeAt(cluster, pick);
    if (node.isUp && !node.isGone) node.take({ type: 'wanted', pool: name, requested });
  });
}
