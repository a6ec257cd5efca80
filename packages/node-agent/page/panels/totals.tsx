/** How full the shown pool is on all nodes, as in `hedgerow pool ls`. */

import type { PoolTotals } from '../../src/contract/clusterView.ts';
import { missingMemberText, poolTotalLabels } from '../../src/member/wording/clusterTexts.ts';
import { formatList } from '../../src/support/text.ts';
import { useFetch } from '../feed/fetchJson.ts';

const refreshMs = 10_000;

/** A change of `members` refreshes the totals at once. */
export function Totals({ pool, members }: { readonly pool: string; readonly members: string }) {
  const all = useFetch<readonly PoolTotals[]>('v1/cluster/totals', members, refreshMs);
  const totals = all?.find((each) => each.pool === pool);
  if (totals === undefined) return null;
  return (
    <section class="totals">
      <h2>
        Addresses <small>{BigInt(totals.size).toLocaleString('en')}</small>
      </h2>
      <ul>
        {poolTotalLabels.map(([key, label]) => (
          <li key={key}>
            <small>{label}</small> <span>{BigInt(totals[key]).toLocaleString('en')}</span>
          </li>
        ))}
      </ul>
      {totals.missing.length > 0 && (
        <p>Unknown: {formatList(totals.missing.map(missingMemberText))}.</p>
      )}
    </section>
  );
}
