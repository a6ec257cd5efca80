/** Where pools grow, which addresses a plugin may allocate changes during the run, and `Space` cannot say it. */
import { formatAddress, formatPrefix, prefixOf, subtract } from '../../address/index.ts';
import { bookPool, rolesIn } from '../../book/subnet.ts';
import type { PoolsByName } from '../../membership/pools.ts';
import { type BlockRange, liesIn, type Space } from '../contract/index.ts';

/** Numbers of the spare addresses that lie in none of these pools, or that the subnet of one reserves. */
export function keptBySubnets(space: Space, pools: PoolsByName): readonly BlockRange[] {
  const { spare } = space;
  if (spare === undefined) return [];
  const books = [...pools.values()].filter((pool) => liesIn(spare, pool)).map(bookPool);
  const outside = subtract(
    prefixOf(spare.prefix),
    books.map(({ prefix }) => prefix),
  ).map((prefix) => space.numbersOf(spare.name, formatPrefix(prefix)));
  const reserved = books.flatMap((book) =>
    [...rolesIn(book, book.prefix).keys()].map((value) => {
      const from = space.numberOf(spare.name, formatAddress({ family: book.prefix.family, value }));
      return { from, to: from + 1 };
    }),
  );
  return [...outside, ...reserved];
}
