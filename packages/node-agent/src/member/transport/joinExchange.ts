// The join protocol, which members serve to non-members: one question and one answer per stream. The joining node
// proved its key when it connected, and the handler decides whether to admit it.
//
// Question: CBOR `[network, invitation or null, proof or null]`, followed in version 4 by the joining node's feature
// level, its voucher or null, its kind, and whether it needs encryption. Version 5 adds whether it is ephemeral. An
// agent of an earlier release falls back to version 2, which has no level, and is told to upgrade.
// Answer: CBOR, see `JoinAnswer`.

import { createHash } from 'node:crypto';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import type { NetworkId } from '@hedgerow/core/internal/crypto';
import type { Stream } from '@libp2p/interface';
import { lpStream } from '@libp2p/utils';
import { decode, encode } from 'cborg';
import * as z from 'zod';
import { reasonOf } from './failures.ts';
import { maxRoundTripMs, roundTripsTimeoutMs } from './protocols.ts';
import type { DialFault, JoinAnswer, JoinQuestion } from './types.ts';

const maxQuestionBytes = 2048;
/** The size limit of a join answer. It fits a genesis of 256 KiB and the entries that prove a membership. */
const maxAnswerBytes: number = 512 * 1024;
/** The time limit of a join exchange. A large genesis takes several round trips on a new TCP connection. */
const exchangeTimeoutMs = roundTripsTimeoutMs(3);

const bytes = z.instanceof(Uint8Array);
const requestSchema = z.tuple([
  z.string().max(128),
  bytes.nullable(),
  bytes.nullable(),
  z.int().min(0).optional(),
  bytes.nullable().optional(),
  z.enum(['host', 'replica', 'peer']).optional(),
  z.boolean().optional(),
  z.boolean().optional(),
]);
const answerSchema: z.ZodType<JoinAnswer> = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('welcome'),
    genesis: bytes,
    proof: z.array(bytes).max(64),
    authority: bytes.refine((seed) => seed.length === 32).exactOptional(),
  }),
  z.strictObject({ kind: z.literal('other-network'), network: z.string().max(128) }),
  z.strictObject({ kind: z.literal('elsewhere'), dial: z.array(z.string().max(400)).max(64) }),
  z.strictObject({
    kind: z.literal('refused'),
    code: z.string().max(64),
    message: z.string().max(2048),
  }),
]);

/** The answer of a member that admits the joining node. */
export type Welcome = Extract<JoinAnswer, { kind: 'welcome' }>;

/** Reads a join request from the stream, and sends this member's answer. It never throws. */
export async function answerJoin(
  stream: Stream,
  answer: (question: JoinQuestion) => JoinAnswer | Promise<JoinAnswer>,
): Promise<void> {
  try {
    const signal = AbortSignal.timeout(exchangeTimeoutMs);
    const frames = lpStream(stream, { maxDataLength: maxQuestionBytes, maxBufferSize: 4096 });
    const decoded = decode((await frames.read({ signal })).subarray(), { strict: true });
    const [network, invitation, proof, level, voucher, kind, needsEncryption, ephemeral] =
      requestSchema.parse(decoded);
    const question = {
      network,
      ...(invitation === null ? {} : { invitation }),
      ...(proof === null ? {} : { proof }),
      ...(level === undefined ? {} : { level }),
      ...(voucher && { voucher }),
      ...(kind && { kind }),
      ...(needsEncryption && { needsEncryption }),
      ...(ephemeral && { ephemeral }),
    };
    await frames.write(encode(await answer(question)), { signal });
    await stream.close({ signal });
  } catch (error) {
    stream.abort(error as Error);
  }
}

/**
 * Sends a join request, and reads the member's answer. Checks that the genesis in a welcome hashes to the cluster id.
 * Codes: `other-network`, `not-hedgerow`.
 */
export async function sendJoinRequest(
  stream: Stream,
  {
    network,
    invitation,
    proof,
    level,
    voucher,
    kind = 'host',
    needsEncryption = false,
    ephemeral = false,
  }: JoinQuestion,
): Promise<Result<Exclude<JoinAnswer, { kind: 'other-network' }>, Refusal<DialFault>>> {
  try {
    const signal = AbortSignal.timeout(exchangeTimeoutMs);
    const frames = lpStream(stream, { maxDataLength: maxAnswerBytes });
    const extraFields = level === undefined ? [] : [level, voucher ?? null, kind, needsEncryption];
    if (ephemeral) extraFields.push(true);
    await frames.write(encode([network, invitation ?? null, proof ?? null, ...extraFields]), {
      signal,
    });
    const decoded = decode((await frames.read({ signal })).subarray(), { strict: true });
    await stream.close({ signal });
    const answer = answerSchema.parse(decoded);
    if (answer.kind === 'other-network') return refuseOtherCluster(answer.network, network);
    if (answer.kind !== 'welcome' || networkOf(answer.genesis) === network) return ok(answer);
    return refuse('not-hedgerow', 'the host sent the genesis of another cluster');
  } catch (error) {
    stream.abort(error as Error);
    const isTimeout = (error as Error).name === 'TimeoutError';
    const why = isTimeout
      ? `timed out after ${exchangeTimeoutMs / 1000} seconds. ${largePacketsAdvice}`
      : reasonOf(error);
    return refuse('not-hedgerow', `the host did not answer: ${why}`);
  }
}

/** Advice for a timeout on an established connection, where small packets evidently arrive. */
const largePacketsAdvice = `It may be busy, or the round trip may exceed ${maxRoundTripMs / 1000} s; or packets are too large for the path: lower the MTU of the interface, or have the router clamp the MSS`;

function refuseOtherCluster(
  theirNetwork: string,
  ourNetwork: NetworkId,
): Result<never, Refusal<DialFault>> {
  return refuse(
    'other-network',
    `other cluster: the agent there belongs to ${theirNetwork.slice(0, 23)}..., and this host to ${ourNetwork.slice(0, 23)}... Separately created ` +
      'clusters cannot merge; use a token from the right one.',
  );
}

function networkOf(genesis: Uint8Array): NetworkId {
  return `sha256:${createHash('sha256').update(genesis).digest('hex')}`;
}
