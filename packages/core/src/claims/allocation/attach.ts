/**
 * ADD: one address of each pool for an attachment, all or none. An answer shows an address only after its
 * entry and its record were both seen once more, all claims made and the ADD ended (see `ending.ts`).
 *
 * A repeated ADD never frees what a container may have, and never shows it again. An example why: ptp asks for an
 * address, finds that its container has an eth0 already, and takes the ADD back with a DEL. Were it answered what is
 * held, that DEL would free the address of a container that runs. So an ADD that finds an address of an answered one
 * is refused. What others hold, which were killed or are under way, is undone: nobody was told of it, nor will be.
 */
import { ok, type Result, refuse } from '../../result.ts';
import { allocationLine, changesPath } from '../layout/changes.ts';
import { addOf, beAnswered, claimId, endAdd } from '../layout/ending.ts';
import { type HeldAddress, isAbsent, isHeld } from '../layout/entry.ts';
import { claimsOf, listClaim } from '../layout/list.ts';
import { isMarked, unmarkedText } from '../layout/marks.ts';
import { namePod } from '../layout/podName.ts';
import { sightOf } from '../layout/record.ts';
import { endRest } from '../layout/resting.ts';
import type { PoolWish } from '../messages/wanted.ts';
import type { FileErrorCode } from '../types.ts';
import { type Chosen, chainOf, choose } from './choose.ts';
import { type ClaimContext, stillHolds } from './claim.ts';
import type { WishContext } from './claimWish.ts';
import { type Guest, missingAddress, requiredAddresses } from './guest.ts';
import { keepFor, nameKey } from './kept.ts';
import { type AttachRefusal, cancelled, heldAlready, ioRefused, type Refused } from './refused.ts';
import { undoAll, undoUnused } from './undo.ts';

/** What an ADD needs from the world. */
export interface AttachContext extends Omit<WishContext, 'newClaim' | 'nameKey' | 'sight'> {
  /** An id for this ADD that none had before: 16 to 60 random hex digits. */
  readonly newAdd: () => string;
  /**
   * What a repeated ADD gets: a refusal, or the same answer where the same is wanted. `answer` is only for callers of
   * whom none takes an ADD back by a DEL. Default: `refuse`.
   */
  readonly repeat?: 'refuse' | 'answer';
  /** What people call the container: `default/web-1`. */
  readonly pod?: string;
  /** A name in its network that gets its former addresses again, where pools keep such: of one interface at a time, and of many in turn. */
  readonly stickyName?: string;
  /** @internal Where the pod's VM runs. */
  readonly guest?: Guest | undefined;
}

/** An ADD with its id. */
type Claiming = AttachContext & WishContext & { readonly add: string };

/** One held address for each wish, in their order. */
export function attach(
  context: AttachContext,
  wishes: readonly PoolWish[],
): Result<readonly HeldAddress[], AttachRefusal> {
  const once = () => tryOnce(context, wishes);
  // The second may undo an ADD that was about to be answered, and still meet its link.
  return once() ?? once() ?? once() ?? cancelled();
}

/**
 * Undefined: another ADD of the container was answered meanwhile, and this one gets what comes to a later one. Or the link that says so was left by a killed
 * DEL: then it is gone with what this ADD had.
 */
function tryOnce(
  context: AttachContext,
  wishes: readonly PoolWish[],
): Result<readonly HeldAddress[], AttachRefusal> | undefined {
  const { files, place, attachment } = context;
  const claims = claimsOf(files, place, attachment);
  if (typeof claims === 'string') return ioRefused(claims, 'read the attachment');
  const former = answeredBefore(context, claims);
  if (typeof former === 'string') return ioRefused(former, 'finish an interrupted ADD');
  if (former.length > 0) return answerAgain(context, former, wishes);
  const error = undoAll(files, place, attachment, claims);
  if (error !== undefined) return ioRefused(error, 'undo an interrupted ADD');
  const add = context.newAdd();
  let count = 0;
  const newClaim = (): string => claimId(add, count++);
  const { stickyName } = context;
  const named = stickyName === undefined ? {} : { nameKey: nameKey(attachment, stickyName) };
  const sight = sightOf(files, context.netns);
  const seen = sight === undefined ? {} : { sight };
  return claimAll({ ...context, ...named, ...seen, add, newClaim }, wishes);
}

