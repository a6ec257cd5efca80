/** What is doubtful about a token, for whoever just made it. */
import { decodeToken } from './token.ts';

const loopback = /^\/(ip4\/127\.|ip6\/::1\/|dns[46]?\/localhost\/)/;

/** One sentence when nobody but this host can use it. */
export function tokenWarnings(text: string): readonly string[] {
  const token = decodeToken(text);
  if (!token.ok || !token.value.dial.every((address) => loopback.test(address))) return [];
  return [
    'the token works on this host only: it has no address that other hosts can connect to. Set ' +
      '`advertise` to an address on which this agent listens (see `listen`), as in ' +
      '/ip4/ADDRESS/tcp/PORT.',
  ];
}
