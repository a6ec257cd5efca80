/** Whether a member can start containers and route their traffic, as it tells other members. No decision of an agent depends on it. */
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';
import * as z from 'zod';
import type { NodeHealth } from '../../contract/status.ts';
import type { HealthFacts } from '../feature.ts';
import type { Parts } from '../runtime/parts.ts';
import { outagesOf } from '../wording/nodeOutages.ts';
import { allocatesWithoutQuorum } from './allocating.ts';
import { filterOwnedAddresses } from './nodeRoutes.ts';
import { decodeAnswer } from './nodeSummary.ts';
import { recoveryStatus } from './recovery.ts';
import { statusOf } from './reports.ts';

/** The most entries of each list in the reply. */
export const maxHealthItems = 16;
const maxMessageLength = 700;
const addressListSchema = z.array(z.string()).max(maxHealthItems);
const outageSchema = z.object({
  code: z.string().max(32),
  message: z.string().max(maxMessageLength),
});
const healthSchema = z.object({
  outages: z.array(outageSchema).max(maxHealthItems),
  isLeaving: z.literal(true).exactOptional(),
  tunnel: addressListSchema,
  containers: addressListSchema,
});

/** Encodes this node's reply to `queryHealth`. */
export async function encodeOwnHealth(parts: Parts): Promise<Uint8Array> {
  const ofFeatures = await Promise.all(parts.features.map((feature) => feature.health?.()));
  const facts: HealthFacts = Object.assign({}, ...ofFeatures);
  const { hasContainers = false, containers = [], overlap } = facts;
  const status = { ...statusOf(parts, new Set()), ...recoveryStatus(parts) };
  const servesUnconfirmed = allocatesWithoutQuorum(parts);
  const health: NodeHealth = {
    outages: outagesOf(status, { servesUnconfirmed, hasContainers, overlap }, maxMessageLength),
    ...(parts.shell.state.isLeaving && { isLeaving: true }),
    tunnel: status.tunnel?.addresses ?? [],
    containers,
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
