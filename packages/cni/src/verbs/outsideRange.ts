/** Explains why a network cannot have a requested address that lies outside its range on this host. */
import { formatPrefix, overlaps } from '@hedgerow/core/address';
import { explainReserved } from '@hedgerow/core/internal/book';
import type { IpamConfig } from '../contract/ipam.ts';
import { bridgeBlocks } from './bridgeBlock.ts';
import type { Request } from './request.ts';

/** Like `explainReserved`, but names the range to which its bridge or `ipam.subnets` confines the network. */
export function explainWithRange(
  network: Pick<Request, 'port' | 'config'>,
  { subnets = [] }: IpamConfig,
): typeof explainReserved {
  return (pool, block, reason) => {
    const ranges = [...bridgeBlocks(network, pool), ...subnets.map(({ prefix }) => prefix)];
    const range = ranges.find((each) => overlaps(each, pool.prefix));
    return reason === 'excluded' && range && !ranges.some((each) => overlaps(each, block))
      ? `it is outside ${formatPrefix(range)}, this network's range on this host; request one inside`
      : explainReserved(pool, block, reason);
  };
}
