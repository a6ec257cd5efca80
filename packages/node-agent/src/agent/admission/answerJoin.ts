/**
 * Answers a node that asks to join, or asks whether it is a member.
 *
 * Guarantees: a token's use is stored before the node is admitted. A node that asks again because it missed the answer
 * is welcomed again, and counts as one use.
 */
import { randomBytes } from 'node:crypto';
import { isIP } from 'node:net';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { Env, Input } from '@hedgerow/core/cluster';
import type { MemberId } from '@hedgerow/core/crypto';
import { encodeEntry, type MembershipEntry, signAdmission } from '@hedgerow/core/entries';
import { isRetired } from '@hedgerow/core/internal/checkpoint';
import type { Log } from '../../contract/log.ts';
import { withMember } from '../../host/machine/told.ts';
import { loadAuthorityKey, seedOf, signerOf, verify } from '../../identity/keys/index.ts';
import {
  type Invitation,
  isVoucherFor,
  revoked,
  validateInvitation,
} from '../../identity/token/index.ts';
import { authorityKeyPath, type State } from '../../store/index.ts';
import type { JoinAnswer, JoinQuestion } from '../../transport/index.ts';
import { checkJoinerLevel } from './levels.ts';

/** The parts of a running agent that answering a join needs. */
export interface Entrance {
  readonly options: { readonly stateDir: string };
  readonly state: State;
  readonly env: Env;
  readonly shell: { dispatch(input: Input): void };
  readonly log: Log;
  readonly sharedNames?: { readonly table: { readonly revision: number } };
}

/**
 * The most joins with a token that has no use limit, not counting retired members. Each admission is an entry that the sponsor publishes,
 * so a stolen token could otherwise exhaust the sponsor's publishing limit.
 */
const maxJoinsPerToken = 1024;

/** A refusal names at most this many members. */
const maxNamed = 8;

/** A joining node is redirected to at most this many addresses of sponsors. */
const maxRedirectAddresses = 32;

/** Admits, redirects or refuses `peer`. `seenAt` is the IP address that it connected from. */
export function answerJoin(
  entrance: Entrance,
  peer: MemberId,
  question: JoinQuestion,
  seenAt: string,
  nowMs: number = Date.now(),
): JoinAnswer {
  const { network } = entrance.state.store.identity;
  const { admissions } = entrance.env.replica;
  if (question.network !== network) return { kind: 'other-network', network };
  const known = admissions.proofOf(peer);
  const { invitation: signed, proof, level = 0, voucher } = question;
  const hasRevisions = (entrance.sharedNames?.table.revision ?? 0) > 0;
  const able = checkJoinerLevel(entrance.env, level, hasRevisions);
  // A known member needs no token, unless it asks for the authority key with a voucher.
  if (known !== undefined && voucher === undefined) {
    return able.ok || signed === undefined ? welcome(entrance, known) : refused(able.error);
  }
  if (signed === undefined || admissions.isRevoked(peer) || isRetired(entrance.env.replica, peer)) {
    return { kind: 'refused', code: 'not-admitted', message: whyNot(entrance, peer) };
  }
  const shown = { member: peer, signed, proof };
  const validated = validateInvitation(shown, { network, nowMs, admissions, verify });
  if (!validated.ok) return refused(validated.error);
  if (!able.ok) return refused(able.error);
  const invitation = validated.value;
  const { counter = entrance.state.key.member } = invitation.uses ?? {};
  const mayAdmit = admissions.mayAdmit(entrance.state.key.member, invitation.role);
  if (counter !== entrance.state.key.member || !mayAdmit) return elsewhere(entrance, invitation);
  const redeemed = voucher ? redeem(entrance, invitation, voucher) : ok({});
  if (!redeemed.ok) return refused(redeemed.error);
  const used = use(entrance, peer, signed, invitation);
  if (!used.ok) return refused(used.error);
  const admitted = known ?? admit(entrance, peer, invitation, seenAt);
  return { ...welcome(entrance, admitted), ...redeemed.value };
}

