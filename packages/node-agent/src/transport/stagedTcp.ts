/**
 * Gives the TCP connection a short timeout of its own. The handshake that follows needs a long timeout, which would
 * otherwise be spent on every address that drops packets. Knowing which of the two timed out also shows whether a
 * firewall can be the cause.
 */
import type { DialTransportOptions, Upgrader } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { allowedMs } from './protocols.ts';

/** The peer accepted the TCP connection, and the handshake timed out. */
export class SlowHandshakeError extends Error {
  override readonly name = 'SlowHandshakeError';
}

/** Creates the TCP transport for libp2p's `transports` option. */
export function stagedTcp(maxConnections: number): ReturnType<typeof tcp> {
  return (components) => {
    const transport = tcp({ maxConnections })(components);
    const dial = transport.dial.bind(transport);
    transport.dial = async (address, options: DialTransportOptions) => {
      const connecting = new AbortController();
      const timer = setTimeout(() => connecting.abort(), allowedMs(1));
      const upgradeOutbound: Upgrader['upgradeOutbound'] = (connection) => {
        clearTimeout(timer);
        return options.upgrader.upgradeOutbound(connection, options).catch((cause: Error) => {
          throw options.signal.aborted ? new SlowHandshakeError('', { cause }) : cause;
        });
      };
      const upgrader = { upgradeOutbound } as Upgrader;
      const signal = AbortSignal.any([options.signal, connecting.signal]);
      return dial(address, { ...options, signal, upgrader }).finally(() => clearTimeout(timer));
    };
    return transport;
  };
}
