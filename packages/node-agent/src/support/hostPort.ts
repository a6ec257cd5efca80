/** Converts addresses as people write them to multiaddrs. Any other text stays as it is, and a later check refuses it. */
import { parseAddress } from '@hedgerow/core/address';

type AddressOptions = {
  readonly [Name in 'listen' | 'advertise' | 'peers']?: readonly string[] | undefined;
};

/** Converts each `HOST:PORT` in the options `listen`, `advertise` and `peers`, whose types must have been checked. */
export function withMultiaddrs<Options extends AddressOptions>(options: Options): Options {
  const { listen, advertise, peers } = options;
  return {
    ...options,
    ...(listen && { listen: listen.flatMap((text) => listenMultiaddrs(text)) }),
    ...(advertise && { advertise: advertise.map((text) => multiaddrOf(text)) }),
    ...(peers && { peers: peers.map((text) => multiaddrOf(text)) }),
  };
}

/** Converts a value of `listen` to multiaddrs. A port without a host means all interfaces. */
export function listenMultiaddrs(text: string, defaultPort?: string): readonly string[] {
  const port = /^:?(\d+)$/.exec(text)?.[1];
  if (port !== undefined) return [`/ip4/0.0.0.0/tcp/${port}`, `/ip6/::/tcp/${port}`];
  return [multiaddrOf(text.replace(/^localhost(?=:)/, '127.0.0.1'), defaultPort)];
}

/**
 * Converts `HOST:PORT`, or an IP address and `defaultPort`, to a multiaddr. IPv6 needs brackets, because the end of `fd00::1:4710`
 * may or may not be a port.
 */
export function multiaddrOf(text: string, defaultPort?: string): string {
  const [, bracketedHost, bareHost, port] =
    /^(?:tcp:\/\/)?(?:\[([^\]]+)\]|([\w.-]+))(?::(\d+))?$/.exec(text) ?? [];
  const host = bracketedHost ?? bareHost ?? '';
  const address = parseAddress(host);
  if (address.ok && (port ?? defaultPort) !== undefined)
    return `/ip${address.value.family}/${host}/tcp/${port ?? defaultPort}`;
  const isName = bareHost !== undefined && /[a-z][^.]*\.?$/i.test(bareHost);
  return isName && port !== undefined ? `/dns/${host}/tcp/${port}` : text;
}
