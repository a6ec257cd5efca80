/** The operations that manage join tokens. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Role } from '@hedgerow/core/internal/entries';
import { isRetired } from '@hedgerow/core/internal/replica';
import type { Prepared, TokenMethods, TokenReport } from '../../contract/tokens.ts';
import { checkOptionNames, optional, required } from '../../support/options.ts';
import { createKey, seedOf, signerOf } from '../identity/keys/index.ts';
import {
  decodeInvitation,
  invite,
  type TokenOptions,
  timeText,
  tokenText,
} from '../identity/token/index.ts';
import { tokenDialAddresses, withMemberId } from '../machine/announcement.ts';
import { listenAddresses } from '../runtime/network.ts';
import type { Parts } from '../runtime/parts.ts';
import { rangePools } from '../runtime/poolKinds.ts';
import { namedMember } from '../status/peers.ts';
import type { KnownToken, OpenedState, Store, TokenUse } from '../store/index.ts';
import type { MethodContext } from './guard.ts';
import { revokedSelfMessage } from './members.ts';

/** Creates the agent's methods for join tokens. */
export function tokenMethods({ guard }: MethodContext): TokenMethods {
  const create = guard(createToken, { options: optional.object, prepared: optional.object });
  return {
    createToken: (options = {}, prepared) => create(options, prepared),
    tokens: guard(listTokens, {}),
    revokeToken: guard(revokeToken, { id: required.string }),
  };
}

/** See `Agent.createToken`. */
export function createToken(
  parts: Parts,
  options: TokenOptions,
  prepared?: Prepared,
  nowMs: number = Date.now(),
): Result<string> {
  const namesCheck = checkOptionNames(options, ['ttlMs', 'uses', 'role', 'member']);
  if (!namesCheck.ok) return namesCheck;
  const preparedInvitation = prepared && decodeInvitation(prepared.signed)?.invitation;
  const problem =
    revokedSelfMessage(parts) ??
    barredMemberMessage(parts, preparedInvitation?.member ?? options.member) ??
    demotionMessage(parts, preparedInvitation ?? options) ??
    (prepared === undefined
      ? notAllowedMessage(parts, options.role)
      : unusableTokenMessage(parts, prepared));
  if (problem !== undefined) return refuse('not-allowed', problem);
  const { state, preSharedKeys } = parts;
  const [psk = state.store.identity.psk] = preSharedKeys.keys;
  const signedInvitation = prepared ?? createInvitation(state, options, nowMs);
  const { role, uses } = decodeInvitation(signedInvitation.signed)?.invitation ?? {};
  // A token with a use limit works only on this node, which counts the uses.
  const sponsorAddresses = uses === undefined ? otherSponsorAddresses(parts, role) : [];
  return makeToken(state, [...ownDialAddresses(parts), ...sponsorAddresses], signedInvitation, psk);
}

/** A token names at most this many other sponsors. */
const maxOtherSponsorsInToken = 3;

/** The addresses of some other connected sponsors, so that the token works while this node is off. */
function otherSponsorAddresses(parts: Parts, role: Role | undefined): readonly string[] {
  const { state, env, shell } = parts;
  const sponsors = sponsorsOf(parts, role).filter(
    (member) => member !== state.key.member && shell.state.peers.get(member)?.connected === true,
  );
  const addresses = sponsors.flatMap((member) => {
    const [address] = env.replica.members.get(member)?.dial ?? [];
    return address === undefined ? [] : [withMemberId(address, member)];
  });
  return addresses.slice(0, maxOtherSponsorsInToken);
}

/** The current members that may admit a node in this role. */
function sponsorsOf({ env }: Parts, role: Role = 'member'): readonly MemberId[] {
  const { admissions, registers } = env.replica;
  const members = admissions.members().filter((member) => !registers.isGone(member));
  return members.filter((member) => admissions.mayAdmit(member, role));
}

/** The refusal message if the token is for a revoked or retired member, which can never join again. */
function barredMemberMessage({ env }: Parts, member: MemberId | undefined): string | undefined {
  if (member === undefined) return undefined;
  const isRevoked = env.replica.admissions.isRevoked(member);
  if (!isRevoked && !isRetired(env.replica, member)) return undefined;
  return (
    `${member} ${isRevoked ? 'was revoked' : 'is no longer in the cluster'}, and its key can never join again. On that machine, move the state directory ` +
    'away and use the new id that "hedgerow key" prints. Nothing was changed.'
  );
}

