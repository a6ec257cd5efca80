import type { Refusal } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/crypto';
import type { Dialled } from './target.ts';
import type { DialFault } from './types.ts';

/** What the redialer needs of the world. */
export interface RedialOptions {
  readonly self: MemberId;
  readonly dial: (addresses: readonly string[]) => Promise<Dialled>;
  readonly isConnected: (member: MemberId) => boolean;
  /** True where there is room for one more visit, or is now. */
  readonly makeRoom: () => boolean;
  readonly onFault: (where: string, refusal: Refusal<DialFault>) => void;
  readonly random: () => number;
}
