/** The order in which a node requests the blocks that their owners offered in a survey. */
import { comparePrefix, prefixOf } from '../../address/index.ts';
import type { MemberId } from '../../crypto/types.ts';
import { minBatchSize } from '../exchange/index.ts';
import type { AddressSearch, Survey } from '../state/index.ts';

type Offer = Survey['offers'][number];

/**
 * Sorts offers for a node that needs `count` blocks, the best last. Reserve blocks are best, because an unused open block
 * is its owner's supply of free addresses. The offers of `slowDonors` donors are worst.
 *
 * A burst takes adjacent blocks from few donors, because each donor costs two register writes and each prefix a record.
 * If the reserves cannot cover the burst, it takes those donors' open blocks too.
 */
export function sortOffers(
  offers: Offer[],
  slowDonors: AddressSearch['slow'],
  count: number,
): void {
  const cost = ({ donor, rank }: Offer): number => rank + (slowDonors.has(donor) ? 2 : 0);
  offers.sort((a, b) => cost(b) - cost(a));
  if (count < minBatchSize) return;
  const reserveOffers = offers.filter((each) => cost(each) < 1);
  const preferredOffers =
    reserveOffers.length >= count ? reserveOffers : offers.filter((each) => cost(each) < 2);
  // Weigh the donors by their offers. The ranks of offers have a random fraction, so nodes that search at the same time
  // choose different donors.
  const weights = new Map<MemberId, number>();
  for (const { donor, rank } of preferredOffers)
    weights.set(donor, (weights.get(donor) ?? 0) + 1 + (rank % 1));
  const weightOf = ({ donor }: Offer): number => weights.get(donor) ?? 0;
  preferredOffers.sort(
    (a, b) =>
      weightOf(a) - weightOf(b) ||
      Math.floor(b.rank) - Math.floor(a.rank) ||
      comparePrefix(prefixOf(b.block), prefixOf(a.block)),
  );
  offers.splice(offers.length - preferredOffers.length, preferredOffers.length, ...preferredOffers);
}
