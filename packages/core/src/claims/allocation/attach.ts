/**
 * ADD: allocates one address of each pool to an attachment, all or none. It returns them only after it has made all
 * claims, recorded its outcome (see `addOutcome.ts`), and checked each entry and record again.
 *
 * A repeated ADD never releases an address that a container may have, and by default does not return it again. For
 * example, ptp requests an address, finds that the container already has an eth0, and rolls back with a DEL. Had that
 * ADD succeeded, the DEL would release the address of a running container. So an ADD is refused if an earlier one was
 * answered. Claims of killed or unfinished ADDs are undone: no caller has received their addresses, or ever will.
 */
import { ok, type Result, refuse } from '../../result.ts';
import { addIdOf, claimId, recordOutcome, writeAnsweredMarker } from '../layout/addOutcome.ts';
import { isMarked, unmarkedText } from '../layout/blockMarkers.ts';
import { allocationLine, changesPath } from '../layout/changes.ts';
import { endCooldown } from '../layout/cooldown.ts';
import { type HeldAddress, isAbsent, isHeld } from '../layout/entry.ts';
import { claimsOf, listClaim } from '../layout/list.ts';
import { storeAliases, storePodName } from '../layout/podName.ts';
import { identifyNamespace } from '../layout/record.ts';
import type { PoolRequest } from '../messages/blockRequests.ts';
import type { FileErrorCode } from '../types.ts';
import { type ChosenAddress, chooseAddress, requestChain } from './choose.ts';
import { type ClaimContext, isClaimIntact } from './claim.ts';
import type { PoolClaimContext } from './claimInPool.ts';
import { rememberAddress } from './previous.ts';
import {
  type AttachRefusal,
  heldAlready,
  type Refused,
  refuseCancelled,
  refuseIo,
} from './refused.ts';
import { bindSticky, nameKey } from './stickyLinks.ts';
import { undoAllClaims, undoUnusedClaims } from './undo.ts';
import { refuseIfMissing, requiredAddresses, type VmLocation } from './vmAddresses.ts';

/** The dependencies and options of an ADD. */
export interface AttachContext
  extends Omit<PoolClaimContext, 'newClaim' | 'nameKey' | 'previousKey' | 'sight'> {
  /** Returns a unique id for the ADD: 16 to 60 random hex digits. */
  readonly newAdd: () => string;
  /**
   * Whether a repeated ADD is refused, or gets the same addresses for the same request. `answer` is safe only if no
   * caller rolls back an ADD with a DEL. Default: `refuse`.
   */
  readonly repeat?: 'refuse' | 'answer';
  /** The container's display name, such as `default/web-1`. */
  readonly pod?: string;
  /** These are the container's further names in DNS. */
  readonly aliases?: readonly string[];
  /**
   * The name, within its network, for which sticky pools keep the addresses. One attachment has it at a time, and its
   * successors get the same addresses.
   */
  readonly stickyName?: string;
  /** The name, within its network, by which the container gets its previous address on this node. */
  readonly previousName?: string | undefined;
  /** Where the pod's VM runs. */
  readonly guest?: VmLocation | undefined;
}

/** The context of one attempt at an ADD. `addId` is the attempt's unique id. */
type AttemptContext = AttachContext & PoolClaimContext & { readonly addId: string };

/** Allocates one address for each request, in their order: all or none. */
export function attach(
  context: AttachContext,
  requests: readonly PoolRequest[],
): Result<readonly HeldAddress[], AttachRefusal> {
  const attempt = () => tryAttachOnce(context, requests);
  // Try three times. The second attempt may undo a concurrent ADD, and still collide with the link that marks that ADD
  // as answered.
  return attempt() ?? attempt() ?? attempt() ?? refuseCancelled();
}

/**
 * One attempt at the ADD. Returns undefined if the attachment already has an `answered` link, and the caller must
 * retry. Either a concurrent ADD won, and the retry counts as a repeat; or a killed DEL left the link, and this attempt
 * has removed it along with its own claims.
 */
function tryAttachOnce(
  context: AttachContext,
  requests: readonly PoolRequest[],
): Result<readonly HeldAddress[], AttachRefusal> | undefined {
  const { files, place, attachment } = context;
  const claims = claimsOf(files, place, attachment);
  if (typeof claims === 'string') return refuseIo(claims, 'read the attachment');
  const earlierAddresses = settleEarlierAdds(context, claims);
  if (typeof earlierAddresses === 'string')
    return refuseIo(earlierAddresses, 'finish an interrupted ADD');
  if (earlierAddresses.length > 0) return answerRepeatedAdd(context, earlierAddresses, requests);
  const error = undoAllClaims(files, place, attachment, claims);
  if (error !== undefined) return refuseIo(error, 'undo an interrupted ADD');
  const addId = context.newAdd();
  let count = 0;
  const newClaim = (): string => claimId(addId, count++);
  const { stickyName, previousName } = context;
  const stickyFields = stickyName === undefined ? {} : { nameKey: nameKey(attachment, stickyName) };
  // The two names are usually the same, and a hash is slow in the plugin.
  const previousKey =
    previousName === stickyName
      ? stickyFields.nameKey
      : previousName && nameKey(attachment, previousName);
  const netnsIdentity = identifyNamespace(files, context.netns);
  const netnsFields = netnsIdentity === undefined ? {} : { sight: netnsIdentity };
  return claimAllAddresses(
    { ...context, ...stickyFields, ...netnsFields, previousKey, addId, newClaim },
    requests,
  );
}

