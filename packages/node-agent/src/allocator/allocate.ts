/**
 * Addresses for a program, by the same claims as the plugin's: both may be used on one machine at once. A program can wait
 * without keeping anybody else waiting, so it asks again and again what the plugin asks in one call.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkOptions, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import { overlaps, type Prefix } from '@hedgerow/core/address';
import { checkRequested, parseExcluded } from '@hedgerow/core/book';
import {
  type Attachment,
  type AttachRefusal,
  askForBlock,
  attach,
  checkHeard,
  checkPlain,
  defaultWaitMs,
  isRunning,
  newBlockMs,
  type OpenPool,
  type PoolWish,
  type RunPlace,
  readAgent,
  readPools,
  rebootAdvice,
  wayToAttachment,
  wayToBlocks,
  whyNoSpace,
} from '@hedgerow/core/claims';
import { announceName, listNameMs, nameKey } from '@hedgerow/core/internal/nameFiles';
import { isLasting, noSpaceMessage, renewMsOf, shortageFor } from '@hedgerow/core/internal/noSpace';
import {
  allocationOf,
  attachmentOf,
  enter,
  forRequests,
  type Ground,
  type Refused,
  told,
} from './ground.ts';
import type { AddressWish, Allocation, AllocationRefusal, Wish } from './types.ts';

const lookAgainMs = 20;

/** One try. `mayCome`: waiting may help. */
type Tried =
  | { readonly ok: true; readonly value: readonly Allocation[]; readonly isListed: () => boolean }
  | (Refused & { readonly mayCome: boolean });

/** What stays the same in all tries. */
interface Asked {
  readonly attachment: Attachment;
  readonly excluded: readonly Prefix[];
  readonly pools: readonly string[];
  readonly requested: readonly string[];
  readonly named: Pick<Wish, 'stickyName' | 'pod'>;
  readonly netns: string;
}

/** What `AddressWish` says. */
export const wishKinds: OptionKinds<AddressWish> = {
  requested: 'a list of texts?',
  exclude: 'a list of texts?',
  waitMs: 'a number?',
  signal: 'an AbortSignal?',
};
const optionKinds: OptionKinds<Wish> = {
  ...wishKinds,
  attachment: 'a text or an object',
  pools: 'a list of texts',
  stickyName: 'a text?',
  pod: 'a text?',
  netns: 'a text?',
};

