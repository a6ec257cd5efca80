/** What the parts of the page hand to each other. */
import type { Prefix } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Snapshot } from '../src/api/map/snapshot.ts';
import type { Fresh } from './feed/feed.ts';
import type { Colours } from './map/colours.ts';
import type { Scene } from './map/scene.ts';

/** What somebody points at with a click or a key: a place of the map, a member, or nothing. */
export interface Choice {
  readonly place?: Prefix;
  readonly member?: MemberId;
}

/** What the map is given. */
export interface MapProps {
  readonly scene: Scene;
  readonly snapshot: Snapshot;
  readonly colours: Colours;
  readonly fresh: readonly Fresh[];
  readonly choice: Choice;
  readonly onChoose: (choice: Choice) => void;
  /** Another object each time that the map should go there. */
  readonly flight: Prefix | undefined;
  readonly isPast: boolean;
}