/** Handles a repeated ADD. The earlier addresses stay allocated, even if the request differs or some were released. */
function answerRepeatedAdd(
  { attachment, repeat, pod }: AttachContext,
  former: readonly HeldAddress[],
  requests: readonly PoolRequest[],
): Result<readonly HeldAddress[], AttachRefusal> {
  const answers = requests.flatMap((request) => {
    const chain = requestChain(request);
    const held = former.find((one) => chain.some(({ pool }) => one.pool === pool.name));
    const isWanted = chain.every(
      ({ requested }) => requested === undefined || requested.value === held?.address.value,
    );
    return held !== undefined && isWanted ? [held] : [];
  });
  if (repeat === 'answer' && answers.length === requests.length) return ok(answers);
  return heldAlready(attachment, pod, former);
}

function claimAllAddresses(
  context: AttemptContext,
  requests: readonly PoolRequest[],
): Result<readonly HeldAddress[], AttachRefusal> | undefined {
  const required = requiredAddresses(context, context.guest, requests);
  if (!required.ok) return required;
  const held: HeldAddress[] = [];
  const chosen: ChosenAddress[] = [];
  for (const request of requests) {
    const outcome = chooseAddress(context, request);
    if (!outcome.ok) return rollBack(context, held, outcome);
    chosen.push(outcome.value);
    held.push(outcome.value.held);
  }
  const missingAddressRefusal = refuseIfMissing(required.value, held);
  if (missingAddressRefusal !== undefined) return rollBack(context, held, missingAddressRefusal);
  // Fail if a block has lost its marker, because another container's claim of the address may have been deleted too.
  const addressInUnmarkedBlock = held.find(
    ({ pool, block }) => !isMarked(context.files, context.place, pool, block),
  );
  if (addressInUnmarkedBlock !== undefined) {
    return rollBack(context, held, refuse('tidied', unmarkedText(addressInUnmarkedBlock.block)));
  }
  recordNames(context, requests, chosen);
  const key = chosen.some(({ isNameInUse }) => isNameInUse) ? undefined : context.nameKey;
  const { files, place, attachment, addId } = context;
  // Call `writeAnsweredMarker` first, because its failure undoes the claims. After `recordOutcome` that would be unsafe, since a
  // repeated ADD may already have returned their addresses.
  const addOutcome =
    writeAnsweredMarker(files, place, attachment, key) ??
    recordOutcome(files, place, attachment, addId, 'answered');
  if (addOutcome === 'EEXIST') return void rollBack(context, held, refuseCancelled());
  if (addOutcome === 'answered' && held.every((one) => isClaimIntact(context, one))) {
    for (const [at, { held: one, isNameInUse }] of chosen.entries()) {
      // A requested address is not remembered, because its block must stay free to follow the next request.
      const isRequested = requestChain(requests[at] as PoolRequest).some(
        ({ requested }) => requested,
      );
      if (!isNameInUse && !isRequested) rememberAddress(context, one);
      files.appendTimed?.(changesPath(place), allocationLine(one, attachment, context.pod));
    }
    return ok(held);
  }
  const isCancelled = addOutcome === 'answered' || addOutcome === 'undone' || isAbsent(addOutcome);
  return rollBack(
    context,
    held,
    isCancelled ? refuseCancelled() : refuseIo(addOutcome, 'finish the ADD'),
  );
}

/** Records the container's display name, and binds its addresses in sticky pools to its sticky name. */
function recordNames(
  { files, place, attachment, addId, pod, aliases, nameKey }: AttemptContext,
  requests: readonly PoolRequest[],
  chosen: readonly ChosenAddress[],
): void {
  if (pod !== undefined) storePodName(files, place, attachment, addId, pod);
  if (aliases !== undefined) storeAliases(files, place, attachment, aliases);
  for (const [at, { held, isNameInUse }] of chosen.entries()) {
    const chain = requestChain(requests[at] as PoolRequest);
    if (!chain.some(({ pool }) => pool.name === held.pool && pool.stickyMs)) continue;
    bindSticky(files, place, held.pool, held.address, isNameInUse ? undefined : nameKey);
    endCooldown(files, place, held.pool, held.address);
  }
}

/** Undoes the claims of a failed ADD, and returns its refusal. */
function rollBack(
  context: AttemptContext,
  held: readonly HeldAddress[],
  refused: Refused,
): Refused {
  undoUnusedClaims(context.files, context.place, context.attachment, held);
  return refused;
}

type AttachmentContext = Pick<ClaimContext, 'files' | 'place' | 'attachment'>;

/** The addresses that these claims of the attachment hold. */
export function heldBy(
  { files, place, attachment }: AttachmentContext,
  claims: readonly string[],
): readonly HeldAddress[] {
  return claims.flatMap((claim) => listClaim(files, place, attachment, claim).held ?? []);
}

/**
 * Returns the addresses of those claims whose ADD was answered. Marks all other ADDs as undone, so that they can never
 * be answered and their claims are safe to remove.
 */
function settleEarlierAdds(
  context: AttachmentContext,
  claims: readonly string[],
): readonly HeldAddress[] | FileErrorCode {
  const { files, place, attachment } = context;
  const held: HeldAddress[] = [];
  for (const addId of new Set(claims.map(addIdOf))) {
    const addOutcome = recordOutcome(files, place, attachment, addId, 'undone');
    // Skip an ADD that is undone, or whose attachment a concurrent DEL has removed.
    if (addOutcome === 'undone' || isAbsent(addOutcome)) continue;
    if (addOutcome !== 'answered') return addOutcome;
    held.push(
      ...heldBy(
        context,
        claims.filter((claim) => addIdOf(claim) === addId),
      ),
    );
  }
  // If a claim has no address, check the other claims again, because a concurrent DEL may be releasing them too.
  return held.length < claims.length ? held.filter((one) => isHeld(files, place, one)) : held;
}
