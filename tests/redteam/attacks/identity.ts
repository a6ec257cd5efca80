// The identity of an attacker that a sponsor has admitted, with its key.

import { ok, type Refusal, type Result } from '@hedgerow/core';
import { highestLevel } from '@hedgerow/core/internal/membership';
import {
  type AgentKey,
  createKey,
  keyFromSeed,
  seedOf,
  signerOf,
} from '../../../packages/node-agent/src/member/identity/keys/index.ts';
import {
  decodeToken,
  signBearerProof,
} from '../../../packages/node-agent/src/member/identity/token/index.ts';
import { requestJoin } from '../../../packages/node-agent/src/member/transport/index.ts';

/** A member, as text, so that another process can be it. */
export interface Identity {
  readonly member: string;
  /** The seed of its key, in hex. */
  readonly seed: string;
  /** The entries that prove its admission, in hex. */
  readonly proof: readonly string[];
}

/** Requests admission with this token, without checking the token's limits. */
export async function joinWithToken(
  token: string,
  key: AgentKey = createKey(),
): Promise<Result<Identity, Refusal>> {
  const decoded = decodeToken(token);
  if (!decoded.ok) return decoded;
  const { dial, psk, signed, bearer, invitation } = decoded.value;
  const { network } = invitation;
  const bearerProof = bearer && signBearerProof(signerOf(keyFromSeed(bearer)), key.member);
  const question = {
    network,
    invitation: signed,
    level: highestLevel,
    ...(bearerProof && { proof: bearerProof }),
  };
  const answer = await requestJoin({
    dial,
    psk,
    key,
    question,
    beforeRequest: () => ok(undefined),
  });
  if (!answer.ok) return answer;
  return ok({
    member: key.member,
    seed: hexOf(seedOf(key)),
    proof: answer.value.proof.map(hexOf),
  });
}

function hexOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}
