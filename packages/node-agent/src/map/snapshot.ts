/** The live map's data for one moment. It consists of tables of rows, so a change can be sent as a few rows. */

import type { Cidr } from '@hedgerow/core/address';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Role } from '@hedgerow/core/internal/entries';
import type { AddressPage, ClusterAddress } from '../contract/clusterView.ts';
import type {
  HoldingStatus,
  MapPiece,
  PinStatus,
  PoolMap,
  RecoveryStatus,
  Status,
  StatusAlarm,
} from '../contract/status.ts';
import type { HostRanges } from './hostSpace.ts';

/** How often the agent tells the page that it still runs. */
export const heartbeatMs = 3000;

/** Rows by their keys. */
export type Rows<Row> = Readonly<Record<string, Row>>;

/** The state of the cluster at one moment, as the live map shows it. */
export interface Snapshot {
  /** The pools, by name. */
  readonly pools: Rows<PoolRow>;
  /** The ranges of each host and peer, by `keyOf` pool and member. */
  readonly ranges: Rows<HostRanges>;
  /** The pools with `durable=only`, by name. They have no blocks and no owners. */
  readonly durablePools: Rows<Pick<PoolMap, 'prefix'>>;
  /** The blocks that current and forgotten members pin, by member. */
  readonly pins: Rows<PinRow>;
  /** The members, by id. */
  readonly members: Rows<MemberRow>;
  /** Who owns what, by `keyOf` pool and prefix. */
  readonly pieces: Rows<Omit<MapPiece, 'prefix'>>;
  /** The serving node's holdings, by `keyOf` pool and prefix. Other members' usage is polled, and has no history. */
  readonly blocks: Rows<Omit<HoldingStatus, 'prefix' | 'version'>>;
  /** The addresses that are known to be in use twice, with their pools. */
  readonly duplicates: Rows<{ readonly pool: string }>;
  /** Conditions that an operator should look at. A notice keeps its key when its message changes. */
  readonly notices: Rows<NoticeRow>;
}

/** A pool with blocks. Only one with a range for each host has the optional fields. */
export interface PoolRow extends Pick<PoolMap, 'prefix' | 'blockLength'> {
  readonly hasRanges?: true;
  readonly excluded?: readonly Cidr[];
  /** The blocks that are neither a range nor free for one, such as excluded, static and fenced ones. */
  readonly withheld?: readonly Cidr[];
}

/** The pins of one member. Only those of a forgotten member have a `command` that ends them. */
export type PinRow = PinStatus | Omit<PinStatus, 'command'>;

/** A member as seen by the node that serves the map. */
export interface MemberRow {
  readonly name: string;
  readonly role?: Role;
  /** The address or host name at which the member's agent is reached, or ''. */
  readonly address?: string;
  /**
   * `here`: the serving node. `heard`: reachable from it. `silent`: unreachable. `gone`: it left or was forgotten.
   * `apart`: not one of its direct peers.
   */
  readonly health: 'here' | 'heard' | 'silent' | 'gone' | 'apart';
  /** Present only for the node that serves the map. */
  readonly state?: Status['state'] | 'no quorum';
  /**
   * The time of the last contact with the member, in ISO 8601 and to the minute. Absent while the member is reachable,
   * or if there was no contact since the agent started.
   */
  readonly silentSince?: string;
  /** The guardians of the member's register, and how many of them form a quorum. */
  readonly guardians?: { readonly members: readonly MemberId[]; readonly quorum: number };
}

/** An alarm, a waiting code with its effects, the recovery steps, or a warning about a possible misconfiguration. */
export type NoticeRow =
  | { readonly kind: 'alarm'; readonly code: StatusAlarm['code']; readonly message: string }
  | { readonly kind: 'recovery'; readonly steps: readonly RecoveryStatus[] }
  | {
      readonly kind: 'waiting' | 'effect' | 'warning';
      readonly code: string;
      readonly message: string;
      readonly risk?: string;
    };

/** The rows that were added or changed at one moment, and the keys of those that were removed. */
export interface Change {
  /** Milliseconds since the epoch, by the clock of the node that serves the map. */
  readonly atMs: number;
  readonly set: Partial<Snapshot>;
  readonly gone: { readonly [Table in keyof Snapshot]?: readonly string[] };
}

/** A history as plain data, in which the agent sends it to the page. */
export interface HistoryData {
  /** The snapshot before the first change. */
  readonly start: Snapshot;
  readonly startMs: number;
  /** The changes since `start`, oldest first. */
  readonly changes: readonly Change[];
}

/** The key of a prefix or a member in a pool. Names of pools have no spaces. */
export function keyOf(pool: string, prefix: string): string {
  return `${pool} ${prefix}`;
}

/** Splits a key from `keyOf` into its pool and prefix. */
export function splitKey(key: string): { readonly pool: string; readonly prefix: string } {
  const [pool = '', prefix = ''] = key.split(' ');
  return { pool, prefix };
}

/** A page of allocations, as the map's server returns it. */
export interface MapAddressPage extends AddressPage {
  /** What the hosts in `missing` last reported. */
  readonly lastKnown?: readonly ClusterAddress[];
}
