/**
 * Resolves the names of peers with at most one of Node's shared threads. Node runs only two system lookups at a time,
 * and cannot cancel one, so retries for a name without an answer would queue up in front of the program's own lookups.
 * While the one system lookup is slow, names are resolved without a thread.
 */
import type { LookupAddress, LookupOptions } from 'node:dns';
import { lookup } from 'node:dns/promises';
import type { LookupFunction } from 'node:net';
import { lookUpDirectly } from './directLookup.ts';

type Addresses = readonly LookupAddress[];

/** A system lookup counts as slow after this many milliseconds. */
const slowLookupMs = 500;

interface SystemLookup {
  readonly question: string;
  readonly answer: Promise<Addresses>;
  /** Resolves to false when the lookup ends, or to true once it is slow. */
  readonly isSlow: Promise<boolean>;
}

let activeLookup: SystemLookup | undefined;

/** Returns the addresses of a host. Rejects with the codes of `dns.lookup`. */
export async function lookUpHost(host: string, options: LookupOptions = {}): Promise<Addresses> {
  const lookupKey = `${host} ${options.family ?? 0}`;
  let directLookup: Promise<Addresses> | undefined;
  for (;;) {
    activeLookup ??= startSystemLookup(lookupKey, host, options);
    const current = activeLookup;
    const isSameLookup = current.question === lookupKey;
    if (await current.isSlow) {
      directLookup ??= lookUpDirectly(host, options.family);
      // Without a direct answer, go on waiting: only the system knows names from other sources, such as mDNS.
      const systemLookupEnded = current.answer.then(
        () => undefined,
        () => undefined,
      );
      const found = await Promise.race([
        systemLookupEnded,
        directLookup.then((all) => (all[0] ? all : systemLookupEnded)),
      ]);
      if (found !== undefined) return found;
    }
    if (isSameLookup) return current.answer;
  }
}

function startSystemLookup(question: string, host: string, options: LookupOptions): SystemLookup {
  const answer = lookup(host, { ...options, all: true });
  const isSlow = new Promise<boolean>((resolve) => {
    const timer = setTimeout(resolve, slowLookupMs, true);
    const end = (): void => {
      activeLookup = undefined;
      clearTimeout(timer);
      resolve(false);
    };
    answer.then(end, end);
  });
  return { question, answer, isSlow };
}

/** The `lookup` option of `net.connect`. */
export const socketLookup: LookupFunction = (host, options, done) => {
  lookUpHost(host, options).then(
    (all) =>
      options.all ? done(null, [...all]) : done(null, all[0]?.address ?? '', all[0]?.family),
    // Copy the error, because sockets share it and libp2p extends its message.
    ({ message, code }) => done(Object.assign(new Error(message), { code }), ''),
  );
};
