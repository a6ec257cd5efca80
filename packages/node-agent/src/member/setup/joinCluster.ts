/** Joins an existing cluster through a sponsor. */
import { existsSync } from 'node:fs';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { MemberKind } from '@hedgerow/core/internal/diagnostics';
import { Admissions, decodeGenesis, highestLevel } from '@hedgerow/core/internal/membership';
import { checkAbsolute } from '../../support/absolute.ts';
import { rmdirDurably } from '../../support/disk.ts';
import {
  checkStrictOptions,
  type OptionSchemas,
  optional,
  required,
} from '../../support/options.ts';
import { type AgentKey, keyFromSeed, signerOf, verify } from '../identity/keys/index.ts';
import {
  type DecodedToken,
  decodeToken,
  readMemberEntry,
  signBearerProof,
  timeText,
  wrongBearerText,
} from '../identity/token/index.ts';
import { checkCanListInterfaces } from '../machine/host.ts';
import {
  checkStateDirUnused,
  deletePreparedKey,
  hasPreparedKey,
  keyForNewMember,
  prepareKey,
} from '../store/index.ts';
import type { JoinQuestion } from '../transport/index.ts';
import type { Welcome } from '../transport/joinExchange.ts';
import type { Reader } from '../wording/advice.ts';
import { type Born, createMember, type NewMemberData } from './createMember.ts';
import { resolveStagedCluster } from './initCluster.ts';

/** Options of `joinCluster`. */
export interface JoinOptions {
  /** The absolute path of the state directory. */
  readonly stateDir: string;
  /** A token from `Agent.createToken` or `hedgerow token create`. */
  readonly token: string;
  /** Joins as a member that may vanish at any time. It has no vote on pools, and guards no other while three lasting members exist. Default: false. */
  readonly ephemeral?: boolean | undefined;
  /** Wall clock; for tests. */
  readonly nowMs?: number;
  /** Cancels the join with code `aborted`. A sponsor may already have admitted this node; a retry then joins as the same member. */
  readonly signal?: AbortSignal;
}

const optionSchemas: OptionSchemas<JoinOptions> = {
  stateDir: required.string,
  token: required.string,
  ephemeral: optional.boolean,
  nowMs: optional.number,
  signal: optional.signal,
};

/** A request for the authority key. @internal */
export interface KeyRequest {
  readonly voucher: Uint8Array;
  /** Stores the key. It runs before the member's state exists, so a crash leaves no member without the key. */
  store(key: AgentKey): Result<void>;
}

/** How the node will run. @internal */
export interface JoiningNode extends Reader {
  /** The kind that the request names. Default: `host`. */
  readonly kind?: MemberKind;
  readonly peers?: readonly string[] | undefined;
  /** See `JoinQuestion`. */
  readonly needsEncryption?: boolean;
}

/** Joins the cluster that issued the token. A refusal changes nothing. */
export function joinCluster(options: JoinOptions): Promise<Result<Born>> {
  return joinWithKeyRequest(options, undefined);
}

/** Like `joinCluster`, but can also request the authority key from the sponsor, and dial `peers` too. @internal */
export async function joinWithKeyRequest(
  options: JoinOptions,
  request: KeyRequest | undefined,
  { peers = [], advice, kind = 'host', needsEncryption = false }: JoiningNode = {},
): Promise<Result<Born>> {
  const checked = checkJoin(options);
  if (!checked.ok) return checked;
  const { stateDir, ephemeral = false, nowMs = Date.now(), signal } = options;
  // Import the transport on demand, so that a program that never connects to members does not load it.
  const { requestJoinWithRetries } = await import('../transport/index.ts');
  const stateDirCheck = checkStateDirUnused(stateDir);
  if (!stateDirCheck.ok) return stateDirCheck;
  const token = decodeToken(options.token);
  if (!token.ok) return token;
  const foundedMember = resolveStagedCluster(stateDir, token.value.invitation.network);
  if (!foundedMember.ok) return foundedMember;
  if (foundedMember.value !== undefined) return ok(foundedMember.value);
  const key = keyForNewMember(stateDir);
  if (!key.ok) return key;
  const { member } = key.value;
  const { invitation, dial, psk } = token.value;
  if (invitation.member !== undefined && invitation.member !== member) {
    return refuse('token-member', `${wrongBearerText(invitation, member)}. Nothing was changed.`);
  }
  const cleanUp = prepareCleanup(stateDir);
  const joinReply = await requestJoinWithRetries({
    dial: [...new Set([...dial, ...peers])],
    psk,
    advice,
    key: key.value,
    question: {
      ...buildJoinQuestion(token.value, member),
      level: highestLevel,
      kind,
      needsEncryption,
      ephemeral,
      ...(request && { voucher: request.voucher }),
    },
    ...(signal === undefined ? {} : { signal }),
    // Store this node's key before asking to join, so that a retry after a crash has the same key. The sponsor counts
    // each new key as another use of the token.
    beforeRequest: () => {
      const keySaved = prepareKey(stateDir, key.value);
      return keySaved.ok ? ok(undefined) : keySaved;
    },
  });
  if (!joinReply.ok) {
    if (!joinReply.error.isUnheard) cleanUp();
    return { ok: false, error: withExpiryHint(joinReply.error, invitation.expiresAtMs, nowMs) };
  }
  const admission = readAdmission(joinReply.value, member, options.ephemeral);
  if (!admission.ok) return admission;
  const { authority } = joinReply.value;
  const stored = authority && request?.store(keyFromSeed(authority));
  if (stored?.ok === false) return stored;
  return createMember(stateDir, key.value, { ...admission.value, psk, dial });
}

