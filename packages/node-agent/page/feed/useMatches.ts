/** Searches the allocations of all nodes, page by page, until it has the best ones. */
import { useEffect, useState } from 'preact/hooks';
import type { MapAddressPage } from '../../src/map/snapshot.ts';
import { missingMemberText } from '../../src/member/wording/clusterTexts.ts';
import { isExactMatch, maxResults, queryOf } from '../text/find.ts';
import { fetchJson } from './fetchJson.ts';

/** The search ends after this many allocations, even without an exact match. */
const maxMatches = 2000;
const debounceMs = 300;

/** One search. Each new object asks the hosts again, even for the same text, because containers move. */
export interface SearchRequest {
  readonly text: string;
}

interface Matches {
  readonly pages: readonly MapAddressPage[];
  /** Why the result may be incomplete. */
  readonly problems: readonly string[];
  readonly isFinished: boolean;
}

const noMatches: Matches = { pages: [], problems: [], isFinished: false };

/** The replies to this request so far, and never those to an earlier one. */
export function useMatches(request: SearchRequest): Matches {
  const [answer, setAnswer] = useState({ request, matches: noMatches });
  useEffect(() => {
    const name = queryOf(request.text);
    let isActive = true;
    async function search(cursor: string, before: Matches): Promise<void> {
      const query = new URLSearchParams({ name, cursor });
      const page = await fetchJson<MapAddressPage>(`v1/cluster/addresses?${query}`);
      if (!isActive) return;
      const pages = before.pages.concat(page ?? []);
      const allocations = pages.flatMap(({ addresses }) => addresses);
      const problems = before.problems.concat(
        page?.missing.map(missingMemberText) ?? 'the agent did not reply',
      );
      const hasBest =
        allocations.length > maxResults && allocations.some((row) => isExactMatch(row, name));
      const next = !hasBest && allocations.length < maxMatches && page?.next;
      const matches = { pages, problems, isFinished: !next };
      setAnswer({ request, matches });
      if (next) await search(next, matches);
    }
    const timer = setTimeout(() => name && search('', noMatches), debounceMs);
    return () => {
      isActive = false;
      clearTimeout(timer);
    };
  }, [request]);
  return answer.request === request ? answer.matches : noMatches;
}
