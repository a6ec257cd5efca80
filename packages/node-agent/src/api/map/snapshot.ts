/** What the live map shows of one moment: tables of rows, so that what is different a moment later is a few rows. */

import type { MemberId } from '@hedgerow/core/crypto';
import type { Role } from '@hedgerow/core/entries';
import type {
  HoldingStatus,
  MapPiece,
  PoolMap,
  RecoveryStatus,
  Status,
  StatusAlarm,
} from '../../contract/status.ts';

/** Rows by their keys. */
export type Rows<Row> = Readonly<Record<string, Row>>;

/** Everything that is known of one moment. */
export interface Snapshot {
  /** By name. */
  readonly pools: Rows<Pick<PoolMap, 'prefix' | 'blockLength'>>;
  /** By id. */
  readonly members: Rows<MemberRow>;
  /** Who owns what, by `keyOf` pool and prefix. */
  readonly pieces: Rows<Omit<MapPiece, 'prefix'>>;
  /** What the node that answers has, by `keyOf` pool and prefix. How others use theirs is asked, and not kept. */
  readonly blocks: Rows<Omit<HoldingStatus, 'prefix' | 'version'>>;
  /** What somebody should look at. A key stays while its words change. */
  readonly notices: Rows<NoticeRow>;
}

/** A member as the node that answers knows it. */
export interface MemberRow {
  readonly name: string;
  readonly role?: Role;
  /** `here`: the node that answers. `silent`: not heard by it. `gone`: it left or was forgotten. */
  readonly health: 'here' | 'heard' | 'silent' | 'gone' | 'apart';
  /** Of the node that answers. */
  readonly state?: Status['state'];
  /** To the minute, ISO 8601; missing while it is heard, and when it was never heard since the agent started. */
  readonly silentSince?: string;
  /** Who keeps its register, and how many of them it takes to write there. */
  readonly guardians?: { readonly members: readonly MemberId[]; readonly quorum: number };
}

/** An alarm, something that is waited for, the recovery plan, or what may not do what was meant. */
export type NoticeRow =
  | { readonly kind: 'alarm'; readonly code: StatusAlarm['code']; readonly message: string }
  | { readonly kind: 'recovery'; readonly steps: readonly RecoveryStatus[] }
  | { readonly kind: 'waiting' | 'warning'; readonly code: string; readonly message: string };

/** Rows that are new or different from this moment on, and keys of those that are no more. */
export interface Change {
  /** Milliseconds since the epoch, by the clock of the node that answers. */
  readonly atMs: number;
  readonly set: Partial<Snapshot>;
  readonly gone: { readonly [Table in keyof Snapshot]?: readonly string[] };
}

/** A past as it is handed on. */
export interface Past {
  /** How it was before the first change. */
  readonly start: Snapshot;
  readonly startMs: number;
  /** Oldest first. */
  readonly changes: readonly Change[];
}

/** The key of a prefix of a pool. Names of pools have no spaces. */
export function keyOf(pool: string, prefix: string): string {
  return `${pool} ${prefix}`;
}

/** Pool and prefix of a key. */
export function placeOf(key: string): { readonly pool: string; readonly prefix: string } {
  const [pool = '', prefix = ''] = key.split(' ');
  return { pool, prefix };
}
