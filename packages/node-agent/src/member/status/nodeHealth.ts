/** Whether a member can start containers and route their traffic, as it tells other members. No decision of an agent depends on it. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';
import * as z from 'zod';
import type { NodeHealth } from '../../contract/status.ts';
import { answersTcp } from '../../support/answersTcp.ts';
import type { Parts } from '../runtime/parts.ts';
import { outagesOf } from '../wording/nodeOutages.ts';
import { overlapOutage } from '../wording/overlapOutage.ts';
import { filterOwnedAddresses, sampledContainers } from './nodeRoutes.ts';
import { decodeAnswer } from './nodeSummary.ts';
import { allocatesWithoutQuorum } from './readiness.ts';
import { recoveryStatus } from './recovery.ts';
import { statusOf } from './reports.ts';

const [maxItems, maxMessageLength] = [16, 700];
const addressListSchema = z.array(z.string()).max(maxItems);
const outageSchema = z.object({
  code: z.string().max(32),
  message: z.string().max(maxMessageLength),
});
const healthSchema = z.object({
  outages: z.array(outageSchema).max(maxItems),
  isLeaving: z.literal(true).exactOptional(),
  tunnel: addressListSchema,
  containers: addressListSchema,
});

/** Encodes this node's reply to `queryHealth`. It omits containers that do not answer their own host, because their silence proves nothing. */
export async function encodeOwnHealth(parts: Parts): Promise<Uint8Array> {
  const writesRoutes = parts.host?.routeMode.writesRoutes;
  const sampledAddresses = writesRoutes ? sampledContainers(parts) : [];
  const answers = await Promise.all(
    sampledAddresses.slice(0, maxItems).map((each) => answersTcp(each)),
  );
  const status = { ...statusOf(parts, new Set()), ...recoveryStatus(parts) };
  const healthContext = {
    servesUnconfirmed: allocatesWithoutQuorum(parts),
    hasContainers: sampledAddresses.length > 0,
    overlap: writesRoutes ? overlapOutage(parts.reports.hostWarnings, parts.pools) : undefined,
  };
  const health: NodeHealth = {
    outages: outagesOf(status, healthContext, maxMessageLength),
    ...(parts.shell.state.isLeaving && { isLeaving: true }),
    tunnel: status.tunnel?.addresses ?? [],
    containers: sampledAddresses.filter((_, at) => answers[at]),
  };
  return encode(health);
}

/** See `Agent.askHealth`. */
export async function queryHealth(parts: Parts, member: MemberId): Promise<NodeHealth | undefined> {
  if (!parts.env.replica.members.has(member)) return undefined;
  const isSelf = member === parts.shell.state.member;
  const answer = await (isSelf ? encodeOwnHealth(parts) : parts.transport.queryHealth(member));
  const reply = answer && decodeAnswer(healthSchema, answer);
  if (reply === undefined) return undefined;
  const { tunnel, containers } = reply;
  return {
    ...reply,
    tunnel: filterOwnedAddresses(parts, member, tunnel),
    containers: filterOwnedAddresses(parts, member, containers),
  };
}
