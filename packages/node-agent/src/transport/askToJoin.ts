// Begins a join. It asks the members in the token, and the members that they refer to, until one admits this node.
import { ok, type Refusal, type Result } from '@hedgerow/core';
import type { Libp2p } from 'libp2p';
import type { AgentKey } from '../identity/keys/index.ts';
import { explainDial } from './failures.ts';
import { sendJoinRequest, type Welcome } from './joinExchange.ts';
import { parseDialAddress } from './multiaddrs.ts';
import { joinProtocol, joinWithLevelProtocol } from './protocols.ts';
import type { JoinQuestion } from './types.ts';

/** The maximum number of addresses to try, including those in the token. */
const maxPlaces = 64;

/** The arguments of `requestJoin`. */
interface RequestJoinOptions {
  /** Multiaddrs of members, in the order in which they are tried. */
  readonly dial: readonly string[];
  readonly psk: Uint8Array;
  readonly question: JoinQuestion;
  /** The key of the joining node. */
  readonly key: AgentKey;
  /** Called after connecting to a member, before the join request is sent. If it refuses, the request is not sent. */
  readonly beforeRequest: () => Result<void>;
  /** Cancels the join. */
  readonly signal?: AbortSignal;
}

/** A refusal, with the address of the member that sent it. */
interface MemberRefusal extends Refusal {
  readonly place?: string;
}

/** The outcome at one address. `isDefinite` marks a definite refusal, as opposed to a failure to communicate. */
type Answered =
  | { readonly welcome: Welcome }
  | { readonly elsewhere: readonly string[] }
  | { readonly refusal: MemberRefusal; readonly isDefinite: boolean };

/**
 * Asks members until one admits this node. If none does, the refusal lists the members' refusals, and has the code of
 * the last. If no member refused, it reports the failed connections instead, and sets `isUnheard`. A member may then
 * have admitted this node although its reply was lost.
 */
export async function requestJoin(
  options: RequestJoinOptions,
): Promise<Result<Welcome, Refusal & { readonly isUnheard: boolean }>> {
  const { createBareNode, defaultLimits } = await import('./node.ts');
  const node = await createBareNode({
    key: options.key,
    keys: () => [options.psk],
    listen: [],
    advertise: [],
    limits: defaultLimits,
    onWrongKey: () => {},
  });
  const places = [...options.dial];
  const contacted = new Set<string>();
  const refusals: MemberRefusal[] = [];
  const failures: MemberRefusal[] = [];
  let isSentOn = false;
  try {
    await node.start();
    for (const place of places) {
      const answered = await requestAtAddress(node, place, options, contacted);
      if (options.signal?.aborted) break;
      if (answered === undefined) continue;
      if ('welcome' in answered) return ok(answered.welcome);
      if ('refusal' in answered) (answered.isDefinite ? refusals : failures).push(answered.refusal);
      else {
        isSentOn = true;
        places.push(...newOf(answered.elsewhere, places));
      }
    }
  } finally {
    await node.stop();
  }
  if (options.signal?.aborted) return { ok: false, error: { ...abortedRefusal, isUnheard: true } };
  const why = summary(refusals, failures, isSentOn);
  return { ok: false, error: { ...why, isUnheard: refusals.length === 0 } };
}

/** The refusal for a cancelled join. A member may already have admitted this node, so the prepared state is kept. */
const abortedRefusal: Refusal = {
  code: 'aborted',
  message:
    'Cannot join: the caller stopped waiting for an answer. You can retry with the same token.',
};

function newOf(referred: readonly string[], known: readonly string[]): readonly string[] {
  return referred.filter((place) => !known.includes(place)).slice(0, maxPlaces - known.length);
}

/**
 * Joins the distinct messages. If there are several, each names its member's address, since members may disagree, for
 * example on the time.
 */
function messagesOf(errors: readonly MemberRefusal[]): string {
  const all = new Map(errors.map((each) => [each.message, each]));
  const isOne = all.size === 1;
  return [...all.values()]
    .map(({ message, place }) => (isOne || place === undefined ? message : `${place}: ${message}`))
    .join(isOne ? '' : '\n  ');
}

/**
 * Builds the refusal of a join from the members' refusals (`refusals`) or, if there are none, from the failed connections.
 * `isSentOn` is true if a member that may not admit nodes referred this node to other members.
 */
function summary(
  refusals: readonly MemberRefusal[],
  failures: readonly MemberRefusal[],
  isSentOn: boolean,
): Refusal {
  const errors = refusals.length > 0 ? refusals : failures;
  const messages = messagesOf(errors);
  if (refusals.length > 0 || !isSentOn) {
    const code = errors.at(-1)?.code ?? 'bad-address';
    const message = `Cannot join: ${messages || 'there is no address to connect to.'}`;
    if (refusals.length > 0 || errors.length === 0) return { code, message };
    const advice =
      'If the hosts in the token are permanently off, create a new token on a running operator.';
    return { code, message: `${message.replace(/\.?$/, '.')} ${advice}` };
  }
  return {
    code: 'no-sponsor',
    message:
      'Cannot join: only hosts that may not admit others answered. Start the agent of a founder or a ' +
      'sponsor ("hedgerow member ls" lists them). If none remains, create a token for this host on ' +
      'any host, with ' +
      `\`authorityKey\`, and with \`member\` set to the id that "hedgerow key" prints here. ${messages}`.trimEnd(),
  };
}

/** Sends the join request to the member at this address. Undefined if that member already answered at another address. */
async function requestAtAddress(
  node: Libp2p,
  place: string,
  { question, beforeRequest, signal }: RequestJoinOptions,
  contacted: Set<string>,
): Promise<Answered | undefined> {
  const parsed = parseDialAddress(place);
  if (!parsed.ok) return { refusal: parsed.error, isDefinite: false };
  const dialOptions = signal === undefined ? {} : { signal };
  try {
    const connection = await node.dial(parsed.value.address, dialOptions);
    const member = connection.remotePeer.toString();
    if (contacted.has(member)) return undefined;
    const able = beforeRequest();
    if (!able.ok) return { refusal: able.error, isDefinite: true };
    const stream = await connection.newStream([joinWithLevelProtocol, joinProtocol], dialOptions);
    const answer = await sendJoinRequest(stream, question);
    await connection.close();
    if (!answer.ok) {
      const { code, message } = answer.error;
      const isDefinite = code === 'other-network';
      return { refusal: { code, message: `${place}: ${message}` }, isDefinite };
    }
    contacted.add(member);
    if (answer.value.kind === 'welcome') return { welcome: answer.value };
    if (answer.value.kind === 'elsewhere') return { elsewhere: answer.value.dial };
    const { code, message } = answer.value;
    return { refusal: { code, message, place }, isDefinite: true };
  } catch (error) {
    return { refusal: explainDial(error, place), isDefinite: false };
  }
}