/** See `Allocator.allocate`. */
export async function allocate(
  ground: Ground,
  wish: Wish,
): Promise<Result<readonly Allocation[], AllocationRefusal>> {
  const given = checkOptions(wish, optionKinds);
  if (!given.ok) return given;
  const { pools, requested = [], exclude = [], waitMs = defaultWaitMs, signal, netns = '' } = wish;
  const attachment = attachmentOf(ground, wish.attachment);
  if (!attachment.ok) return attachment;
  const excluded = parseExcluded(exclude);
  if (!excluded.ok) return excluded;
  const { stickyName, pod } = wish;
  const named = { ...(stickyName === undefined ? {} : { stickyName }), ...(pod && { pod }) };
  const asked = {
    attachment: attachment.value,
    excluded: excluded.value,
    pools,
    requested,
    netns,
    named,
  };
  const startMs = performance.now();
  const waiting = { sinceWallMs: ground.host.wallMs(), renewAtMs: new Map<string, number>() };
  for (;;) {
    if (signal?.aborted) return aborted();
    const waitedMs = performance.now() - startMs;
    const takesResting = waitedMs >= Math.min(waitMs, newBlockMs);
    const tried = attempt(
      ground,
      asked,
      { takesResting, takesFollowed: waitedMs >= waitMs },
      waiting,
    );
    if (tried.ok) return untilListed(tried.isListed).then(() => ok(tried.value));
    if (!tried.mayCome || waitedMs >= waitMs) return { ok: false, error: tried.error };
    // An abort shows at the next look.
    await sleep(lookAgainMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Gives the agent a moment to tell other nodes of a new name. */
async function untilListed(isListed: () => boolean): Promise<void> {
  const untilMs = performance.now() + listNameMs;
  while (!isListed() && performance.now() < untilMs) await sleep(2);
}

/** What one try may do. */
interface Allowed {
  readonly takesResting: boolean;
  readonly takesFollowed: boolean;
}

function aborted(): Refused {
  return refuse('aborted', 'The caller stopped waiting for an address; nothing was allocated.');
}

/** Since when a call waits, and when it next asks for a block of each pool. */
interface Waiting {
  readonly sinceWallMs: number;
  readonly renewAtMs: Map<string, number>;
}

/** Asks for a block where that is due. Returns what the agent has found on other nodes since the call began. */
function ask(
  { host }: Ground,
  place: RunPlace,
  wish: PoolWish,
  { sinceWallMs, renewAtMs }: Waiting,
): string | undefined {
  const { pool, excluded, requested } = wish;
  if (performance.now() >= (renewAtMs.get(pool.name) ?? 0)) {
    const near = excluded.filter((prefix) => overlaps(prefix, pool.prefix));
    askForBlock(host.files, place, pool.name, { excluded: near, requested });
    renewAtMs.set(pool.name, performance.now() + renewMsOf(pool));
  }
  return requested === undefined ? shortageFor(host, place, wish, sinceWallMs) : undefined;
}

function attempt(ground: Ground, asked: Asked, takes: Allowed, waiting: Waiting): Tried {
  const { host } = ground;
  const found = lookUp(ground, asked);
  if (!found.ok) return { ...told(found.error), mayCome: later.has(found.error.code) };
  const { place, pools, agent } = found.value;
  const wishes = wishesOf(ground, pools, asked);
  if (!wishes.ok) return { ...wishes, mayCome: false };
  let mayCome = false;
  let shortage: string | undefined;
  const held = attach(
    {
      files: host.files,
      place,
      attachment: asked.attachment,
      ...asked.named,
      netns: asked.netns,
      // A program calls us itself: nothing between the two takes an ADD back.
      repeat: 'answer',
      newAdd: () => randomBytes(16).toString('hex'),
      wallMs: host.wallMs,
      ...takes,
      waitForSpace: (wish) => {
        shortage = ask(ground, place, wish, waiting);
        mayCome = !takes.takesResting || !isLasting(shortage);
        return false;
      },
    },
    wishes.value,
  );
  if (!held.ok) return { ...whyNot(ground, place, held.error, asked.excluded, shortage), mayCome };
  const given = held.value.flatMap(({ address }, at) => {
    const pool = pools[at];
    return pool === undefined ? [] : [{ pool, address }];
  });
  const { stickyName } = asked.named;
  const key = stickyName === undefined ? '' : nameKey(asked.attachment, stickyName);
  const isListed = announceName(host.files, place, key, key === '' ? [] : given);
  const value = given.map(({ pool, address }) => allocationOf(pool, address));
  return { ok: true, value, isListed: () => isListed() || !isRunning(host, agent) };
}

/** What an agent that starts will mend by itself. */
const later: ReadonlySet<string> = new Set(['not-started', 'silent']);

/** The run directory with these pools, where new addresses may be given. */
function lookUp(ground: Ground, { attachment, pools: names }: Asked) {
  const { host } = ground;
  const entered = enter(ground);
  if (!entered.ok) return entered;
  const place = entered.value;
  const agent = readAgent(host, place);
  if (!agent.ok) return agent;
  const heard = checkHeard(host, agent.value);
  if (!heard.ok) return heard;
  const way = [...wayToAttachment(place, attachment)];
  for (const name of names) way.push(...wayToBlocks(place, name));
  const plain = checkPlain(host, way);
  if (!plain.ok) return plain;
  const pools = readPools(host.files, place, names, agent.value);
  return pools.ok ? ok({ place, pools: pools.value, agent: agent.value }) : pools;
}

/** One wish for each pool, with the address that is requested of it. */
function wishesOf(
  ground: Ground,
  pools: readonly OpenPool[],
  { excluded, requested }: Asked,
): Result<readonly PoolWish[], AllocationRefusal> {
  const checked = checkRequested(
    pools.map((pool) => forRequests(ground, pool)),
    requested,
    excluded,
  );
  if (!checked.ok) return checked;
  return ok(
    pools.map((pool) => {
      const place = checked.value.find((one) => one.pool.name === pool.name);
      if (place === undefined) return { pool, excluded };
      return { pool: forRequests(ground, pool), excluded, requested: place.address };
    }),
  );
}

function whyNot(
  { host }: Ground,
  place: RunPlace,
  refused: AttachRefusal,
  excluded: readonly Prefix[],
  shortage: string | undefined,
): Refused {
  const { code, message, pool = '' } = refused;
  switch (code) {
    case 'no-space': {
      const why = whyNoSpace(host, place, pool, excluded);
      return refuse(code, `${noSpaceMessage(host, place, pool, message, shortage)}: ${why}`);
    }
    case 'tidied':
      return refuse(code, `${message}: ${rebootAdvice}`);
    case 'held':
      return refuse(code, `${message}: release that first; nothing was changed`);
    default:
      return refuse(code, refused.advice === undefined ? message : `${message}: ${refused.advice}`);
  }
}
