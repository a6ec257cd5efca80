/** Recognizes the conditions that only mean "another host does not answer", so that a message can say that once. */

/** A waiting entry of the status, or a finding of `doctor`. */
interface WaitingOrFinding {
  readonly code?: string;
  readonly cause?: string;
  readonly args?: Readonly<Record<string, unknown>>;
}

/** The dial failures of a host or an agent that is off. Others, such as a wrong key, have their own remedies. */
const noAnswerFaults: ReadonlySet<unknown> = new Set(['refused', 'unreachable', 'no-answer']);

const outageConditions: ReadonlySet<string> = new Set([
  'start/no-quorum',
  'start/confirmation',
  'start/offline',
  'start/offline-expired',
  'quorum/unreachable',
  'space/no-quorum',
  'peer/isolated',
]);

/** True for a connection that failed because no agent answered. */
export function isUnansweredDial({ code, cause, args }: WaitingOrFinding): boolean {
  return code === 'connection' && (cause === 'all-moved' || noAnswerFaults.has(args?.['fault']));
}

/** True for a connection that failed because another member, possibly this one, has the address now. */
export function isAddressReassigned({ code, args }: WaitingOrFinding): boolean {
  return code === 'connection' && ['wrong-identity', 'same-address'].includes(`${args?.['fault']}`);
}

/** True for a condition that ends when the other hosts answer again. */
export function isCausedByOutage({ code, cause }: WaitingOrFinding): boolean {
  return outageConditions.has(`${code}/${cause}`);
}

/** True for a shortage of addresses on a node that reaches no other member to ask. */
export function lacksDonors({ code, args }: WaitingOrFinding): boolean {
  return code === 'space' && args?.['donors'] === 'unreachable';
}

/** The first address or host name that a member advertises. IPv6 comes last, because it is the longest. */
export function hostAddress(dial: readonly string[]): string {
  const multiaddr = dial.find((each) => !each.startsWith('/ip6/')) ?? dial[0];
  return multiaddr?.split('/')[2] ?? '';
}

/** Names a host with its address, if it advertises one: `h1 (192.168.1.10)`. */
export function hostText(name: string, dial: readonly string[] = []): string {
  const address = hostAddress(dial);
  return address === '' ? name : `${name} (${address})`;
}
