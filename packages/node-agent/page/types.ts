/** Types that the page's components share. */
import type { Prefix } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Snapshot } from '../src/map/snapshot.ts';
import type { RecentTransfer } from './feed/feed.ts';
import type { Colours } from './map/colours.ts';
import type { Scene } from './map/scene.ts';

/** What the main area shows. */
export type View = 'hosts' | 'addresses';

/** The user's selection: a prefix on the map, a member, or nothing. */
export interface MapSelection {
  readonly place?: Prefix;
  readonly member?: MemberId;
}

/** An address that needs an operator, and why. */
export interface Conflict {
  readonly place: Prefix;
  readonly text: string;
}

/** What the map is given. */
export interface MapProps {
  readonly scene: Scene;
  readonly snapshot: Snapshot;
  readonly colours: Colours;
  readonly conflicts: readonly Conflict[];
  readonly recentTransfers: readonly RecentTransfer[];
  readonly choice: MapSelection;
  readonly onChoose: (choice: MapSelection) => void;
  /** The prefix to zoom to. Each new object triggers a zoom, even to the same prefix. */
  readonly zoomTarget: Prefix | undefined;
  readonly isPast: boolean;
}
