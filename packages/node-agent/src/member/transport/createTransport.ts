// Creates the parts of a transport and connects them.

import { RateLimiter } from '@libp2p/utils';
import { nextTurn } from '../../support/turns.ts';
import { ConnectionAdmission } from './connectionAdmission.ts';
import { gossipService } from './gossip.ts';
import { Libp2pTransport } from './libp2pTransport.ts';
import { MembershipCheck } from './membershipCheck.ts';
import { rateLimitedLog } from './rateLimitedLog.ts';
import type { Transport, TransportOptions } from './types.ts';

/** A peer with a wrong key keeps retrying, so each host is logged only once in this many seconds. */
const wrongKeyLogSeconds = 600;

/** Loads libp2p in a turn of the event loop of its own, so that its first use stalls the program less. */
export async function preloadLibp2p(): Promise<void> {
  await nextTurn();
  await import('./node.ts');
  await nextTurn();
}

/** Makes a transport; it neither listens nor dials before `start`. */
export async function createTransport(options: TransportOptions): Promise<Transport> {
  // Import libp2p on demand, so that a program which connects to no member never loads it.
  // Loading takes tens of milliseconds, so it gets a turn of the event loop to itself.
  await nextTurn();
  const { createNode, defaultLimits } = await import('./node.ts');
  await nextTurn();
  const log = rateLimitedLog(options.log ?? (() => {}));
  const limits = { ...defaultLimits, ...options.limits };
  const wrongKeyLimiter = new RateLimiter({ points: 1, duration: wrongKeyLogSeconds });
  const membership = new MembershipCheck(options.admits ?? (() => true), options.isGuest);
  const admission = new ConnectionAdmission(limits, membership);
  const node = await createNode(
    {
      gater: admission.gater(),
      key: options.key,
      keys: options.keys,
      pollKey: options.polls?.keys.psk,
      listen: options.listen,
      advertise: options.advertise ?? [],
      limits,
      onWrongKey: (address) => {
        const host = address.split('/', 3).join('/');
        if (wrongKeyLimiter.penalty(host).consumedPoints > 1) return;
        log('warn', `wrong key: rejected ${host}, which has another pre-shared key`);
      },
    },
    gossipService(membership),
  );
  return new Libp2pTransport(options, node, limits, log, admission);
}
