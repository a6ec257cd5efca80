/**
 * The names and call forms of release 0.1.0, implemented on the current run directory. Calls in the current form pass
 * through unchanged.
 */
import { contains } from '../address/index.ts';
import type { Prefix } from '../address/types.ts';
import { usableCount } from '../book/index.ts';
import { type Refusal, type Result, refuse } from '../result.ts';
import * as allocation from './allocation/attach.ts';
import * as collect from './allocation/collect.ts';
import type { AttachRefusal, Shortage } from './allocation/refused.ts';
import * as entry from './layout/entry.ts';
import * as paths from './layout/paths.ts';
import type { FileRefusal, OpenPool } from './layout/poolFile.ts';
import * as usage from './layout/usage.ts';
import * as agentFile from './messages/agentFile.ts';
import type { PoolWish } from './messages/blockRequests.ts';
import * as owners from './messages/owners.ts';
import type { FileErrorCode, Files } from './types.ts';

/** @deprecated `collectGarbage` applies this minimum age itself. */
export const collectAfterMs: typeof collect.collectAfterMs = collect.collectAfterMs;
/** @deprecated Use `heldBy`. */
export const isHeld: typeof entry.isHeld = entry.isHeld;
/** @deprecated Use `holderAt` to look up an address. */
export const addressName: typeof paths.addressName = paths.addressName;
/** @deprecated Use `listEntries` to list the addresses of a block. */
export const parseAddressName: typeof paths.parseAddressName = paths.parseAddressName;
/** @deprecated `writeOwners` applies this limit itself. */
export const maxOwnersBytes: typeof owners.maxOwnersBytes = owners.maxOwnersBytes;
/** @deprecated The refusal of `attach` names the owner. */
export const ownerHint: typeof owners.ownerHint = owners.ownerHint;

/** @deprecated Use `readAgentFile`. */
export function parseAgentFile(
  text: string,
): Result<agentFile.AgentFile, Refusal<FileRefusal['code'] | 'newer-layout'>> {
  const parsed = agentFile.parseAgentFile(text);
  if (parsed.ok || parsed.error.code !== 'other-layout') return parsed;
  const isNewer = JSON.parse(text).layout > paths.layoutVersion;
  return isNewer ? refuse('newer-layout', parsed.error.message) : parsed;
}

/**
 * Replaces `agent.json`, and shortens long reasons. Omitting `confirmedSeconds` is deprecated: a ready agent then confirms its blocks
 * now, and any other keeps the last confirmation of this boot.
 */
export function writeAgentFile(
  files: Files,
  root: string,
  file: Omit<agentFile.AgentFile, 'layout' | 'confirmedSeconds'> & {
    readonly confirmedSeconds?: number;
  },
): FileErrorCode | undefined {
  const confirmedSeconds =
    file.confirmedSeconds ??
    (file.ready ? file.uptimeSeconds : lastConfirmedSeconds(files, root, file.bootId));
  return agentFile.writeAgentFile(files, root, { ...file, confirmedSeconds });
}

function lastConfirmedSeconds(files: Files, root: string, bootId: string): number {
  const place = paths.runPlace(root, bootId);
  return (place && agentFile.readHeartbeatLink(files, place))?.confirmedSeconds ?? 0;
}

/** @deprecated Pass a `SearchArea`. This form miscounts when containers hold excluded addresses. */
export function isFull(
  pool: OpenPool,
  block: Prefix,
  excluded: readonly Prefix[],
  taken: number,
): boolean;
/** True when an open block with `taken` allocated addresses has none left for this network. */
export function isFull(area: usage.SearchArea, block: Prefix, taken: number): boolean;
/** Implements both overloads, which differ in their number of arguments. */
export function isFull(
  ...args: Parameters<typeof usage.isFull> | [OpenPool, Prefix, readonly Prefix[], number]
): boolean {
  if (args.length === 3) return usage.isFull(...args);
  const [pool, block, excluded, taken] = args;
  return taken >= usableCount(pool, block, excluded);
}

/** @deprecated Use `AttachContext`, which has `newAdd`, and passes the whole `PoolWish` to `waitForSpace`. */
export interface ClaimAttachContext
  extends Omit<allocation.AttachContext, 'newAdd' | 'waitForSpace'> {
  /** A new id: 16 to 64 random hex digits. The ids of the ADD's claims are derived from it. */
  readonly newClaim: () => string;
  /** The pool has no free address: waits briefly and returns true, or returns false to give up. */
  readonly waitForSpace: (pool: string, shortage: Shortage) => boolean;
}

type AttachResult = Result<readonly entry.HeldAddress[], AttachRefusal>;

/** The most digits of an ADD's id that fit into a claim id. */
const maxAddDigits = 60;

/** Allocates one address for each request, in their order: all or none. */
export function attach(
  context: allocation.AttachContext,
  wishes: readonly PoolWish[],
): AttachResult;
/** @deprecated Pass an `AttachContext`. This form takes no address in cooldown, and reports `held` as `other-held`. */
export function attach(context: ClaimAttachContext, wishes: readonly PoolWish[]): AttachResult;
/** Implements both overloads. Only the current form of the context has `newAdd`. */
export function attach(
  context: allocation.AttachContext | ClaimAttachContext,
  requests: readonly PoolWish[],
): AttachResult {
  if ('newAdd' in context) return attachWithPreferences(context, requests);
  const adaptedContext: allocation.AttachContext = {
    takesResting: false,
    ...context,
    newAdd: () => context.newClaim().slice(-maxAddDigits),
    waitForSpace: ({ pool }, shortage) => context.waitForSpace(pool.name, shortage),
  };
  const attached = attachWithPreferences(adaptedContext, requests);
  if (attached.ok || attached.error.code !== 'held') return attached;
  return refuse('other-held', attached.error.message);
}

/** Requests each preferred address without waiting for it, and tries again without a preference that is refused. */
function attachWithPreferences(
  context: allocation.AttachContext,
  requests: readonly PoolWish[],
): AttachResult {
  const request = requests.find(hasPreference);
  if (request?.preferred === undefined) return allocation.attach(context, requests);
  const { preferred, ...baseRequest } = request;
  const withRequestReplaced = (other: PoolWish): readonly PoolWish[] =>
    requests.map((each) => (each === request ? other : each));
  const waitForSpace = (waiting: PoolWish, shortage: Shortage): boolean =>
    waiting.requested !== preferred && context.waitForSpace(waiting, shortage);
  const attached = attachWithPreferences(
    { ...context, waitForSpace },
    withRequestReplaced({ ...baseRequest, requested: preferred }),
  );
  if (attached.ok) return attached;
  const isUnavailable = attached.error.pool === request.pool.name || attached.error.code === 'held';
  return isUnavailable
    ? attachWithPreferences(context, withRequestReplaced(baseRequest))
    : attached;
}

function hasPreference({ pool, excluded, requested, preferred }: PoolWish): boolean {
  if (preferred === undefined || requested !== undefined) return false;
  return (
    contains(pool.prefix, preferred) && !excluded.some((prefix) => contains(prefix, preferred))
  );
}
