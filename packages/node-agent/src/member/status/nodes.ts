/** Lists all known members, with the reports that the connected ones send on request. */

import type { MemberId } from '@hedgerow/core/internal/crypto';
import { encode } from 'cborg';
import * as z from 'zod';
import type { NodeAlarm, NodeReport, NodeTold } from '../../contract/status.ts';
import type { Parts } from '../runtime/parts.ts';
import { queryRoutes } from './nodeRoutes.ts';
import { decodeAnswer, decodeSummary, ownSummary } from './nodeSummary.ts';
import { isUnconnectedByDesign } from './peers.ts';
import { statusOf } from './reports.ts';

/** The current members, and former ones that are connected or still own space. */
export function knownMembers(parts: Pick<Parts, 'blocks' | 'env' | 'shell'>): readonly MemberId[] {
  const { env, shell } = parts;
  const owners = parts.blocks
    .pools()
    .flatMap(({ name }) => [...env.replica.view.shares(name).keys()]);
  const { members, registers, admissions } = env.replica;
  const current = [...admissions.members(), ...members.keys()].filter(
    (member) => !registers.isGone(member) || shell.state.peers.get(member)?.connected === true,
  );
  return [...new Set([shell.state.member, ...current, ...owners])];
}

/**
 * Lists the known members with their usage reports: this node first, and then the others by name. It asks all connected
 * members in parallel, and waits up to a second.
 */
export async function nodeReports(parts: Parts): Promise<readonly NodeReport[]> {
  const self = parts.shell.state.member;
  const reports = await Promise.all(knownMembers(parts).map((member) => nodeReport(parts, member)));
  const rank = ({ member, name }: NodeReport): string =>
    `${member === self ? 0 : 1} ${name || '~'} ${member}`;
  return reports.sort((a, b) => (rank(a) < rank(b) ? -1 : 1));
}

async function nodeReport(parts: Parts, member: MemberId): Promise<NodeReport> {
  const { env, shell } = parts;
  const { members, view } = env.replica;
  const { name = '', zone = '', dial = [], nodeAddresses = [] } = members.get(member) ?? {};
  const owned = parts.blocks.pools().flatMap((pool) => {
    const addresses = view.shares(pool.name).get(member) ?? 0n;
    if (addresses === 0n) return [];
    return [{ pool: pool.name, addresses: Math.min(Number(addresses), Number.MAX_SAFE_INTEGER) }];
  });
  const state = stateOf(parts, member);
  const isSelf = member === shell.state.member;
  const [summary, tunnelAddresses] = await Promise.all([
    isSelf ? { ...ownSummary(parts), clockAheadMs: 0 } : queryNode(parts, member),
    isSelf || state === 'connected' ? queryTunnelAddresses(parts, member) : [],
  ]);
  const connectedAt = parts.transport.remoteAddresses().get(member);
  const baseReport = {
    member,
    name,
    zone,
    state,
    dial,
    ...(connectedAt && { connectedAt }),
    nodeAddresses,
    owned,
    ...(tunnelAddresses.length > 0 && { tunnelAddresses }),
  };
  return summary === undefined ? baseReport : { ...baseReport, told: summary };
}

/** This takes a second query, because the usage report has a fixed format. A node without a tunnel saves it. */
async function queryTunnelAddresses(parts: Parts, member: MemberId): Promise<readonly string[]> {
  const { routes } = parts.options;
  if (routes !== 'vxlan' && routes !== 'wireguard') return [];
  return (await queryRoutes(parts, member))?.tunnel ?? [];
}

function stateOf(parts: Parts, member: MemberId): NodeReport['state'] {
  const { env, shell } = parts;
  if (member === shell.state.member) return 'here';
  if (env.replica.registers.isGone(member)) return 'gone';
  if (shell.state.peers.get(member)?.connected === true) return 'connected';
  return isUnconnectedByDesign(parts, member) ? 'apart' : 'silent';
}

/** Asks a connected member for its report. Drops the blocks that it does not own according to this node's view. */
export async function queryNode(
  { transport, shell, env }: Pick<Parts, 'transport' | 'shell' | 'env'>,
  member: MemberId,
): Promise<NodeTold | undefined> {
  if (shell.state.peers.get(member)?.connected !== true) return undefined;
  const sentAtMs = Date.now();
  const answer = await transport.queryStatus(member);
  const reply = answer && decodeSummary(answer);
  if (reply === undefined) return undefined;
  const { wallMs, pools, ...summary } = reply;
  const { view } = env.replica;
  const ownedPools = pools.map(({ blocks, ...use }) => ({
    ...use,
    blocks: blocks.filter(({ prefix }) => view.lookup(use.pool, prefix)?.owner === member),
  }));
  // Assume that the member read its clock halfway through the round trip.
  return {
    ...summary,
    pools: ownedPools,
    clockAheadMs: Math.round(wallMs - (sentAtMs + Date.now()) / 2),
  };
}

// A node's alarms, as other members may ask for them: CBOR `[[code, message], ...]`. They are only for display.

/** The limits on the number of alarms and on a message's length. They keep the reply within a 64 KiB frame. */
const [maxAlarms, maxMessageLength] = [24, 800];

const alarmsSchema = z
  .array(z.tuple([z.string().max(32), z.string().max(maxMessageLength)]))
  .max(maxAlarms);

/** This node's alarms, encoded for another member. */
export function encodeOwnAlarms(parts: Parts): Uint8Array {
  return encodeAlarms(statusOf(parts, new Set()).alarms);
}

/** Encodes alarms for another member. If there are too many, it keeps at least the first alarm of each code. */
export function encodeAlarms(alarms: readonly NodeAlarm[]): Uint8Array {
  const codes = [...new Set(alarms.map(({ code }) => code))];
  const firstPerCode = codes.flatMap((code) => alarms.find((each) => each.code === code) ?? []);
  const selected = [...new Set([...firstPerCode, ...alarms])].slice(0, maxAlarms);
  return encode(selected.map(({ code, message }) => [code, message.slice(0, maxMessageLength)]));
}

/** Decodes another member's alarms. Returns undefined if the bytes are malformed. */
export function readAlarms(bytes: Uint8Array): readonly NodeAlarm[] | undefined {
  return decodeAnswer(alarmsSchema, bytes)?.map(([code, message]) => ({ code, message }));
}

/** The alarms of a member; undefined if it is unknown, unreachable, or of a release that does not report them. */
export async function queryAlarms(
  parts: Parts,
  member: MemberId,
): Promise<readonly NodeAlarm[] | undefined> {
  if (member === parts.shell.state.member) return readAlarms(encodeOwnAlarms(parts));
  if (!parts.env.replica.members.has(member)) return undefined;
  const answer = await parts.transport.queryAlarms(member);
  return answer && readAlarms(answer);
}
