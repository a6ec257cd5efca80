/** Who has published as much as a member may: nothing more of the replicated set is taken from its own mouth. */
import type { Env } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { isFull } from '@hedgerow/core/replica';
import type { Log } from '../../contract/log.ts';

/** True for who may go on publishing here. Says once of each who may not. */
export function createAllowance(
  { replica }: { readonly replica: Pick<Env['replica'], 'published'> },
  log: Pick<Log, 'warn'>,
): (member: MemberId) => boolean {
  const told = new Set<MemberId>();
  return (member) => {
    const published = replica.published(member);
    if (!isFull(published)) return true;
    if (!told.has(member)) {
      told.add(member);
      log.warn(
        { member, ...published },
        'a member exceeded its publishing limit, and its further entries are rejected: it is faulty or ' +
          'compromised. To remove it, run: hedgerow member revoke',
      );
    }
    return false;
  };
}
