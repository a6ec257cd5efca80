/** Tries whether somebody listens, without a word to whoever does. */
import { connect } from 'node:net';

const timeoutMs = 1500;

const words: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there',
  EHOSTUNREACH: 'no host answers there',
  ENETUNREACH: 'there is no route to it',
  ENOTFOUND: 'the host name does not resolve',
};

/** Where a multiaddr of an agent leads; undefined for one without a port. Whoever listens anywhere listens on loopback. */
export function endpointOf(
  multiaddr: string,
): { readonly host: string; readonly port: number } | undefined {
  const [, family, host = '', port = '0'] = /^\/(\w+)\/([^/]+)\/tcp\/(\d+)/.exec(multiaddr) ?? [];
  if (family === undefined || port === '0') return undefined;
  const here = { '0.0.0.0': '127.0.0.1', '::': '::1' }[host];
  return { host: here ?? host, port: Number(port) };
}

/** Why there is no connection, in words; undefined where there is one. */
export function tryConnect(host: string, port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: timeoutMs });
    const end = (problem: string | undefined): void => {
      socket.destroy();
      resolve(problem);
    };
    socket.once('connect', () => end(undefined));
    socket.once('timeout', () => end('no answer; a firewall may be dropping the port'));
    socket.once('error', ({ code = '', message }: NodeJS.ErrnoException) =>
      end(words[code] ?? message),
    );
  });
}
