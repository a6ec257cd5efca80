/** The details panel for the selection: a prefix on the map, or a member. */
import { bitsOf, covers, type Prefix } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { rangesText } from '../../src/map/hostSpace.ts';
import { keyOf, type Snapshot } from '../../src/map/snapshot.ts';
import { formatList } from '../../src/support/text.ts';
import { areasAt, usedAddressCount } from '../map/scene.ts';
import { nameOf } from '../text/names.ts';
import {
  blockAt,
  blocksIn,
  ownersAt,
  prefixText,
  totalUsageText,
  usageText,
} from '../text/prefixText.ts';
import type { MapProps } from '../types.ts';
import { Age } from './age.tsx';
import { AllHolders, OneHolder } from './holders.tsx';
import { Swatch } from './swatch.tsx';

type Props = Pick<MapProps, 'scene' | 'snapshot' | 'conflicts' | 'choice' | 'onChoose' | 'isPast'>;

/** The most owners and conflicts that the panel lists. */
const [maxOwners, maxConflicts] = [8, 4];

/** Explains why no usage is shown for a prefix. */
function noUsageText({ members }: Snapshot, owners: readonly MemberId[], isPast: boolean): string {
  if (owners.every((owner) => members[owner]?.health === 'here')) return 'No open blocks.';
  if (isPast) return 'Unknown: the timeline does not record the usage of other hosts.';
  const isReachable = owners.some((owner) => members[owner]?.health === 'heard');
  if (!isReachable) return 'Unknown: this host has no connection to the owner.';
  return 'No open blocks reported. A host reports at most 1,024 blocks.';
}

export function Details(props: Props) {
  const { place, member } = props.choice;
  if (place !== undefined) return <PrefixDetails {...props} place={place} />;
  return member === undefined ? null : <MemberDetails {...props} member={member} />;
}

function PrefixDetails({
  scene,
  snapshot,
  conflicts,
  onChoose,
  isPast,
  place,
}: Props & { readonly place: Prefix }) {
  const owners = ownersAt(scene, place);
  const block = blockAt(scene, place);
  const isAddress = place.length === bitsOf(place.family);
  const conflictsHere = conflicts.filter((each) => covers(place, each.place));
  const isDisputed = areasAt(scene, place).some((area) => area.isDisputed);
  return (
    <section class="details" aria-label="Selection">
      <PanelHeader title={prefixText(place)} onClose={() => onChoose({})} />
      <dl>
        <dt>Owner</dt>
        <dd>
          {owners.length === 0 && 'none'}
          {owners.slice(0, maxOwners).map((owner) => (
            <button key={owner} type="button" onClick={() => onChoose({ member: owner })}>
              <Swatch member={owner} />
              {nameOf(snapshot, owner)}
            </button>
          ))}
          {owners.length > maxOwners && `and ${owners.length - maxOwners} more`}
          {isDisputed && <strong class="disputed">disputed: granted twice</strong>}
        </dd>
        {owners.length > 0 && <Usage {...{ scene, snapshot, isPast, place }} />}
      </dl>
      <Conflicts conflicts={conflictsHere} />
      {!isPast && isAddress && (
        <OneHolder block={block} address={prefixText(place)} isInUse={conflictsHere.length > 0} />
      )}
      {!isPast && !isAddress && block?.use === 'committed' && block.reportedBy === undefined && (
        <AllHolders block={block} />
      )}
    </section>
  );
}

function Usage({
  scene,
  snapshot,
  isPast,
  place,
}: Pick<Props, 'scene' | 'snapshot' | 'isPast'> & { readonly place: Prefix }) {
  const block = blockAt(scene, place);
  if (block === undefined)
    return (
      <>
        <dt>Usage</dt>
        <dd>
          {totalUsageText(blocksIn(scene, place)) ||
            noUsageText(snapshot, ownersAt(scene, place), isPast)}
        </dd>
      </>
    );
  return (
    <>
      <dt>Block</dt>
      <dd>
        {place.length > block.prefix.length ? `${block.cidr}, ` : ''}
        {usageText(block)}
        <Age reportedBy={block.reportedBy} />
      </dd>
    </>
  );
}

function Conflicts({ conflicts }: Pick<Props, 'conflicts'>) {
  if (conflicts.length === 0) return null;
  const texts = conflicts.map(({ place, text }) => `${prefixText(place)} is ${text}`);
  return <p class="duplicate">{formatList(texts, maxConflicts)}</p>;
}

function MemberDetails({
  snapshot,
  onChoose,
  scene,
  member,
}: Props & { readonly member: MemberId }) {
  const row = snapshot.members[member];
  const pieces = scene.areas.filter(({ owner }) => owner === member).length;
  const isLocal = row?.health === 'here';
  const blocks = scene.blocks.filter(({ reportedBy }) =>
    reportedBy ? reportedBy.member === member : isLocal,
  );
  const guardians = row?.guardians;
  return (
    <section class="details" aria-label="Selection">
      <PanelHeader title={nameOf(snapshot, member)} onClose={() => onChoose({})} />
      <dl>
        <dt>ID</dt>
        <dd class="id">{member}</dd>
        {row?.role !== undefined && (
          <>
            <dt>Role</dt>
            <dd>{row.role}</dd>
          </>
        )}
        {snapshot.pools[scene.name]?.hasRanges ? (
          <>
            <dt>Ranges</dt>
            <dd>{rangesText(snapshot.ranges[keyOf(scene.name, member)])}</dd>
          </>
        ) : (
          <>
            <dt>Owns</dt>
            <dd>
              {pieces} {pieces === 1 ? 'prefix' : 'prefixes'} of pool {scene.name}
            </dd>
          </>
        )}
        <dt>Usage</dt>
        <dd>
          {totalUsageText(blocks) ||
            (usedAddressCount(scene, snapshot, member) === undefined
              ? 'unknown'
              : 'no open blocks')}
          <Age reportedBy={blocks[0]?.reportedBy} />
        </dd>
        <dt>Guardians</dt>
        <dd>
          {guardians === undefined
            ? 'none: only the host itself records what it owns'
            : `${guardians.members.map((each) => nameOf(snapshot, each)).join(', ')}; quorum ${guardians.quorum}`}
        </dd>
      </dl>
    </section>
  );
}

function PanelHeader({ title, onClose }: { readonly title: string; readonly onClose: () => void }) {
  return (
    <h2>
      <span>{title}</span>
      <button type="button" title="Close" onClick={onClose}>
        ✕
      </button>
    </h2>
  );
}
