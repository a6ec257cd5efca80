/** Fills an empty state directory. It founds a cluster only on request, and only if nothing suggests that one exists. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { type Result, refuse } from '@hedgerow/core';
import type { Pool } from '@hedgerow/core/pool';
import { initCluster } from '../agent/setup/initCluster.ts';
import { joinForKey } from '../agent/setup/joinCluster.ts';
import type { IpamOptions } from '../contract/ipam.ts';
import { newTokenAdvice } from '../identity/token/index.ts';
import { nextTurn } from '../support/turns.ts';
import { parseAgentAddress } from '../transport/agentAddress.ts';
import { aborted, withPublicCode } from './errors.ts';
import { type Invitation, storeAuthorityKey } from './invitation.ts';

/** A peer that accepts no connection within this many milliseconds counts as absent. */
const probeMs = 3_000;

/** Joins the cluster of the invitation or, with `create`, founds one. */
export async function joinOrFound(
  options: IpamOptions,
  pools: readonly Pool[],
  invitation: Invitation | undefined,
): Promise<Result<unknown>> {
  const { stateDir, create, cluster = 'ipam', peers = [], signal } = options;
  if (invitation !== undefined) {
    // Load the network code in steps. Otherwise the join would load all of it and dial in one turn of the event loop.
    await nextTurn();
    const { preloadLibp2p } = await import('../transport/index.ts');
    await preloadLibp2p();
    const { token, voucher } = invitation;
    const joined = await joinForKey(
      { stateDir, token, ...(signal && { signal }) },
      voucher && { voucher, store: (key) => storeAuthorityKey(stateDir, key) },
    );
    return withPublicCode(withInviteAdvice(joined), 'cannot-join');
  }
  if (!create)
    return refuse(
      'state-missing',
      `${stateDir} holds no replica. If it should, check that its volume is mounted. To add this replica to a cluster, set \`join\` to the result of invite() on a running one. To found a new cluster, set \`create\` for one start.`,
    );
  if (options.join === '')
    return refuse(
      'bad-option',
      '`join` is empty, as if its secret were missing, so no cluster was founded. Pass an invitation, or omit `join` to found one.',
    );
  if (pools.length === 0)
    return refuse('bad-option', '`create` needs `pools`, such as ["vpn=10.8.0.0/20"].');
  const answers = await Promise.all(peers.map((peer) => isListening(peer, signal)));
  if (signal?.aborted) return aborted();
  const running = peers.find((_, at) => answers[at]);
  if (running !== undefined)
    return refuse(
      'cluster-exists',
      `${stateDir} is empty, but the peer ${running} already runs. No cluster was founded, because it would allocate the same addresses. Set \`join\` to the result of invite() on that replica.`,
    );
  return initCluster({ stateDir, cluster, pools });
}

/**
 * Replaces a sponsor's advice to create a new token with advice to call `invite`, because a plain token would give the
 * replica no authority key.
 */
function withInviteAdvice<T>(joined: Result<T>): Result<T> {
  if (joined.ok) return joined;
  const { code, message } = joined.error;
  return refuse(code, message.replaceAll(newTokenAdvice, 'Call invite() on a running replica.'));
}

async function isListening(peer: string, signal: AbortSignal | undefined): Promise<boolean> {
  const [host, port] = parseAgentAddress(peer).getComponents();
  const socket = connect({ host: host?.value, port: Number(port?.value), timeout: probeMs });
  socket.on('timeout', () => socket.destroy(new Error('timeout')));
  try {
    await once(socket, 'connect', { signal });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
