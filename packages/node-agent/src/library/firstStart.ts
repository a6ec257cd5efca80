/** Fills an empty state directory. It founds a cluster only on request, and only if nothing suggests that one exists. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { LibraryKind } from '@hedgerow/core/internal/diagnostics';
import type { IpamOptions, IpamResult } from '../contract/ipam.ts';
import type { PortSharing } from '../member/runtime/parts.ts';
import { initCluster } from '../member/setup/initCluster.ts';
import { type JoinOptions, joinWithKeyRequest } from '../member/setup/joinCluster.ts';
import { refuseEphemeralFounder } from '../member/wording/ephemeral.ts';
import { nextTurn } from '../support/turns.ts';
import { withPublicCode } from './errors.ts';
import { type Invitation, refuseDamagedInvitation, storeAuthorityKey } from './invitation.ts';
import type { Settings } from './options.ts';
import { claimFounding } from './soleFounder.ts';

/** Joins the cluster of the invitation or, with `create`, founds one. A founder may hold its port for its agent. */
export async function joinOrFoundCluster(
  options: IpamOptions,
  { agent: { ephemeral }, pools, invitation, role }: Settings,
): Promise<Result<PortSharing>> {
  const { stateDir, create, cluster = 'ipam' } = options;
  if (invitation !== undefined) {
    const joined = await joinInvited({ ...options, ephemeral }, invitation, role.kind);
    return joined.ok ? ok({}) : joined;
  }
  const noun = role.kind;
  if (!create)
    return refuse(
      'state-missing',
      `${stateDir} holds no ${noun}. If it should, check that its volume is mounted. To add this ${noun} to a cluster, set \`join\` to the result of invite() on a running one. To found a new cluster, set \`create\` for one start.`,
    );
  if (options.join === '')
    return refuse(
      'bad-option',
      '`join` is empty, as if its secret were missing, so no cluster was founded. Pass an invitation, or omit `join` to found one.',
    );
  if (ephemeral) return refuseEphemeralFounder('pass `join` instead of `create`');
  if (pools.length === 0)
    return refuse('bad-option', '`create` needs `pools`, such as ["vpn=10.8.0.0/20"].');
  const claimed = await claimFounding(options);
  if (!claimed.ok) return claimed;
  const releasePort = claimed.value;
  const founded = initCluster({ stateDir, cluster, pools });
  if (founded.ok) return ok({ release: releasePort });
  await releasePort();
  return founded;
}

/** Joins through a replica that the invitation or `peers` names. Codes: `cannot-join`, `aborted`, `storage`. */
export async function joinInvited(
  { stateDir, peers, signal, ephemeral }: IpamOptions & Pick<JoinOptions, 'ephemeral'>,
  { token, voucher }: Invitation,
  kind: LibraryKind,
): Promise<IpamResult<unknown>> {
  // Load the network code in steps. Otherwise the join would load all of it and dial in one turn of the event loop.
  await nextTurn();
  const { preloadLibp2p } = await import('../member/transport/index.ts');
  await preloadLibp2p();
  const { callAdvice } = await import('./audience.ts');
  const joined = await joinWithKeyRequest(
    { stateDir, token, ephemeral, ...(signal && { signal }) },
    voucher && { voucher, store: (key) => storeAuthorityKey(stateDir, key) },
    { peers, kind, advice: callAdvice },
  );
  const isDamaged = !joined.ok && joined.error.code === 'token-malformed';
  return withPublicCode(isDamaged ? refuseDamagedInvitation() : joined, 'cannot-join', kind);
}
