/** A list of containers or durable names. A click on an address shows it in the address view. */
import { useState } from 'preact/hooks';
import type { ClusterAddress } from '../../src/contract/clusterView.ts';
import type { Holder } from './hosts.ts';

interface Props {
  readonly holders: readonly Holder[];
  /** How many to show before the user asks for more. */
  readonly initialCount: number;
  readonly onAddress: (row: ClusterAddress) => void;
}

const rowsPerClick = 500;

export function HolderList({ holders, initialCount, onAddress }: Props) {
  const [extraCount, setExtraCount] = useState(0);
  const shown = holders.slice(0, initialCount + extraCount);
  const hiddenCount = holders.length - shown.length;
  return (
    <>
      <ul class="holder-list">
        {shown.map(({ key, name, addresses }) => (
          <li key={key}>
            <b>{name}</b>
            <span>
              {addresses.map((row) => (
                <button
                  key={row.address}
                  type="button"
                  title={`Pool ${row.pool}`}
                  onClick={() => onAddress(row)}
                >
                  {row.address}
                </button>
              ))}
            </span>
          </li>
        ))}
      </ul>
      {hiddenCount > 0 && (
        <button
          type="button"
          class="show-more"
          onClick={() => setExtraCount(extraCount + rowsPerClick)}
        >
          Show {Math.min(hiddenCount, rowsPerClick)} more
        </button>
      )}
    </>
  );
}
