/** Searches the allocations of all nodes, page by page, until it has the best ones. */
import { useEffect, useState } from 'preact/hooks';
import type { AddressPage, ClusterAddress } from '../../src/contract/clusterView.ts';
import { missingMemberText } from '../../src/member/wording/clusterTexts.ts';
import { isExactMatch, maxResults } from '../text/find.ts';
import { fetchJson } from './fetchJson.ts';

/** The search ends after this many allocations, even without an exact match. */
const maxMatches = 2000;
const debounceMs = 300;

interface Matches {
  readonly allocations: readonly ClusterAddress[];
  /** Why the result may be incomplete. */
  readonly problems: readonly string[];
  /** The text whose search has finished. */
  readonly completedQuery?: string;
}

export function useMatches(name: string): Matches {
  const [matches, setMatches] = useState<Matches>({ allocations: [], problems: [] });
  useEffect(() => {
    let isActive = true;
    async function search(cursor: string, before: Matches): Promise<void> {
      const query = new URLSearchParams({ name, cursor });
      const page = await fetchJson<AddressPage>(`v1/cluster/addresses?${query}`);
      if (!isActive) return;
      const allocations = [...before.allocations, ...(page?.addresses ?? [])];
      const problems = before.problems.concat(
        page?.missing.map(missingMemberText) ?? 'the agent did not reply',
      );
      const hasBest =
        allocations.length > maxResults && allocations.some((row) => isExactMatch(row, name));
      const next = !hasBest && allocations.length < maxMatches && page?.next;
      setMatches({ allocations, problems, ...(!next && { completedQuery: name }) });
      if (next) await search(next, { allocations, problems });
    }
    const timer = setTimeout(
      () => name && search('', { allocations: [], problems: [] }),
      debounceMs,
    );
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [name]);
  return matches;
}
