/**
 * Gives the TCP connection a short timeout of its own. The handshake that follows needs a long timeout, which would
 * otherwise be spent on every address that drops packets. Knowing which of the two timed out also shows whether a
 * firewall can be the cause.
 */
import type { Connection, DialTransportOptions, Upgrader } from '@libp2p/interface';
import { tcp } from '@libp2p/tcp';
import { setAdaptiveTimeout, withAdaptiveTimeout } from './adaptiveTimeout.ts';
import { socketLookup } from './hostLookup.ts';
import { handshakeTimeoutMs, roundTripsTimeoutMs } from './protocols.ts';

/** The peer accepted the TCP connection, and the handshake timed out. */
export class SlowHandshakeError extends Error {
  override readonly name = 'SlowHandshakeError';
}

/** libp2p passes these on to `node:net`, although its types do not list them. */
const socketOptions: { readonly dialOpts: object; readonly listenOpts: object } = {
  dialOpts: { lookup: socketLookup },
  // Workers of Node's `cluster` would otherwise share a port, and get each other's connections.
  listenOpts: { exclusive: true },
};

/** Creates the TCP transport for libp2p's `transports` option. */
export function tcpWithStageTimeouts(maxConnections: number): ReturnType<typeof tcp> {
  return (components) => {
    const transport = tcp({ maxConnections, ...socketOptions })(components);
    const dial = transport.dial.bind(transport);
    const createListener = transport.createListener.bind(transport);
    transport.dial = (address, options: DialTransportOptions) =>
      withAdaptiveTimeout(handshakeTimeoutMs, (timeout) => {
        const signal = AbortSignal.any([options.signal, timeout]);
        return dialWithConnectTimeout((stageOptions) => dial(address, stageOptions), {
          ...options,
          signal,
        });
      });
    transport.createListener = (options) =>
      createListener({ ...options, upgrader: withInboundTimeout(options.upgrader) });
    return transport;
  };
}

function dialWithConnectTimeout(
  dial: (options: DialTransportOptions) => Promise<Connection>,
  options: DialTransportOptions,
): Promise<Connection> {
  const connecting = new AbortController();
  // The kernels open the TCP connection however slow the agents are, so this timeout has the multiplier 1.
  const cancel = setAdaptiveTimeout(
    roundTripsTimeoutMs(1),
    () => connecting.abort(),
    () => 1,
  );
  const upgradeOutbound: Upgrader['upgradeOutbound'] = (connection) => {
    cancel();
    return options.upgrader.upgradeOutbound(connection, options).catch((cause: Error) => {
      throw options.signal.aborted ? new SlowHandshakeError('', { cause }) : cause;
    });
  };
  const upgrader = { upgradeOutbound } as Upgrader;
  const signal = AbortSignal.any([options.signal, connecting.signal]);
  return dial({ ...options, signal, upgrader }).finally(cancel);
}

/** Wraps an upgrader so that it aborts an inbound connection whose handshake takes too long. */
function withInboundTimeout(upgrader: Upgrader): Upgrader {
  const upgradeInbound: Upgrader['upgradeInbound'] = (connection, options) => {
    const cancel = setAdaptiveTimeout(handshakeTimeoutMs, () =>
      connection.abort(new SlowHandshakeError()),
    );
    return upgrader.upgradeInbound(connection, options).finally(cancel);
  };
  return { upgradeInbound } as Upgrader;
}