/** What a former ADD was answered stays, whatever is wanted now, and whatever became of its other addresses. */
function answerAgain(
  { attachment, repeat, pod }: AttachContext,
  former: readonly HeldAddress[],
  wishes: readonly PoolWish[],
): Result<readonly HeldAddress[], AttachRefusal> {
  const answers = wishes.flatMap((wish) => {
    const chain = chainOf(wish);
    const held = former.find((one) => chain.some(({ pool }) => one.pool === pool.name));
    const isWanted = chain.every(
      ({ requested }) => requested === undefined || requested.value === held?.address.value,
    );
    return held !== undefined && isWanted ? [held] : [];
  });
  if (repeat === 'answer' && answers.length === wishes.length) return ok(answers);
  return heldAlready(attachment, pod, former);
}

function claimAll(
  context: Claiming,
  wishes: readonly PoolWish[],
): Result<readonly HeldAddress[], AttachRefusal> | undefined {
  const required = requiredAddresses(context, context.guest, wishes);
  if (!required.ok) return required;
  const held: HeldAddress[] = [];
  const chosen: Chosen[] = [];
  for (const wish of wishes) {
    const outcome = choose(context, wish);
    if (!outcome.ok) return giveBack(context, held, outcome);
    chosen.push(outcome.value);
    held.push(outcome.value.held);
  }
  const missing = missingAddress(required.value, held);
  if (missing !== undefined) return giveBack(context, held, missing);
  // An entry of somebody else may have been removed before ours was made.
  const lost = held.find(({ pool, block }) => !isMarked(context.files, context.place, pool, block));
  if (lost !== undefined) {
    return giveBack(context, held, refuse('tidied', unmarkedText(lost.block)));
  }
  noteNames(context, wishes, chosen);
  const key = chosen.some(({ isSecond }) => isSecond) ? undefined : context.nameKey;
  const { files, place, attachment, add } = context;
  // In this order: what counts as answered may be shown to a repeated ADD, and must not be given back.
  const ending =
    beAnswered(files, place, attachment, key) ?? endAdd(files, place, attachment, add, 'answered');
  if (ending === 'EEXIST') return void giveBack(context, held, cancelled());
  if (ending === 'answered' && held.every((one) => stillHolds(context, one))) {
    for (const one of held)
      files.appendTimed?.(changesPath(place), allocationLine(one, attachment, context.pod));
    return ok(held);
  }
  const isEnded = ending === 'answered' || ending === 'undone' || isAbsent(ending);
  return giveBack(context, held, isEnded ? cancelled() : ioRefused(ending, 'finish the ADD'));
}

/** What the container is called, for lists, and which addresses are kept for a name from now on. */
function noteNames(
  { files, place, attachment, add, pod, nameKey }: Claiming,
  wishes: readonly PoolWish[],
  chosen: readonly Chosen[],
): void {
  if (pod !== undefined) namePod(files, place, attachment, add, pod);
  for (const [at, { held, isSecond }] of chosen.entries()) {
    const chain = chainOf(wishes[at] as PoolWish);
    if (!chain.some(({ pool }) => pool.name === held.pool && pool.stickyMs)) continue;
    keepFor(files, place, held.pool, held.address, isSecond ? undefined : nameKey);
    endRest(files, place, held.pool, held.address);
  }
}

/** All or none: undoes what this ADD has. */
function giveBack(context: Claiming, held: readonly HeldAddress[], refused: Refused): Refused {
  undoUnused(context.files, context.place, context.attachment, held);
  return refused;
}

type Place = Pick<ClaimContext, 'files' | 'place' | 'attachment'>;

/** What these claims of the attachment hold. */
export function heldBy(
  { files, place, attachment }: Place,
  claims: readonly string[],
): readonly HeldAddress[] {
  return claims.flatMap((claim) => listClaim(files, place, attachment, claim).held ?? []);
}

/**
 * What is held by ADDs that were answered. All others of these claims can never be answered from now on, so that they
 * may be undone.
 */
function answeredBefore(
  where: Place,
  claims: readonly string[],
): readonly HeldAddress[] | FileErrorCode {
  const { files, place, attachment } = where;
  const held: HeldAddress[] = [];
  for (const add of new Set(claims.map(addOf))) {
    const ending = endAdd(files, place, attachment, add, 'undone');
    // A DEL that came in between has removed all of it.
    if (ending === 'undone' || isAbsent(ending)) continue;
    if (ending !== 'answered') return ending;
    held.push(
      ...heldBy(
        where,
        claims.filter((claim) => addOf(claim) === add),
      ),
    );
  }
  // Where one is missing a DEL may be at work, which frees the others too.
  return held.length < claims.length ? held.filter((one) => isHeld(files, place, one)) : held;
}
