/**
 * A member that was taken out hears of it from each member that it is connected to, once more when it comes back. By gossip alone it
 * might not: where an entry before that one is missing, it would have to ask for it, and nobody answers it any more. One that is
 * honest stops then.
 */
import type { Env } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { encodeEntry } from '@hedgerow/core/entries';
import type { Transport } from '../../transport/index.ts';

/** Tells it the word of the authority, after what made that one an authority; nothing where it was not taken out. */
export async function tellRevoked(
  env: Env,
  transport: Pick<Transport, 'orderLeave'>,
  member: MemberId,
): Promise<void> {
  for (const entry of env.replica.admissions.proofOfEnd(member)) {
    if (!(await transport.orderLeave(member, encodeEntry(entry)))) return;
  }
}
