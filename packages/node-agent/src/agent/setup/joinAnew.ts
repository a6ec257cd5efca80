/** A new member in the place of one that has ended, where nothing uses its addresses any more. */

import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir, listAttachments, ownerText, podOf, runPlace } from '@hedgerow/core/claims';
import { durableNetwork } from '@hedgerow/core/internal/durableClaims';
import { machineNamespaces, namespaceState } from '../../host/leaks/index.ts';
import { decodeToken } from '../../identity/token/index.ts';
import { nodeFiles, readBootId } from '../../rundir/index.ts';
import { checkUnused, damagedState, moveState, openState, setAside } from '../../store/index.ts';
import { listed } from '../../support/text.ts';
import { endOf, type MemberEnd } from '../runtime/memberEnd.ts';
import { type Born, bornIn } from './born.ts';
import { type JoinOptions, joinCluster } from './joinCluster.ts';

/** `damaged`: its database cannot be used any more, though the cluster may still count it as a member. */
type End = MemberEnd | 'damaged';

/** What `memberIn` needs. */
interface PlaceOptions extends RunPlaceOptions {
  /** Absolute path. */
  readonly stateDir: string;
  /** Members that ended so make room for a new one; all others stay. */
  readonly ends: readonly End[];
}

/** The member of a state directory; with `end`, where it is none any more. */
interface Ended extends Born {
  readonly end?: MemberEnd;
}

/** Containers that a refusal names. */
const mostNamed = 8;

/**
 * The member that stays, or undefined where `joinAnew` may make another one. Codes: those of `openState`, and `in-use` while containers hold
 * addresses here.
 */
export function memberIn(options: PlaceOptions): Result<Ended | undefined> {
  const { stateDir, ends } = options;
  const finished = finishReplacing(stateDir);
  if (!finished.ok) return finished;
  if (checkUnused(stateDir).ok) return ok(undefined);
  const state = openState(stateDir);
  if (!state.ok) {
    const isDamaged = ends.includes('damaged') && damagedState(stateDir) !== undefined;
    return isDamaged ? checkNotInUse(options, 'damaged') : state;
  }
  const { key, store } = state.value;
  const { member } = key;
  const { network } = store.identity;
  const end = endOf(state.value);
  store.close();
  if (!end.ok) return end;
  if (end.value === undefined) return ok({ member, network });
  if (!ends.includes(end.value)) return ok({ member, network, end: end.value });
  return checkNotInUse(options, end.value);
}

function checkNotInUse(options: PlaceOptions, end: End): Result<undefined> {
  const living = livingHere(options);
  return living.length > 0 ? refuse('in-use', inUseText(end, living)) : ok(undefined);
}

/**
 * Makes this node a new member. Where one that has ended is in the way the new one is let in first, in a folder beside it: whoever is refused has
 * changed nothing. Then the old one lies in the folder `former`, until the next one goes; a damaged one is kept in a folder of its own. Codes: those of `joinCluster`.
 */
export async function joinAnew(options: JoinOptions): Promise<Result<Born>> {
  const { stateDir, token } = options;
  if (checkUnused(stateDir).ok) return joinCluster(options);
  const aside = asideIn(stateDir);
  const before = existsSync(aside) ? bornIn(aside) : ok(undefined);
  if (!before.ok) return before;
  const read = decodeToken(token);
  if (!read.ok) return read;
  // A try before this one was let in, and killed before it could move.
  const isReady = before.value?.network === read.value.invitation.network;
  if (before.value !== undefined && !isReady) rmSync(aside, { recursive: true, force: true });
  const born = isReady ? ok(before.value) : await joinCluster({ ...options, stateDir: aside });
  if (!born.ok) return born;
  const made = archive(stateDir);
  const moved = made.ok ? finishReplacing(stateDir) : made;
  return moved.ok ? born : moved;
}

function archive(stateDir: string): Result<void> {
  const damaged = damagedState(stateDir);
  if (damaged !== undefined) return setAside(stateDir, damaged);
  const former = join(stateDir, 'former');
  rmSync(former, { recursive: true, force: true });
  return moveState(stateDir, former);
}

function asideIn(stateDir: string): string {
  return join(stateDir, 'next');
}

/** Where the old member has gone aside, and the new one is not in its place yet: somebody was killed between the two. */
export function finishReplacing(stateDir: string): Result<void> {
  const aside = asideIn(stateDir);
  if (!existsSync(aside) || !checkUnused(stateDir).ok) return ok(undefined);
  const born = bornIn(aside);
  const moved = born.ok && born.value !== undefined ? moveState(aside, stateDir) : born;
  if (!moved.ok) return moved;
  rmSync(aside, { recursive: true, force: true });
  return ok(undefined);
}

function inUseText(end: End, living: readonly string[]): string {
  const what = end === 'left' ? 'has left its cluster' : 'was forgotten by its cluster';
  const why =
    end === 'damaged'
      ? "This node's database is damaged, and its containers still use addresses that a new member would not own"
      : `This node ${what}, and its containers still use addresses that other nodes now own`;
  return `${why}: ${listed(living, mostNamed)}. Stop them, then repeat this command. Nothing was changed.`;
}

// Which containers of this boot hold addresses and may live: read from the run directory, without an agent.

/** Where the run directory is. */
interface RunPlaceOptions {
  /** Absolute path. Default `/run/hedgerow`. */
  readonly runDir?: string;
  /** Boot id of the machine; for tests. */
  readonly bootId?: string;
}

/** By the name of the pod where the runtime told it. One whose network namespace is gone has ended, whoever did not say so. */
export function livingHere({
  runDir = defaultRunDir,
  bootId = readBootId(),
}: RunPlaceOptions): readonly string[] {
  const place = runPlace(runDir, bootId);
  if (place === undefined) return [];
  const found = listAttachments(nodeFiles, place);
  // No agent has run on this boot.
  if (found === 'ENOENT' || found === 'ENOTDIR') return [];
  if (typeof found === 'string')
    return [`unknown containers (cannot read ${place.boot}: ${found})`];
  return found.flatMap(({ attachment, claims }) => {
    // Durable addresses end with their member, whose `forget` the operator confirms.
    if (attachment.network === durableNetwork) return [];
    const mayLive = claims.some(
      ({ record }) =>
        record !== undefined && namespaceState(machineNamespaces, record.netns) !== 'gone',
    );
    return mayLive ? [podOf(nodeFiles, place, attachment) ?? ownerText(attachment)] : [];
  });
}
