/** The members whose hosts have addresses inside a pool. Most clusters have none, and the agent asks once a minute. */
import type { MemberId } from '@hedgerow/core/crypto';
import type { MemberBody } from '@hedgerow/core/entries';
import { toldIn } from '../../host/routes/index.ts';
import type { Parts } from './parts.ts';

type Hosts = readonly (readonly [MemberId, MemberBody])[];

/** The last result for each replica, and what it was computed from. */
const last = new WeakMap<object, { readonly from: string; readonly hosts: Hosts }>();

/** Includes departed and revoked members until they are retired. Walks all members only after an announcement, a pool's prefix or the checkpoint has changed. */
export function hostsInPools({ pools, env: { replica } }: Pick<Parts, 'pools' | 'env'>): Hosts {
  const { members, memberChanges, checkpoint } = replica;
  const from = [checkpoint?.id, memberChanges, ...pools.map(({ prefix }) => prefix)].join(' ');
  const known = last.get(replica);
  if (memberChanges !== undefined && known?.from === from) return known.hosts;
  const hosts = [...members].filter(([, body]) =>
    pools.some((pool) => toldIn(pool, body).length > 0),
  );
  last.set(replica, { from, hosts });
  return hosts;
}
