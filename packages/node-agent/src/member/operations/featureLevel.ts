/**
 * Requests, follows and marks the feature level that the last release lacks.
 *
 * A level cannot be withdrawn, so a node that announces it must never run that release again. The member that first needs
 * the level therefore announces it only once every member has shown that it can follow. The others then announce it too.
 */
import { ok, type Result, refuse } from '@hedgerow/core';
import { hasSynchronized } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import { highestLevel } from '@hedgerow/core/internal/membership';
import { formatList, nameOrId } from '../../support/text.ts';
import { waitUntil } from '../../support/waitUntil.ts';
import { isMemberQueryable } from '../addresses/addressQueries.ts';
import type { Parts } from '../runtime/parts.ts';

/** The first version of the direct protocol whose agents can announce the level. */
const firstCapableProtocol = 18;
/** How long a member that is being dialled gets to connect, and how long all get to follow. Milliseconds. */
const [contactWaitMs, followWaitMs] = [2_000, 10_000];
const pollMs = 20;
/** How many members are dialled at once in a large cluster, where most are not connected. */
const maxConcurrentDials = 16;
const maxMembersInMessage = 20;

/** Announces the level if another member has. It is cheap to call after every input, which also repeats a failed attempt. */
export function followLevel(parts: Pick<Parts, 'env' | 'shell' | 'state'>): void {
  const { level } = parts.shell.state;
  if (level === undefined || level >= parts.env.replica.levels.wanted) return;
  // The shell takes no input while it reports that it is idle.
  queueMicrotask(() => parts.shell.isStopped || announceLevel(parts));
}

/** Closes the database to the last release first. Codes: those of the store. */
function announceLevel({ shell, state }: Pick<Parts, 'shell' | 'state'>): Result<void> {
  const marked = state.store.markLevel(highestLevel);
  const body = shell.state.announcement;
  if (marked.ok && body) shell.dispatch({ type: 'announce', body, level: highestLevel });
  return marked;
}

/** True if this node may publish an entry of the level: the cluster uses it, or all members have announced it. */
export function hasHighestLevel(parts: Pick<Parts, 'env' | 'shell'>): boolean {
  const { env, shell } = parts;
  if (env.replica.levels.needed >= highestLevel) return true;
  return hasSynchronized({ state: shell.state, env }) && membersBelowLevel(parts).length === 0;
}

/**
 * Has all members announce the level, or refuses before any has. `feature` begins a sentence. Publish the first entry of
 * the level as soon as this resolves. Codes: `too-old`, `version-unknown`, `not-ready`, and those of the store.
 */
export async function requestLevel(parts: Parts, feature: string): Promise<Result<void>> {
  if (hasHighestLevel(parts)) return ok(undefined);
  const { env, shell } = parts;
  const isReady = (): boolean => shell.state.booted && hasSynchronized({ state: shell.state, env });
  await waitUntil(isReady, { timeoutMs: contactWaitMs, intervalMs: pollMs });
  if (!isReady())
    return refuse('not-ready', `${feature} needs a member that has reached the others. Try again.`);
  const capable = await checkAllCanFollow(parts, feature);
  if (!capable.ok) return capable;
  const announced = announceLevel(parts);
  if (!announced.ok) return announced;
  await waitUntil(() => shell.isStopped || hasHighestLevel(parts), {
    timeoutMs: followWaitMs,
    intervalMs: pollMs,
  });
  return hasHighestLevel(parts) ? ok(undefined) : refuseUnconfirmedLevel(parts, feature);
}

/** Names the members that `requestLevel` waits for. Code: `version-unknown`. */
export function refuseUnconfirmedLevel(parts: Parts, feature: string): ReturnType<typeof refuse> {
  const others = membersBelowLevel(parts).filter((each) => each !== parts.shell.state.member);
  const unconnected = others.filter((each) => parts.transport.versionOf(each) === undefined);
  return refuseUnreachable(parts, feature, unconnected.length > 0 ? unconnected : others);
}

/** The members that have not announced the level, including those that were admitted and never started. */
function membersBelowLevel({ env }: Pick<Parts, 'env'>): readonly MemberId[] {
  const { admissions, registers, levels } = env.replica;
  return admissions
    .members()
    .filter((each) => !registers.isGone(each) && levels.of(each) < highestLevel);
}

async function checkAllCanFollow(parts: Parts, feature: string): Promise<Result<void>> {
  const others = membersBelowLevel(parts).filter((each) => each !== parts.shell.state.member);
  const [old, unreachable]: [MemberId[], MemberId[]] = [[], []];
  const unchecked = others.values();
  async function checkNext(): Promise<void> {
    for (const member of unchecked) {
      const protocol = await protocolOf(parts, member);
      if (protocol === undefined) unreachable.push(member);
      else if (protocol < firstCapableProtocol) old.push(member);
    }
  }
  await Promise.all(Array.from({ length: maxConcurrentDials }, checkNext));
  if (old.length > 0)
    return refuse(
      'too-old',
      `${feature} needs this version of Hedgerow on every member. Upgrade ${namesOf(parts, old)}, and try again. Nothing was changed.`,
    );
  return unreachable.length > 0 ? refuseUnreachable(parts, feature, unreachable) : ok(undefined);
}

/** The version of the direct protocol that a member speaks with this node. Undefined if it is unreachable. */
async function protocolOf(parts: Parts, member: MemberId): Promise<number | undefined> {
  const { transport } = parts;
  const isConnected = (): boolean => transport.versionOf(member) !== undefined;
  // The query dials the member. The session that shows its version opens beside the reply.
  if (!isConnected() && isMemberQueryable(parts, member) && (await transport.queryAlarms(member)))
    await waitUntil(isConnected, { timeoutMs: contactWaitMs, intervalMs: pollMs });
  return transport.versionOf(member);
}

function refuseUnreachable(
  parts: Parts,
  feature: string,
  members: readonly MemberId[],
): ReturnType<typeof refuse> {
  return refuse(
    'version-unknown',
    `${feature} needs every member to confirm its version once, and ${namesOf(parts, members)} did not answer. Start the agent there, or ${parts.audience.advice.removeOutdated}`,
  );
}

function namesOf({ env }: Parts, members: readonly MemberId[]): string {
  const nameOf = (member: MemberId): string =>
    nameOrId({ member, name: env.replica.members.get(member)?.name ?? '' });
  return formatList(members.map(nameOf).sort(), maxMembersInMessage);
}
