/** Searches the allocations of all nodes, page by page, until there are enough to show. */
import { useEffect, useState } from 'preact/hooks';
import type { AddressPage, ClusterAddress } from '../../src/contract/clusterView.ts';
import { missingMemberText } from '../../src/contract/clusterWords.ts';
import { fetchJson } from './ask.ts';

const [enough, typingMs] = [8, 300];

interface Matches {
  readonly held: readonly ClusterAddress[];
  /** Why the result may be incomplete. */
  readonly problems: readonly string[];
  /** The text whose search has finished. */
  readonly searched?: string;
}

export function useMatches(name: string): Matches {
  const [matches, setMatches] = useState<Matches>({ held: [], problems: [] });
  useEffect(() => {
    let isWanted = true;
    async function search(cursor: string, before: Matches): Promise<void> {
      const query = new URLSearchParams({ name, cursor });
      const page = await fetchJson<AddressPage>(`v1/cluster/addresses?${query}`);
      if (!isWanted) return;
      const held = [...before.held, ...(page?.addresses ?? [])];
      const problems = before.problems.concat(
        page?.missing.map(missingMemberText) ?? 'the agent did not reply',
      );
      const next = held.length < enough && page?.next;
      setMatches({ held, problems, ...(!next && { searched: name }) });
      if (next) await search(next, { held, problems });
    }
    const timer = setTimeout(() => name && search('', { held: [], problems: [] }), typingMs);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [name]);
  return matches;
}
