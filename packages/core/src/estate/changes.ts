/** The changes that an owner or its guardians can make to an estate, as plain data, and the reasons to refuse one. */
import type { Cidr } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Order } from '../entries/order.ts';
import type { RecordId, SignedRecord } from '../entries/types.ts';
import type { Refusal, Result } from '../result.ts';
import type { Estate, HandoverTarget, Stamped } from './types.ts';

/** One change of an estate. */
export type Change =
  /** Records the boot nonce of a new start of the owner's agent. */
  | { readonly kind: 'boot'; readonly bootNonce: string }
  /** Turns one block of the reserve into an open block. */
  | { readonly kind: 'commit'; readonly pool: string; readonly block: Cidr }
  /** Returns an open block to the reserve, after it has left the run directory. */
  | { readonly kind: 'release'; readonly pool: string; readonly block: Cidr }
  /** Grants reserve to the member `to`. `counter` must be one above the estate's grant counter for that recipient. */
  | {
      readonly kind: 'grant';
      readonly to: MemberId;
      readonly counter: number;
      readonly record: SignedRecord;
      readonly generation?: number;
      /** Grants a block in hold-down, instead of reserve. Needs feature level 5. */
      readonly rest?: true;
      /** Grants the open block that is earmarked for this handover target, instead of reserve. */
      readonly promisedTo?: HandoverTarget;
      /** Grants the committed block that has exactly these durable addresses, instead of reserve. */
      readonly durableKeys?: string;
      readonly durableNames?: string;
    }
  /** Accepts a grant from the member `from`. `counter` must be one above the estate's grant counter for that donor. */
  | {
      readonly kind: 'accept';
      readonly from: MemberId;
      readonly counter: number;
      readonly record: SignedRecord;
      readonly rest?: true;
      readonly generation?: number;
      readonly promisedTo?: HandoverTarget;
      readonly durableKeys?: string;
      readonly durableNames?: string;
    }
  /** Drops a prefix, even if it has open blocks, because an authority resolved a dispute in another member's favour. */
  | { readonly kind: 'yield'; readonly pool: string; readonly prefix: Cidr }
  /** Records that the member `to` has accepted every grant up to `counter`. */
  | { readonly kind: 'acknowledged'; readonly to: MemberId; readonly counter: number }
  | EarmarkChange
  | DurableChange
  | AddPoolChange
  | CoalesceChange
  | Recovery
  | Census;

/** Earmarks a committed block for the target of a handover, or cancels that earmark. */
export interface EarmarkChange {
  readonly kind: 'promise' | 'cancelPromise';
  readonly pool: string;
  readonly block: Cidr;
  readonly promisedTo: HandoverTarget;
  /** With `cancelPromise`: the target was forgotten, so the block begins a hold-down. */
  readonly rest?: true;
}

/** A durable address and the name that holds it. */
export interface DurableBinding {
  readonly pool: string;
  readonly block: Cidr;
  /** A hash of the name. A suffix such as `-2` marks an inherited address of a name that the heir already had. */
  readonly key: string;
  /** The address's position in the block, in hexadecimal. */
  readonly offset: string;
}

/**
 * Creates or removes the durable binding of an address in an open block. `nameDurable` adds the readable name to a
 * binding that has only the name's hash.
 */
export interface DurableChange extends DurableBinding {
  readonly kind: 'bindDurable' | 'unbindDurable' | 'nameDurable';
  /** The escaped name, which the register stores if it has room. Needs feature level 4. */
  readonly durableName?: string;
}

/** Adds or grows a pool, by a record of kind `pool` for the holding that contains the keystone. */
export interface AddPoolChange {
  readonly kind: 'addPool';
  readonly record: SignedRecord;
}

/**
 * Replaces the records of the holdings that fill a prefix with one `coalesce` record. Guardians of release 0.1.1 cannot
 * read this change.
 */
export interface CoalesceChange {
  readonly kind: 'coalesce';
  readonly record: SignedRecord;
}

/** Why a change does not apply to an estate. */
export type ChangeRefusal = Refusal<
  | 'not-reserve'
  | 'not-committed'
  | 'counter'
  | 'overlap'
  | 'not-owner'
  | 'nothing'
  | 'sealed'
  | 'record'
  | 'shut'
>;

/** The estate after a change, or the reason why the change was refused. */
export type ChangeResult = Result<Estate, ChangeRefusal>;

/** A grant's record, with its recipient and its sequence number among the grants to that recipient. */
export interface NumberedGrant {
  readonly to: MemberId;
  readonly counter: number;
  readonly record: SignedRecord;
}

/** The changes that recover the space of a silent or departed member, or clean up afterwards. */
export type Recovery =
  /** All reserve goes to an heir: one record for each holding, as `reclaimBodies` makes them. */
  | {
      readonly kind: 'reclaim';
      /** If set, the reclaim takes only the parts of the reserve that its records name. */
      readonly isPartial?: true;
      readonly to: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly generation?: number;
    }
  /**
   * Transfers all holdings to an heir, and ends the estate. `counter` is the grant counter of the first record. With
   * `now`, open blocks skip the hold-down. Blocks already in hold-down came from another member, and do not skip it.
   */
  | {
      readonly kind: 'seal';
      readonly to: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly now?: true;
      /** The operator's signed order, if a member other than the owner seals the register. */
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number;
      /** Passes the durable addresses to the heir instead of releasing them. Needs feature level 4. */
      readonly keepsDurable?: true;
      readonly generation?: number;
    }
  /**
   * Takes back a grant whose recipient was sealed without accepting it. If this estate is sealed too, `onward` passes
   * the space to an heir.
   */
  | ({ readonly kind: 'takeBack'; readonly onward?: NumberedGrant & Stamped } & NumberedGrant)
  /** Ends a prefix's hold-down, which makes it reserve unless it is earmarked or has durable addresses. */
  | { readonly kind: 'rested'; readonly pool: string; readonly prefix: Cidr }
  /** Drops the counter of grants from a member. The floor keeps its old grants from being accepted again. */
  | { readonly kind: 'dropCounter'; readonly member: MemberId }
  /** Drops the counter of grants to a departed member, once none of them is in flight. */
  | { readonly kind: 'prune'; readonly member: MemberId };

/** One change of an estate because of a census. */
export type Census =
  /** Bars all further grants to and from a force-forgotten member. Grants in flight to it count as accepted. */
  | { readonly kind: 'shut'; readonly member: MemberId }
  /**
   * Inherits the space of the force-forgotten member `from`. `counter` numbers the first record, and must be one above
   * the estate's counter of grants from that member.
   */
  | {
      readonly kind: 'inherit';
      readonly from: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly rest?: true;
    }
  /** Removes these records from `unpublished`, because the replicated set now has them. */
  | { readonly kind: 'published'; readonly records: readonly RecordId[] };
