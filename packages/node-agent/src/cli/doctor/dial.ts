/** Tests whether a TCP port accepts connections. */
import { connect } from 'node:net';
import type { Refusal } from '@hedgerow/core';

const connectTimeoutMs = 1500;

const connectErrorTexts: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there',
  EHOSTUNREACH: 'no host answers there',
  ENETUNREACH: 'there is no route to it',
  ENOTFOUND: 'the host name does not resolve',
};

/** The host and port of a multiaddr; undefined without a port. A wildcard address becomes loopback. */
export function endpointOf(
  multiaddr: string,
): { readonly host: string; readonly port: number } | undefined {
  const [, family, host = '', port = '0'] = /^\/(\w+)\/([^/]+)\/tcp\/(\d+)/.exec(multiaddr) ?? [];
  if (family === undefined || port === '0') return undefined;
  const loopback = { '0.0.0.0': '127.0.0.1', '::': '::1' }[host];
  return { host: loopback ?? host, port: Number(port) };
}

/** Opens a connection and sends nothing. Resolves to the reason for a failure, or undefined on success. */
export function tryConnect(host: string, port: number): Promise<Refusal | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: connectTimeoutMs });
    const finish = (problem: Refusal | undefined): void => {
      socket.destroy();
      resolve(problem);
    };
    socket.once('connect', () => finish(undefined));
    socket.once('timeout', () =>
      finish({ code: 'ETIMEDOUT', message: 'no answer; a firewall may be dropping the port' }),
    );
    socket.once('error', ({ code = '', message }: NodeJS.ErrnoException) =>
      finish({ code, message: connectErrorTexts[code] ?? message }),
    );
  });
}
