/** Which hosts reach each other: a table for a small cluster, and one square per host for a large one. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type Host, isDown } from './hosts.ts';

interface Props {
  readonly hosts: readonly Host[];
  readonly onHost: (member: MemberId) => void;
}

/** The most hosts for which every pair is shown. */
export const maxHostsInTable = 8;

const statusSymbols = { connected: '✓', unreachable: '✕', partial: '!', unknown: '?' } as const;
type LinkStatus = keyof typeof statusSymbols;

const statusLabels: Readonly<Record<LinkStatus, string>> = {
  connected: 'no failed connection',
  unreachable: 'unreachable',
  partial: 'cannot reach some hosts',
  unknown: 'no report',
};

export function Reachability(props: Props) {
  const { hosts } = props;
  if (hosts.length < 2) return null;
  // A host that connects only to some others knows nothing of the remaining pairs.
  const isMesh = hosts.every(({ health }) => health !== 'apart');
  return (
    <section class="reachability" aria-label="Connections">
      {isMesh && hosts.length <= maxHostsInTable ? (
        <PairTable hosts={hosts} />
      ) : (
        <HostSquares {...props} />
      )}
      <p>
        Connections between the agents. <kbd>hedgerow doctor</kbd> tests the containers' packets.
      </p>
    </section>
  );
}

function PairTable({ hosts }: Pick<Props, 'hosts'>) {
  return (
    <table>
      <thead>
        <tr>
          <td />
          {hosts.map(({ member, name }) => (
            <th key={member} scope="col" title={name}>
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {hosts.map((from) => (
          <tr key={from.member}>
            <th scope="row">{from.name} reaches</th>
            {hosts.map((to) => (
              <PairCell key={to.member} from={from} to={to} />
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function PairCell({ from, to }: { readonly from: Host; readonly to: Host }) {
  if (from === to) return <td />;
  const link = linkBetween(from, to);
  return (
    <td class={`link ${link}`} title={`${from.name} to ${to.name}: ${link}`}>
      {statusSymbols[link]}
    </td>
  );
}

function linkBetween(from: Host, to: Host): LinkStatus {
  if (from.health === 'here' && isDown(to)) return 'unreachable';
  if (from.unreachable?.includes(to.member)) return 'unreachable';
  // A report says nothing of a removed host.
  return from.unreachable === undefined || to.health === 'gone' ? 'unknown' : 'connected';
}

function HostSquares({ hosts, onHost }: Props) {
  const links = hosts.map(hostLinkStatus);
  const legend = [...new Set(links)].map(
    (link) =>
      `${statusSymbols[link]} ${statusLabels[link]}: ${links.filter((each) => each === link).length}`,
  );
  return (
    <>
      <div class="squares">
        {hosts.map((host) => {
          const link = hostLinkStatus(host);
          const label = `${host.name}: ${statusLabels[link]}`;
          return (
            <button
              key={host.member}
              type="button"
              class={`link ${link}`}
              title={label}
              aria-label={label}
              onClick={() => onHost(host.member)}
            >
              {statusSymbols[link]}
            </button>
          );
        })}
      </div>
      <p>{legend.join(' · ')}</p>
    </>
  );
}

function hostLinkStatus(host: Host): LinkStatus {
  if (isDown(host)) return 'unreachable';
  if (host.unreachable === undefined) return 'unknown';
  return host.unreachable.length === 0 ? 'connected' : 'partial';
}
