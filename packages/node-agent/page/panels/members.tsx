/** The table of members: their status, their guardians, and their ranges or share of the pool. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { useMemo } from 'preact/hooks';
import { rangesText } from '../../src/map/hostSpace.ts';
import { keyOf, type MemberRow, type Snapshot } from '../../src/map/snapshot.ts';
import { type Scene, sharesOf, usedAddressCount } from '../map/scene.ts';
import { nameOf, percentText } from '../text/names.ts';
import type { MapSelection } from '../types.ts';
import { Swatch } from './swatch.tsx';

interface Props {
  readonly scene: Scene;
  readonly snapshot: Snapshot;
  readonly selectedMember: MemberId | undefined;
  readonly onChoose: (choice: MapSelection) => void;
}

const healthLabels: Readonly<Record<MemberRow['health'], readonly [string, string]>> = {
  here: ['◆', 'this host'],
  heard: ['●', 'reachable'],
  silent: ['○', 'unreachable'],
  gone: ['✕', 'left or forgotten'],
  apart: ['·', 'no direct link'],
};

export function Members({ scene, snapshot, selectedMember, onChoose }: Props) {
  const shares = useMemo(() => sharesOf(scene), [scene]);
  const members = useMemo(() => sortMembers(snapshot, [...shares.keys()]), [snapshot, shares]);
  return (
    <section class="members">
      <h2>
        Hosts <small>{members.length}</small>
      </h2>
      <table>
        <thead>
          <tr>
            <th scope="col">Name</th>
            <th scope="col">Status</th>
            <th scope="col" title="How many guardians of that host this host can reach">
              Guardians
            </th>
            {scene.rangeAreas ? (
              <th scope="col">Range</th>
            ) : (
              <th scope="col" class="number" title="The host's share of the pool">
                Owns
              </th>
            )}
            <th scope="col" title="Addresses that the host has allocated in the pool">
              In use
            </th>
          </tr>
        </thead>
        <tbody>
          {members.map((member) => (
            <tr key={member} aria-selected={member === selectedMember}>
              <th scope="row">
                <button
                  type="button"
                  title={member}
                  aria-pressed={member === selectedMember}
                  onClick={() => onChoose(member === selectedMember ? {} : { member })}
                >
                  <Swatch member={member} />
                  {nameOf(snapshot, member)}
                </button>
              </th>
              <Health member={snapshot.members[member]} />
              <Guardians snapshot={snapshot} member={member} />
              {scene.rangeAreas ? (
                <td class="ranges">{rangesText(snapshot.ranges[keyOf(scene.name, member)])}</td>
              ) : (
                <td class="share">{percentText(shares.get(member) ?? 0)}</td>
              )}
              <InUse count={usedAddressCount(scene, snapshot, member)} />
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

function InUse({ count }: { readonly count: number | undefined }) {
  return (
    <td class="in-use" title={count === undefined ? 'No report from that host' : undefined}>
      {count?.toLocaleString('en') ?? 'unknown'}
    </td>
  );
}

function Health({ member }: { readonly member: MemberRow | undefined }) {
  const [symbol, label] = healthLabels[member?.health ?? 'gone'];
  return (
    <td class={`health ${member?.health ?? 'gone'}`}>
      <span aria-hidden="true">{symbol}</span> {label}
      {member?.health === 'gone' && ', still running'}
    </td>
  );
}

/** Shows how many of a member's guardians this node reaches. Without a quorum, a member cannot transfer space. */
function Guardians({
  snapshot,
  member,
}: {
  readonly snapshot: Snapshot;
  readonly member: MemberId;
}) {
  const { guardians } = snapshot.members[member] ?? {};
  if (guardians === undefined) return <td class="guardians">self</td>;
  const { members, quorum } = guardians;
  const reachableCount = members.filter((each) => isReachable(snapshot, each)).length;
  const names = members.map((each) => nameOf(snapshot, each)).join(', ');
  return (
    <td
      class={reachableCount < quorum ? 'guardians few' : 'guardians'}
      title={`${names}; quorum ${quorum}`}
    >
      {reachableCount} of {members.length}
      {reachableCount < quorum && ', no quorum'}
    </td>
  );
}

function isReachable({ members }: Snapshot, member: MemberId): boolean {
  const health = members[member]?.health;
  // This node does not monitor members that are not its direct peers (`apart`), so they count as reachable.
  return health === 'heard' || health === 'here' || health === 'apart';
}

const healthOrder: readonly MemberRow['health'][] = ['here', 'silent', 'gone', 'heard', 'apart'];

/**
 * Sorts this node first, then unreachable and removed members, then the rest by name. Includes owners that are no
 * longer members.
 */
function sortMembers(snapshot: Snapshot, owners: readonly MemberId[]): readonly MemberId[] {
  const rank = (member: MemberId): string =>
    `${healthOrder.indexOf(snapshot.members[member]?.health ?? 'gone')} ${nameOf(snapshot, member)} ${member}`;
  const all = [...new Set([...Object.keys(snapshot.members), ...owners])];
  return all.sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
}