const rolesByRank = ['member', 'sponsor', 'operator'] satisfies readonly Role[];

/** The refusal message if the token would lower a member's role, which would lock out the nodes that it admitted. */
function demotionMessage(
  { env }: Parts,
  { member, role = 'member' }: Pick<TokenOptions, 'member' | 'role'>,
): string | undefined {
  const { admissions, members } = env.replica;
  const currentRole = member === undefined ? undefined : admissions.standing(member)?.role;
  if (
    member === undefined ||
    currentRole === undefined ||
    rolesByRank.indexOf(role) >= rolesByRank.indexOf(currentRole)
  )
    return undefined;
  return (
    `${members.get(member)?.name || member} is already a member, as ${currentRole}. As ${role} it could not admit hosts, and those that it admitted ` +
    'would be locked out. Specify its current role, or remove it with "hedgerow member revoke". ' +
    'Nothing was changed.'
  );
}

/** The refusal message if this node may not admit a node in this role. */
function notAllowedMessage(parts: Parts, role: Role = 'member'): string | undefined {
  const sponsors = sponsorsOf(parts, role);
  if (sponsors.includes(parts.state.key.member)) return undefined;
  const { members } = parts.env.replica;
  const names = sponsors.map((member) => members.get(member)?.name || member).join(' or ');
  const advice =
    names === ''
      ? `No remaining host may do so: specify an authority key with \`authorityKey\`, and ${joiningNodeAdvice}`
      : `Create the token on ${names}, or specify an authority key with \`authorityKey\`, and ${joiningNodeAdvice}`;
  return `This host has no right to add hosts with the role ${role}. ${advice}.`;
}

const joiningNodeAdvice =
  'the new host with `member` and the id that "hedgerow key" prints there. To let this host admit others, give its own id ' +
  '(from the JSON output of "hedgerow status") and the role operator';

/**
 * The refusal message if no member could accept this invitation of an authority. One that names its member needs no
 * sponsor, because the authority has admitted that member itself.
 */
function unusableTokenMessage(parts: Parts, { signed }: Prepared): string | undefined {
  const decoded = decodeInvitation(signed);
  const { member, role, uses } = decoded?.invitation ?? {};
  if (decoded === undefined || role === undefined) return undefined;
  if (!parts.env.replica.admissions.mayAdmit(decoded.issuer, role)) {
    return `This token would not work: it is signed by ${decoded.issuer}, which is not a current authority of this cluster. Nothing was changed.`;
  }
  if (member !== undefined) return undefined;
  const sponsors = sponsorsOf(parts, role);
  if (uses === undefined ? sponsors.length > 0 : sponsors.includes(uses.counter)) return undefined;
  const why =
    sponsors.length === 0
      ? `no remaining host may admit a host as ${role}`
      : `this host would have to count its uses, but has no right to add hosts with the role ${role}. Create it without a limit on uses`;
  const conjunction = sponsors.length === 0 ? '. Name' : ', or specify';
  return `This token would not work: ${why}${conjunction} ${joiningNodeAdvice}. Nothing was changed.`;
}

/** Signs an invitation with this node's key, for a newly generated bearer key. */
export function createInvitation(
  { key, store }: OpenedState,
  options: TokenOptions,
  nowMs: number,
): Prepared {
  const { network } = store.identity;
  const bearerKey = createKey();
  const issuer = { network, signer: signerOf(key), counter: key.member, nowMs };
  const signed = invite(issuer, bearerKey.member, options);
  return options.member === undefined ? { signed, bearer: seedOf(bearerKey) } : { signed };
}

/** Encodes an invitation as a token, and records it in the store. */
export function makeToken(
  { store }: OpenedState,
  dial: readonly string[],
  prepared: Prepared,
  psk: Uint8Array = store.identity.psk,
): Result<string> {
  const decoded = decodeInvitation(prepared.signed);
  if (decoded === undefined)
    return refuse('entry', 'This is not a valid invitation. Nothing was changed.');
  const text = tokenText({ psk, dial, ...prepared });
  if (!text.ok) return text;
  const noteResult = store.recordToken({ id: decoded.invitation.id, invitation: prepared.signed });
  return noteResult.ok ? text : noteResult;
}