/** Returns the seed of the authority key that created the voucher, if this node stores that key. Code: `token-issuer`. */
function redeem(
  { options }: Entrance,
  { id }: Invitation,
  voucher: Uint8Array,
): Result<{ readonly authority: Uint8Array }> {
  const key = loadAuthorityKey(authorityKeyPath(options.stateDir));
  if (key.ok && isVoucherFor(key.value, id, voucher)) return ok({ authority: seedOf(key.value) });
  return refuse(
    'token-issuer',
    'The end of the invitation is damaged, or the replica that answered lacks its authority key. Call invite() on a running replica.',
  );
}

/** Stores that this member has used the token. Codes: `token-revoked`, `token-used`, and those of the store. */
function use(
  { state }: Entrance,
  member: MemberId,
  signed: Uint8Array,
  { id, uses }: Invitation,
): Result<void> {
  const tokens = state.store.tokens();
  if (!tokens.ok) return tokens;
  const known = tokens.value.find((token) => token.id === id);
  if (known?.isRevoked === true) return revoked(id);
  const members = known?.members ?? [];
  const { max } = uses ?? { max: maxJoinsPerToken };
  if (members.includes(member) || members.length < max) {
    return state.store.noteToken({ id, invitation: signed }, member);
  }
  const who = members.length > maxNamed ? 'as many' : members.join(', ');
  return refuse(
    'token-used',
    `The token was valid for ${max} ${max === 1 ? 'member' : 'members'}, and ${who} joined with it. Create a new one on a founder or a ` +
      'sponsor with: hedgerow token create',
  );
}

/** Signs and publishes the admission. Returns the new member's proof of membership. */
function admit(
  { state, env, shell, log }: Entrance,
  member: MemberId,
  { id, network, role }: Invitation,
  seenAt: string,
): readonly MembershipEntry[] {
  const signer = signerOf(state.key);
  const admission = signAdmission(signer, {
    network,
    member,
    sequence: 1,
    role,
    salt: randomBytes(16).toString('hex'),
    ...(isIP(seenAt) === 0 ? {} : { nodeAddresses: [seenAt] }),
  });
  shell.dispatch({ type: 'membership', entries: [admission] });
  log.info({ member, role, token: id }, 'admitted a new member');
  return [...(env.replica.admissions.proofOf(signer.member) ?? []), admission];
}

function welcome({ state }: Entrance, proof: readonly MembershipEntry[]): JoinAnswer {
  const { genesis } = state.store.identity;
  return { kind: 'welcome', genesis, proof: proof.map((entry) => encodeEntry(entry)) };
}

/** Redirects the joining node to the members that may accept its invitation. */
function elsewhere({ env }: Entrance, { role, uses }: Invitation): JoinAnswer {
  const { members, admissions, registers } = env.replica;
  const able = [...members.values()].filter(
    ({ member }) =>
      admissions.mayAdmit(member, role) &&
      !registers.isGone(member) &&
      (uses === undefined || uses.counter === member),
  );
  const dial = able.flatMap(({ member, dial: places }) =>
    places.map((place) => withMember(place, member)),
  );
  return { kind: 'elsewhere', dial: dial.slice(0, maxRedirectAddresses) };
}

function refused({ code, message }: Refusal): JoinAnswer {
  return { kind: 'refused', code, message };
}

/** The message that tells `peer` why it is not a member. */
export function whyNot({ env }: Pick<Entrance, 'env'>, peer: MemberId): string {
  const isRevoked = env.replica.admissions.isRevoked(peer);
  if (!isRevoked && isRetired(env.replica, peer)) {
    return (
      `${peer} left this cluster or was forgotten, and its key cannot be admitted again. To add this machine, stop its containers, ` +
      'move its state directory away and join with a new token.'
    );
  }
  const why = isRevoked
    ? 'an authority revoked it'
    : 'it was never admitted, or its sponsor may no longer admit hosts';
  return (
    `${peer} is not a member of this cluster: ${why}. To add this machine, move its state directory away and ` +
    'join with a new token.'
  );
}
