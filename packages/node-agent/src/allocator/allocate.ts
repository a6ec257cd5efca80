/**
 * Addresses for a program, by the same claims as the plugin's: both may be used on one machine at once. A program can wait
 * without keeping anybody else waiting, so it sleeps between whole attempts, where the plugin sleeps within one.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { checkOptions, type OptionKinds, ok, type Result, refuse } from '@hedgerow/core';
import type { Prefix } from '@hedgerow/core/address';
import { checkRequested, parseExcluded } from '@hedgerow/core/book';
import {
  type Attachment,
  type AttachRefusal,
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
  type Shortage,
  wayToAttachment,
  wayToBlocks,
  whyNoSpace,
} from '@hedgerow/core/claims';
import { announceName, listNameMs, nameKey } from '@hedgerow/core/internal/nameFiles';
import {
  type Asker,
  agentSocketPath,
  isLasting,
  noSpaceMessage,
  shortageFor,
} from '@hedgerow/core/internal/noSpace';
import { answers } from '../rundir/answers.ts';
import {
  allocationOf,
  attachmentOf,
  enter,
  forRequests,
  type Ground,
  type Refused,
  told,
} from './ground.ts';
import { createAsker, sleepOn, type WatchedTicket } from './ticket.ts';
import type { AddressWish, Allocation, AllocationRefusal, Wish } from './types.ts';

/** One try. `mayCome`: waiting may help. `refusal` is worded only for the last try. */
type Tried =
  | { readonly ok: true; readonly value: readonly Allocation[]; readonly isListed: () => boolean }
  | {
      readonly ok: false;
      readonly mayCome: boolean;
      readonly refusal: () => Refused | Promise<Refused>;
    };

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
  const asker = createAsker(ground.host.files);
  try {
    return await keepTrying(ground, asked, { asker, waitMs, signal });
  } finally {
    asker.end();
  }
}

/** How one call waits. */
interface Waiting {
  readonly asker: Asker<WatchedTicket>;
  readonly waitMs: number;
  readonly signal: AbortSignal | undefined;
}

async function keepTrying(
  ground: Ground,
  asked: Asked,
  { asker, waitMs, signal }: Waiting,
): Promise<Result<readonly Allocation[], AllocationRefusal>> {
  const startMs = performance.now();
  const sinceMs = ground.host.wallMs();
  for (;;) {
    if (signal?.aborted) return aborted();
    const waitedMs = performance.now() - startMs;
    const isLast = waitedMs >= waitMs;
    const takesResting = isLast || waitedMs >= newBlockMs;
    let sleeping: { readonly ticket?: WatchedTicket | undefined; readonly dueInMs: number } = {
      dueInMs: Number.POSITIVE_INFINITY,
    };
    let limitMs = waitMs;
    const tried = attempt(ground, asked, { takesResting, takesFollowed: isLast }, (...lack) => {
      const [place, wish, { resting }] = lack;
      sleeping = asker.ask(place, wish, isLast ? undefined : sinceMs);
      const shortage = wish.requested ? undefined : shortageFor(ground.host, place, wish, sinceMs);
      if (!takesResting && (resting > 0 || isLasting(shortage)))
        limitMs = Math.min(waitMs, newBlockMs);
      return shortage;
    });
    if (tried.ok) {
      asker.end();
      return untilListed(tried.isListed).then(() => ok(tried.value));
    }
    if (!tried.mayCome || isLast) return tried.refusal();
    const leftMs = limitMs - (performance.now() - startMs);
    await sleepOn(sleeping.ticket, Math.max(0, Math.min(sleeping.dueInMs, leftMs)), signal);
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

/** Asks for a block. Returns what the agent has found on other nodes since the call began. */
type Ask = (place: RunPlace, wish: PoolWish, shortage: Shortage) => string | undefined;

function attempt(ground: Ground, asked: Asked, takes: Allowed, ask: Ask): Tried {
  const { host } = ground;
  const found = lookUp(ground, asked);
  if (!found.ok)
    return { ok: false, mayCome: later.has(found.error.code), refusal: () => told(found.error) };
  const { place, pools, agent } = found.value;
  const wishes = wishesOf(ground, pools, asked);
  if (!wishes.ok) return { ok: false, mayCome: false, refusal: () => wishes };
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
      waitForSpace: (wish, lack) => {
        shortage = ask(place, wish, lack);
        mayCome = !takes.takesResting || !isLasting(shortage);
        return false;
      },
    },
    wishes.value,
  );
  if (!held.ok)
    return {
      ok: false,
      mayCome,
      refusal: () => whyNot(ground, place, held.error, asked.excluded, shortage),
    };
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

async function whyNot(
  { host }: Ground,
  place: RunPlace,
  refused: AttachRefusal,
  excluded: readonly Prefix[],
  shortage: string | undefined,
): Promise<Refused> {
  const { code, message, pool = '' } = refused;
  switch (code) {
    case 'no-space': {
      const listens = await answers(agentSocketPath(place.root));
      const why = whyNoSpace({ ...host, isListening: () => listens }, place, pool, excluded);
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