function ownDialAddresses({ state, transport, options, env }: Parts): readonly string[] {
  const { advertise = [] } = options;
  const endpoints = {
    advertise,
    listen: listenAddresses(options),
    listening: transport.addresses(),
  };
  const addresses = tokenDialAddresses(endpoints, rangePools({ env }));
  return advertise.length > 0
    ? addresses
    : addresses.map((at) => withMemberId(at, state.key.member));
}

/** See `Agent.tokens`. */
function listTokens(parts: Parts, nowMs: number = Date.now()): Result<readonly TokenReport[]> {
  const tokens = parts.state.store.tokens();
  return tokens.ok ? ok(tokens.value.flatMap((token) => tokenReport(parts, token, nowMs))) : tokens;
}

/** See `Agent.revokeToken`. */
function revokeToken(parts: Parts, text: string): Result<TokenReport> {
  const tokens = listTokens(parts);
  if (!tokens.ok) return tokens;
  const found = tokens.value.filter(
    ({ id }) => id === text || (text !== '' && id.startsWith(text)),
  );
  const [token, ...others] = found;
  if (token === undefined || others.length > 0) {
    const matchCountText = token === undefined ? 'No token' : 'More than one token';
    return refuse(
      'unknown-token',
      `${matchCountText} of this host has an id that starts with "${text}": "hedgerow token ls" lists them. Nothing was changed.`,
    );
  }
  const revoked = parts.state.store.revokeToken(token.id);
  return revoked.ok ? ok({ ...token, state: 'revoked' }) : revoked;
}

function tokenReport(
  parts: Parts,
  { id, invitation: signed, isRevoked, members }: KnownToken,
  nowMs: number,
): readonly TokenReport[] {
  const decoded = decodeInvitation(signed);
  if (decoded === undefined) return [];
  const { role, expiresAtMs, uses, member } = decoded.invitation;
  const { admissions } = parts.env.replica;
  const isVoid =
    !admissions.mayAdmit(decoded.issuer, role) ||
    (member !== undefined && admissions.isRevoked(member));
  const isUsedUp = uses !== undefined && members.length >= uses.max;
  const usageState = nowMs > expiresAtMs ? 'expired' : isUsedUp ? 'used' : 'open';
  return [
    {
      id,
      role,
      expiresAt: timeText(expiresAtMs),
      state: isRevoked || admissions.isRevoked(id) ? 'revoked' : isVoid ? 'void' : usageState,
      ...(uses === undefined ? {} : { uses: uses.max }),
      ...(member === undefined ? {} : { member }),
      joined: members.map((each) => namedMember(parts.env, each)),
      acceptedBy: uses === undefined ? sponsorsOf(parts, role) : [uses.counter],
    },
  ];
}

/**
 * How long the record of an expired token is kept, in milliseconds. Without this delay, a clock that runs ahead would
 * erase the use count of a token that is still valid.
 */
const expiredRetentionMs = 30 * 86_400_000;

/**
 * Deletes the tokens that expired long ago and admitted only members that are now retired. Revoked tokens stay. For a
 * token without a use limit, it also deletes the records that retired members used that token.
 */
export function pruneTokens(
  store: Pick<Store, 'tokens' | 'dropTokens'>,
  isRetired: (member: MemberId) => boolean,
  nowMs: number,
): Result<void> {
  const tokens = store.tokens();
  if (!tokens.ok) return tokens;
  const ids: MemberId[] = [];
  const uses: TokenUse[] = [];
  for (const { id, invitation: signed, isRevoked, members } of tokens.value) {
    const invitation = decodeInvitation(signed)?.invitation;
    if (invitation === undefined) continue;
    const retiredMembers = members.filter(isRetired);
    const isObsolete =
      nowMs > invitation.expiresAtMs + expiredRetentionMs &&
      retiredMembers.length === members.length;
    if (isObsolete && !isRevoked) ids.push(id);
    else if (invitation.uses === undefined)
      for (const member of retiredMembers) uses.push([id, member]);
  }
  return ids.length + uses.length === 0 ? ok(undefined) : store.dropTokens(ids, uses);
}
