/** Every change that an estate can undergo, as plain data: what others do to it, and why one does not apply, too. */
import type { Cidr } from '../address/types.ts';
import type { MemberId } from '../crypto/types.ts';
import type { Order } from '../entries/order.ts';
import type { RecordId, SignedRecord } from '../entries/types.ts';
import type { Refusal, Result } from '../result.ts';
import type { Estate, HandoverTarget, Stamped } from './types.ts';

/** One change of an estate. */
export type Change =
  /** A start of the owner's agent. */
  | { readonly kind: 'boot'; readonly bootNonce: string }
  /** reserve → committed, of one block. */
  | { readonly kind: 'commit'; readonly pool: string; readonly block: Cidr }
  /** committed → reserve, of one block that is gone from the run directory. */
  | { readonly kind: 'release'; readonly pool: string; readonly block: Cidr }
  /** Give reserve away; `counter` is `out[to] + 1`. */
  | {
      readonly kind: 'grant';
      readonly to: MemberId;
      readonly counter: number;
      readonly record: SignedRecord;
      readonly generation?: number;
      /** Grants the committed block that has this promise, instead of reserve. */
      readonly promisedTo?: HandoverTarget;
    }
  /** Take what a grant gives; `counter` is `in[from] + 1`. */
  | {
      readonly kind: 'accept';
      readonly from: MemberId;
      readonly counter: number;
      readonly record: SignedRecord;
      readonly rest?: true;
      readonly generation?: number;
      readonly promisedTo?: HandoverTarget;
    }
  /** An authority ruled that these addresses are others': nothing of them is held here any more, whatever its use was. */
  | { readonly kind: 'yield'; readonly pool: string; readonly prefix: Cidr }
  /** `to` accepted every grant up to `counter`. */
  | { readonly kind: 'acknowledged'; readonly to: MemberId; readonly counter: number }
  | Promising
  | DurableChange
  | Pooling
  | Coalescing
  | Recovery
  | Census;

/** Promises a committed block to the target of a handover, or cancels that promise. */
export interface Promising {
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
  /** A hash of the name. */
  readonly key: string;
  /** The address's position in the block, in hexadecimal. */
  readonly offset: string;
}

/** Makes an address of a committed block durable, or ends that. */
export interface DurableChange extends DurableBinding {
  readonly kind: 'bindDurable' | 'unbindDurable';
}

/** One more pool, by a record of kind `pool` over the holding that has the keystone. */
export interface Pooling {
  readonly kind: 'addPool';
  readonly record: SignedRecord;
}

/** One record of kind `coalesce` in place of those of the holdings that fill its prefix. Guardians of 45f18412 cannot read this change. */
export interface Coalescing {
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

/** An estate, or why there is none. */
export type Changed = Result<Estate, ChangeRefusal>;

/** A record under its counter. */
export interface Numbered {
  readonly to: MemberId;
  readonly counter: number;
  readonly record: SignedRecord;
}

/** One change of an estate by somebody else than its owner, or because of such a change. */
export type Recovery =
  /** All reserve goes to an heir: one record for each holding, as `reclaimBodies` makes them. */
  | {
      readonly kind: 'reclaim';
      /** Only the parts of the reserve that the records name. */
      readonly isPartial?: true;
      readonly to: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly generation?: number;
    }
  /**
   * All holdings go to an heir, and the estate ends. `counter` is that of the first record. `now`: an operator
   * waives the rest of what was committed; what was resting here came from another member, and rests on.
   */
  | {
      readonly kind: 'seal';
      readonly to: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly now?: true;
      /** Of an operator, where others than the owner end it. */
      readonly order?: Order;
      /** The number of durable addresses that the operator agreed to release. */
      readonly releaseDurable?: number;
      readonly generation?: number;
    }
  /** The grant was never accepted: its recipient is sealed. `onward`: a sealed estate keeps nothing. */
  | ({ readonly kind: 'takeBack'; readonly onward?: Numbered & Stamped } & Numbered)
  /** resting → reserve. */
  | { readonly kind: 'rested'; readonly pool: string; readonly prefix: Cidr }
  /** Drops the counter of grants from a member. The floor keeps its old grants from being accepted again. */
  | { readonly kind: 'dropCounter'; readonly member: MemberId }
  /** Drops the counter of grants to a departed member, once none of them is in flight. */
  | { readonly kind: 'prune'; readonly member: MemberId };

/** One change of an estate because of a census. */
export type Census =
  /** Nothing more is taken from this member or given to it; what was on its way to it is its own now. */
  | { readonly kind: 'shut'; readonly member: MemberId }
  /** Take over what a member had that was given up; `counter` is `in[from] + 1`, that of the first record. */
  | {
      readonly kind: 'inherit';
      readonly from: MemberId;
      readonly counter: number;
      readonly records: readonly SignedRecord[];
      readonly rest?: true;
    }
  /** These records are in the replicated set. */
  | { readonly kind: 'published'; readonly records: readonly RecordId[] };
