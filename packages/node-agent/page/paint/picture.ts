/** What the painter is given. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { BlockAddress } from '../../src/contract/addresses.ts';
import type { Frame, Size, Transform } from '../map/camera.ts';
import type { Colours } from '../map/colours.ts';
import type { Rect } from '../map/hilbert.ts';
import type { Area, Block, Scene } from '../map/scene.ts';
import type { Look } from './look.ts';

/** One frame of the map. */
export interface Picture {
  readonly scene: Scene;
  readonly look: Look;
  readonly colours: Colours;
  readonly size: Size;
  readonly frame: Frame;
  readonly camera: Transform;
  /** What people call a member. */
  nameOf(member: MemberId): string;
  isSilent(member: MemberId): boolean;
  /** It is the node that answers. */
  isHere(member: MemberId): boolean;
  /** Each address of a block; undefined while they are not known, as those of other nodes never are. */
  cellsIn(block: Block): readonly Cell[] | undefined;
  /** Whoever is pointed at: all others fade. */
  readonly chosen: MemberId | undefined;
  readonly marks: readonly Mark[];
}

/** An address as it is drawn. */
export interface Cell {
  /** The end of the address. */
  readonly label: string;
  readonly state: BlockAddress['state'] | 'free';
  /** Who has it, as people call it; '' for nobody. */
  readonly holder: string;
}

/** An area with its place on the screen. */
export interface Seen {
  readonly area: Area;
  readonly at: Rect;
}

/** An outline. */
export interface Mark {
  readonly rect: Rect;
  /** `fresh`: it went to another member a moment ago. */
  readonly kind: 'pointer' | 'cursor' | 'fresh';
  /** It fades until then. */
  readonly untilMs?: number;
}
