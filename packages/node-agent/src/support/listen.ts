/** Parses a configured `host:port` and listens on it. */
import type { Server } from 'node:http';
import { ok, type Result, refuse } from '@hedgerow/core';
import { reportBug } from './bugs.ts';

/** A place to listen. */
export interface Endpoint {
  /** A name or an address, without brackets. Empty: all interfaces. */
  readonly host: string;
  readonly port: number;
}

/** Reads `host:port`, in which an IPv6 address has brackets. */
export function parseEndpoint(text: string): Endpoint {
  const colon = text.lastIndexOf(':');
  const host = text.slice(0, colon).replace(/^\[(.*)\]$/, '$1');
  return { host, port: Number(text.slice(colon + 1)) };
}

/**
 * Starts listening and resolves to the port, which the system chooses for port 0. `serviceName` names the service in the
 * refusal (code `http`).
 */
export function listenOn(
  server: Server,
  { host, port }: Endpoint,
  serviceName: string,
): Promise<Result<number>> {
  return new Promise((resolve) => {
    const onError = (error: Error): void => {
      resolve(
        refuse(
          'http',
          `Cannot serve ${serviceName} on ${host || 'all interfaces'}, port ${port}: ${error.message}`,
        ),
      );
    };
    server.once('error', onError);
    server.listen({ port, host, exclusive: true }, () => {
      server.off('error', onError).on('error', reportBug);
      const address = server.address();
      resolve(ok(typeof address === 'object' && address !== null ? address.port : port));
    });
  });
}
