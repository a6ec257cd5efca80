// Translates network errors into messages that say what they mean and what to do. libp2p's own errors name low-level
// symptoms, and may be nested.
import { type Refusal, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { type AdviceTexts, commandAdvice, type Reader } from '../wording/advice.ts';
import { maxRoundTripMs } from './protocols.ts';
import type { DialFault } from './types.ts';

/** A fault, the pattern that recognizes it in an error, and its message. The first match in a list wins. */
interface FaultPattern<Fault extends string> {
  readonly fault: Fault;
  readonly pattern: RegExp;
  readonly message: (where: string, advice: AdviceTexts) => string;
}

const dialFaults: readonly FaultPattern<DialFault>[] = [
  {
    fault: 'wrong-key',
    pattern: /WrongKeyError/,
    message: (where, advice) =>
      `wrong key: the agent at ${where} has another pre-shared key. It belongs to another cluster, or the ` +
      `key was rotated after the token was created or while one of the two hosts was off. ${advice.wrongKey}`,
  },
  {
    fault: 'self',
    pattern: /dial self/i,
    message: (where) => `${where} is this host itself, and is skipped.`,
  },
  {
    fault: 'same-address',
    pattern: /SameAddressError/,
    message: (where) =>
      `the last known address of the other host (${where}) belongs to this host, and no other is known. This ` +
      'host waits for it to connect. If both hosts have that address, start the agent there ' +
      'with a unique address in `advertise`.',
  },
  {
    fault: 'wrong-identity',
    pattern: /does not match expected|UnexpectedPeerError|expected remote|did not match/i,
    message: (where) =>
      `the agent at ${where} is not the host expected there: another host now has that address. This host ` +
      'will connect when the host announces its new address. If that host was reinstalled or restored, forget ' +
      'its former member.',
  },
  {
    fault: 'not-admitted',
    pattern: /ConnectionInterceptedError|DialDeniedError|blocked by gater/,
    message: (where) => `the agent at ${where} is temporarily blocked: it violated the protocol.`,
  },
  {
    fault: 'refused',
    pattern: /ECONNREFUSED/,
    message: (where) => `nothing listens at ${where}: check that an agent runs there on that port`,
  },
  {
    fault: 'unreachable',
    pattern: /EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN|EADDRNOTAVAIL|NoValidAddressesError/,
    message: (where) =>
      `${where} is unreachable: no route, or the name does not resolve. Check the address and the network.`,
  },
  {
    fault: 'no-answer',
    pattern: /SlowHandshakeError/,
    message: (where, advice) =>
      `${where} accepted the connection, but the handshake timed out. The agent there may be stalled by its disk or CPU, ` +
      `or the round trip may exceed the supported ${maxRoundTripMs / 1000} s. ${advice.slowHandshake}`,
  },
  {
    fault: 'not-hedgerow',
    pattern: /NoHandshakeError/,
    message: (where) =>
      `something listens at ${where}, but it does not answer as a Hedgerow agent. Check the port; if it is ` +
      'right, the agent there may have reached its limit of connections.',
  },
  {
    fault: 'no-answer',
    pattern: /TimeoutError|AbortError|ETIMEDOUT|timed? ?out/i,
    message: (where) =>
      `no answer from ${where}: the host may be off or overloaded, a firewall may drop the port, or the round trip may exceed the supported ${maxRoundTripMs / 1000} s.`,
  },
];

const listenFaults: readonly FaultPattern<string>[] = [
  {
    fault: 'address-in-use',
    pattern: /EADDRINUSE/,
    message: (where) =>
      `${where} is in use by another program, perhaps another agent. Stop it, or choose another port ` +
      'with `listen`.',
  },
  {
    fault: 'address-denied',
    pattern: /EACCES|EPERM/,
    message: (where) =>
      `this user may not listen on ${where}. Choose a port above 1023 with \`listen\`.`,
  },
  {
    fault: 'address-unknown',
    pattern: /EADDRNOTAVAIL|EAFNOSUPPORT/,
    message: (where) =>
      `${where} is not an address of this host. Choose a local address, or /ip4/0.0.0.0/tcp/PORT, with \`listen\`.`,
  },
];

/** The error of a dial in which every address led to this node itself. */
export class SameAddressError extends Error {
  override readonly name = 'SameAddressError';
}

/**
 * Explains a failed dial. With several addresses, `error` has one error per address, in order, and the message names
 * only the addresses that had the reported fault. `self` is the dialling node's id, to detect that it reached itself.
 */
export function explainDialFailure(
  error: unknown,
  where: string | readonly string[],
  { self, advice = commandAdvice }: Reader & { readonly self?: MemberId } = {},
): Refusal<DialFault> {
  const addresses = typeof where === 'string' ? [where] : where;
  const errors = error instanceof AggregateError ? error.errors : [error];
  const perAddress = errors.length === addresses.length ? errors : [error];
  const symptoms = perAddress.map((one) => flattenErrorText(one));
  const texts = symptoms.map((text) => (reachedSelf(text, self) ? 'dial self' : text));
  for (const { fault, pattern, message } of dialFaults) {
    const matching = addresses.filter((_, index) =>
      pattern.test(texts[Math.min(index, texts.length - 1)] ?? ''),
    );
    // Report `self` only if every address leads back to this node, because it explains no other address's failure.
    if (matching.length === 0 || (fault === 'self' && matching.length < addresses.length)) continue;
    return { code: fault, message: message(matching.join(', '), advice) };
  }
  const all = addresses.join(', ');
  return { code: 'failed', message: `no connection to ${all}: ${reasonOf(error)}.` };
}

/** True if the handshake error says that it found this node's identity instead of the expected member's. */
function reachedSelf(symptoms: string, self: MemberId | undefined): boolean {
  return self !== undefined && symptoms.includes(`identity key ${self} does not match`);
}

/** Explains a failure to listen, and names the addresses that failed. */
export function explainListenFailure(error: unknown, listen: readonly string[]): Result<never> {
  const symptoms = flattenErrorText(error);
  const failedAddresses = listen.filter((address) => symptoms.includes(`${address}: `));
  const where = (failedAddresses.length > 0 ? failedAddresses : listen).join(', ');
  const known = listenFaults.find(({ pattern }) => pattern.test(symptoms));
  if (known !== undefined)
    return refuse(known.fault, `Cannot listen: ${known.message(where, commandAdvice)}`);
  return refuse('listen-failed', `Cannot listen on ${where}: ${reasonOf(error)}.`);
}

/** A readable reason for any thrown value. Streams may end with an error that has no message, or with no error at all. */
export function reasonOf(error: unknown): string {
  const { message = '', name = '', cause } = (error ?? {}) as Partial<Error>;
  if (message !== '') return message;
  if (cause !== undefined) return reasonOf(cause);
  return name === '' || name === 'Error' ? 'the connection ended without a reason' : name;
}

/** Names, codes and messages of an error and of all errors in it. */
function flattenErrorText(error: unknown, depth = 0): string {
  if (!(error instanceof Error) || depth > 4) return String(error);
  const { name, message, cause } = error;
  const { code, errors } = error as { code?: unknown; errors?: unknown };
  const inner = [...(Array.isArray(errors) ? errors : []), ...(cause === undefined ? [] : [cause])];
  return [
    name,
    String(code ?? ''),
    message,
    ...inner.map((e) => flattenErrorText(e, depth + 1)),
  ].join(' ');
}

/** The refusal of a dial that has no address to try. */
export const nothingToDial: Result<never, Refusal<DialFault>> = {
  ok: false,
  error: { code: 'bad-address', message: 'There is no address to dial.' },
};

/** The log level of a dial fault: `info` if it usually clears by itself, `warn` if an operator must fix it. */
export function logLevelFor(fault: DialFault): 'info' | 'warn' {
  return fault === 'refused' || fault === 'no-answer' || fault === 'self' ? 'info' : 'warn';
}

/** The message for an address in `replicas` that accepts a connection, but no member. */
export function notJoinedText(where: string): string {
  return `the listed replica at ${where} has not joined yet. If this lasts, check that no other program has its port.`;
}

/** The logged reason for blocking a peer whose gossip was rejected. */
export const rejectedGossipReason =
  'it relayed an update that is malformed or not signed, or it was revoked';

/** The message for a member of this cluster that shares no protocol version with this node. */
export function otherVersionText(where: string): string {
  return (
    `other version: the agent at ${where} has no protocol version in common with this agent. Upgrade the ` +
    'older of the two.'
  );
}
