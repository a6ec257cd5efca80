/** What the painter is given. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { BlockAddress } from '../../src/contract/addresses.ts';
import type { Frame, Size, Transform } from '../map/camera.ts';
import type { Colours } from '../map/colours.ts';
import type { Rect } from '../map/hilbert.ts';
import type { Area, Block, Scene } from '../map/scene.ts';
import type { MapStyle } from './mapStyle.ts';

/** One frame of the map. */
export interface Picture {
  readonly scene: Scene;
  readonly style: MapStyle;
  readonly colours: Colours;
  readonly size: Size;
  readonly frame: Frame;
  readonly camera: Transform;
  /** A member's display name. */
  nameOf(member: MemberId): string;
  isUnreachable(member: MemberId): boolean;
  /** True for the node whose agent serves the page. */
  isLocal(member: MemberId): boolean;
  /** The addresses of a block. Undefined until they are fetched, and always for other nodes' blocks. */
  cellsIn(block: Block): readonly Cell[] | undefined;
  /** The selected member. All others are faded. */
  readonly selectedMember: MemberId | undefined;
  readonly highlights: readonly Highlight[];
}

/** An address as it is drawn. */
export interface Cell {
  /** The last octet or group of the address. */
  readonly label: string;
  readonly state: BlockAddress['state'] | 'free';
  /** The name of the pod or container that has the address, or ''. */
  readonly holder: string;
}

/** An area with its place on the screen. */
export interface VisibleArea {
  readonly area: Area;
  readonly screenRect: Rect;
}

/** An outline that highlights a prefix on the map. */
export interface Highlight {
  readonly rect: Rect;
  /**
   * `pointer`: under the mouse. `cursor`: selected. `fresh`: just transferred to another member. `pin`: pinned.
   * `conflict`: in use twice, or by a forgotten host.
   */
  readonly kind: 'pointer' | 'cursor' | 'fresh' | 'pin' | 'conflict';
  /** The time at which the outline has faded out. */
  readonly untilMs?: number;
}
