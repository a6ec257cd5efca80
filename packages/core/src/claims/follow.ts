/**
 * The ADD of a name in a pool whose addresses follow names. A name that has an address gets that one or none: the ADD requests its
 * block like that of any requested address, and waits. Links in `kept/` that are newer than the agent's list take precedence over it, so
 * names keep their addresses on this node while the agent is down.
 */
import { contains, formatAddress } from '../address/index.ts';
import type { Address, Prefix } from '../address/types.ts';
import { isWithheld } from '../book/candidates.ts';
import { blockOf, reservedReason } from '../book/index.ts';
import { ok, type Result } from '../result.ts';
import { type ClaimContext, claimOne } from './claim.ts';
import type { HeldAddress } from './entry.ts';
import { keptFor, keptLeft } from './kept.ts';
import { keptPath, type RunPlace, restingPath, wantedPath } from './layout.ts';
import { type NameLine, type NameLookup, readNames } from './namesFile.ts';
import type { OpenPool } from './poolFile.ts';
import { blockState } from './publish.ts';
import { type AttachRefusal, type Refused, refusalOf } from './refused.ts';
import { endRest } from './resting.ts';
import type { Files } from './types.ts';
import { takenBy } from './whyNot.ts';

interface NameContext extends ClaimContext {
  readonly wallMs: () => number;
  readonly nameKey?: string;
}

/** The name's address, a refusal, `again` after a wait, or undefined if the name has no address that this network may use. */
export function claimFollowed(
  context: NameContext,
  { pool, excluded }: { readonly pool: OpenPool; readonly excluded: readonly Prefix[] },
  names: NameLookup,
  waitFor: (address: Address) => boolean,
): Result<HeldAddress, AttachRefusal> | 'again' | undefined {
  const { files, place } = context;
  const line = lineOf(context, pool, names);
  if (line === undefined || !contains(pool.prefix, line.address)) return undefined;
  const { address } = line;
  const block = blockOf(pool, address);
  if (reservedReason(pool, block, address, excluded) !== undefined) return undefined;
  if (isWithheld(pool, address)) return undefined;
  if (blockState(files, place, pool.name, block) === 'open') {
    const outcome = claimOne(context, pool.name, block, [address], () => false);
    if (outcome.kind === 'held') {
      endRest(files, place, pool.name, address);
      return ok(outcome.held);
    }
    const refused = refusalOf(outcome);
    if (refused !== undefined) return refused;
  }
  return waitFor(address) ? 'again' : whyNotFollowed(context, pool, line);
}

function lineOf(context: NameContext, pool: OpenPool, names: NameLookup): NameLine | undefined {
  const { files, place, nameKey: key } = context;
  if (key === undefined) return undefined;
  const isNew = isNewer(files, keptPath(place, pool.name, key), names);
  const address = isNew ? keptFor(files, place, pool, key) : undefined;
  if (address && blockState(files, place, pool.name, blockOf(pool, address)) === 'open')
    return { address, key, untilMs: 0, state: 'released', node: '' };
  const line = names.ofKey(key);
  return line && leftOf(line, pool, context.wallMs()) > 0 ? line : undefined;
}

function isNewer(files: Files, path: string, { seenAtMs }: NameLookup): boolean {
  const stat = files.lstat(path);
  return typeof stat !== 'string' && stat.mtimeMs > seenAtMs;
}

function leftOf({ untilMs }: NameLine, { stickyMs = 0 }: OpenPool, wallMs: number): number {
  return untilMs === 0 ? stickyMs : Math.max(0, untilMs - wallMs);
}

/** Like `keptLeft`, but for the names of all nodes. */
export function followedLeft(
  { files, place, wallMs, nameKey }: NameContext,
  pool: OpenPool,
  address: Address,
  names: NameLookup,
): number {
  if (isNewer(files, restingPath(place, pool.name, address), names))
    return keptLeft(files, place, pool, address, wallMs(), nameKey);
  const line = names.ofAddress(address);
  return line === undefined || line.key === nameKey ? 0 : leftOf(line, pool, wallMs());
}

function whyNotFollowed({ files, place }: NameContext, pool: OpenPool, line: NameLine): Refused {
  const address = formatAddress(line.address);
  const { node, state } = line;
  const drop = `\`hedgerow addr drop-name ${address}\``;
  const refused = (code: 'taken' | 'not-here', why: string, advice: string): Refused => {
    const message = `${address} of pool ${pool.name} is kept for this name, but ${why}`;
    return { ok: false, error: { code, message, pool: pool.name, advice } };
  };
  const stop = 'stop that container, or give this one another name';
  const local = takenBy(files, place, pool, line.address);
  if (local !== undefined) return refused('taken', `${local} on this node still uses it`, stop);
  switch (state) {
    case 'used':
      return refused('taken', `a container on node ${node} still uses it`, stop);
    case 'unreachable':
      return refused(
        'not-here',
        `its owner, node ${node}, is unreachable`,
        `bring that node back; if it is permanently off, run \`hedgerow forget ${node}\`, and the address moves after the hold-down; to start now with another address, run ${drop}`,
      );
    case 'hold-down':
      return refused(
        'not-here',
        'its owner was forgotten, and the hold-down has not ended',
        `wait for the hold-down, or run ${drop} to start now with another address`,
      );
    default:
      return refused(
        'not-here',
        `it did not arrive from node ${node} in time`,
        `try again, and check \`hedgerow status\` on both nodes; an offline block never moves; to start with another address, run ${drop}`,
      );
  }
}

/** How long an ADD waits for the agent to list a new name. Milliseconds. */
export const listNameMs = 250;

/** A directory by which an ADD wakes the agent. No pool has this name, so it is not a request for a block. */
export function namesChangedPath(place: RunPlace): string {
  return `${wantedPath(place)}/_names`;
}

/**
 * Wakes the agent after the ADD of a name. Returns a test that is true once the agent has listed these addresses for the name, and so
 * has sent them to other nodes. Touches no file for pools whose addresses do not follow names.
 */
export function announceName(
  files: Files,
  place: RunPlace,
  key: string,
  given: readonly { readonly pool: OpenPool; readonly address: Address }[],
): () => boolean {
  const followed = given.filter(({ pool }) => readNames(files, place, pool) !== undefined);
  if (followed.length > 0) files.mkdir(namesChangedPath(place));
  return () =>
    followed.every(
      ({ pool, address }) => readNames(files, place, pool)?.ofAddress(address)?.key === key,
    );
}
