/** Asks a member for its kind, which no announcement states. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import * as z from 'zod';
import type { MemberKind } from '../transport/index.ts';
import { decodeAnswer } from './nodeSummary.ts';
import { queryNode } from './nodes.ts';

/** What a member has said about itself. */
export interface KnownKind {
  readonly kind: MemberKind;
  /** False for a replica of `openIpam` that serves containers. */
  readonly keepsRanges: boolean;
}

const kindSchema = z.object({
  isPeer: z.boolean().optional(),
  keepsRanges: z.boolean(),
});

/** Undefined if the member does not answer. */
export async function queryKind(
  parts: Parameters<typeof queryNode>[0],
  member: MemberId,
): Promise<KnownKind | undefined> {
  const answer = await parts.transport.queryRoutes(member);
  const reply = answer && decodeAnswer(kindSchema, answer);
  if (reply === undefined) return undefined;
  if (reply.isPeer) return { kind: 'peer', keepsRanges: true };
  const summary = await queryNode(parts, member);
  if (summary === undefined) return undefined;
  return { kind: summary.pools.length > 0 ? 'host' : 'replica', keepsRanges: reply.keepsRanges };
}