/** Checks that the welcome proves the membership, with the mark that the option `ephemeral` asks for. */
function readAdmission(
  welcome: Welcome,
  member: MemberId,
  ephemeral: boolean | undefined,
): Result<Pick<NewMemberData, 'genesis' | 'proof' | 'ephemeral'>> {
  const genesis = decodeGenesis(welcome.genesis);
  if (!genesis.ok) return genesis;
  const proof = welcome.proof.flatMap((bytes) => readMemberEntry(bytes, verify) ?? []);
  const admissions = new Admissions(genesis.value);
  for (const entry of proof) admissions.add(entry);
  if (!admissions.isAdmitted(member)) {
    return refuse(
      'not-admitted',
      'The host that answered may not admit others, so the cluster would reject this host. Nothing ' +
        'was changed; create a new token on a founder or a sponsor.',
    );
  }
  const isMarked = admissions.isEphemeral(member);
  if (isMarked !== (ephemeral ?? isMarked)) return refuseOtherMark(member, isMarked);
  return ok({ genesis: genesis.value, proof, ephemeral: isMarked });
}

/** The key was a member before this request, as after an attempt whose answer was lost. */
function refuseOtherMark(member: MemberId, isMarked: boolean): Result<never> {
  return refuse(
    'bad-option',
    `The key in \`stateDir\` already belongs to ${isMarked ? 'an ephemeral' : 'a lasting'} member, ${member}, which cannot change. Omit \`ephemeral\`, or remove that member and join with an empty \`stateDir\`.`,
  );
}

function checkJoin(options: JoinOptions): Result<unknown> {
  const checked = checkStrictOptions(options, optionSchemas);
  if (!checked.ok) return checked;
  const pathCheck = checkAbsolute('stateDir', options.stateDir);
  return pathCheck.ok ? checkCanListInterfaces() : pathCheck;
}

function buildJoinQuestion(
  { invitation: { network }, signed: invitation, bearer }: DecodedToken,
  member: MemberId,
): JoinQuestion {
  if (bearer === undefined) return { network, invitation };
  return { network, invitation, proof: signBearerProof(signerOf(keyFromSeed(bearer)), member) };
}

/**
 * Returns a function that cleans up after a failed join. That function removes the prepared key and the state
 * directory, except where they existed before this call.
 */
function prepareCleanup(stateDir: string): () => void {
  const [dirExisted, hadKey] = [existsSync(stateDir), hasPreparedKey(stateDir)];
  return () => {
    if (!hadKey) deletePreparedKey(stateDir);
    if (!dirExisted && existsSync(stateDir)) rmdirDurably(stateDir);
  };
}

/** If no sponsor answered and the token looks expired, says so. It is a hint, because only a sponsor's clock counts. */
function withExpiryHint(
  { code, message, isUnheard }: Refusal & { readonly isUnheard: boolean },
  expiresAtMs: number,
  nowMs: number,
): Refusal {
  if (!isUnheard || nowMs <= expiresAtMs) return { code, message };
  const hint = `By the clock of this host the token expired at ${timeText(expiresAtMs)}: its addresses may be outdated too.`;
  return { code, message: `${message} ${hint}` };
}
