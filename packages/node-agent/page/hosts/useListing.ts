/** Lists the cluster's allocations again and again while the page shows them. */
import { useEffect, useState } from 'preact/hooks';
import type { AddressPage } from '../../src/contract/clusterView.ts';
import { fetchJson } from '../feed/fetchJson.ts';
import { type Listing, listingOf, noListing } from '../feed/listing.ts';

/** The pause between rounds grows with the cluster: on average, a page asks for at most 2 hosts and 200 rows a second. */
const [minPauseMs, pauseMsPerHost, pauseMsPerRow] = [5000, 500, 5];

export function useListing(isShown: boolean): Listing {
  const [listing, setListing] = useState(noListing);
  useEffect(() => {
    let isActive = isShown;
    async function readRound(
      earlierPages: readonly AddressPage[],
    ): Promise<readonly AddressPage[]> {
      const query = new URLSearchParams({ cursor: earlierPages.at(-1)?.next ?? '' });
      const page = await fetchJson<AddressPage>(`v1/cluster/addresses?${query}`);
      if (page === undefined || !isActive) return earlierPages;
      const pages = [...earlierPages, page];
      const isLast = page.next === undefined;
      // The first round appears page by page. A later one replaces it at once, so that no host flickers.
      setListing((last) => (isLast || !last.isComplete ? listingOf(pages, last) : last));
      return isLast ? pages : readRound(pages);
    }
    async function poll(): Promise<void> {
      while (isActive) {
        const pages = document.hidden ? [] : await readRound([]);
        await new Promise((resolve) => setTimeout(resolve, pollDelayMs(pages)));
      }
    }
    void poll();
    return () => {
      isActive = false;
    };
  }, [isShown]);
  return listing;
}

function pollDelayMs(pages: readonly AddressPage[]): number {
  const { hosts } = listingOf(pages, noListing);
  const rows = pages.reduce((sum, { addresses }) => sum + addresses.length, 0);
  return Math.max(minPauseMs, hosts.size * pauseMsPerHost, rows * pauseMsPerRow);
}
