/**
 * Accepts the loss of a wiped run directory: an operator confirms that no container still has an address from it. Only
 * then are the lost blocks used again on this boot.
 *
 * A missing block gets the phase `removed` in the block journal, as if it had been seen empty. A block that has only
 * lost symlinks gets the phase `draining` and then a new marker, so it is withdrawn once its remaining addresses are
 * released. Each block is accepted atomically, and those that a crash left unprocessed are still lost.
 *
 * The last step handles addresses whose claim records were deleted. It restores the symlink that marks the records as
 * complete, after which the next sweep releases those addresses.
 */

import { ok, type Result, refuse } from '@hedgerow/core';
import { type Address, contains, formatPrefix, prefixOf } from '@hedgerow/core/address';
import {
  areRecordsComplete,
  blockState,
  drainBlock,
  giveUpRecords,
  hasNoRecord,
  listAttachments,
  listEntries,
  listPools,
  markBlock,
  markedBlocks,
  ownerText,
  parseBlockName,
  unmarkedBlocks,
} from '@hedgerow/core/internal/claims';
import type { LossReport, LostBlock } from '../../contract/addresses.ts';
import { hostPrefix } from '../../support/addresses.ts';
import type { AddressScan, Namespaces } from '../leaks/index.ts';
import { type BlockContext, type BlockRef, detectLoss } from './blocks.ts';

/** What `createLossHandler` needs. */
export interface LossOptions {
  readonly context: BlockContext;
  readonly namespaces: Pick<Namespaces, 'inodeAt'>;
  /** Lists the addresses that are live in other network namespaces. */
  readonly inUse: () => Promise<AddressScan>;
  /** The blocks that should be open on this node. They may be lost even if they have no note. */
  readonly trackedBlocks: () => readonly BlockRef[];
  /** Called with the lost blocks once the operator's acceptance of their loss is stored. */
  readonly onAccepted: (blocks: readonly BlockRef[]) => void;
}

/** Reports what the run directory has lost, and accepts that loss. */
export interface LossHandler {
  report(): Promise<LossReport>;
  /**
   * Accepts the loss of the wiped blocks. Refuses with `in-use` while a visible container has an address in them, and
   * with `blind` if a namespace cannot be inspected, unless `ignoreBlind` is set. Other refusals: `run-directory`,
   * `storage-...`.
   */
  accept(ignoreBlind?: boolean): Promise<Result<LossReport>>;
}

/** Creates the operations that report and accept a wipe. They work whether or not the agent is running. */
export function createLossHandler(options: LossOptions): LossHandler {
  const { context, trackedBlocks, onAccepted } = options;
  async function report(): Promise<LossReport> {
    const lost = [...lostBlocks(context, trackedBlocks()), ...addressesWithoutRecords(context)];
    if (lost.length === 0) return { lost };
    const addressScan = await options.inUse();
    const liveHolderText = describeLiveHolder(options, lost, addressScan);
    return {
      lost,
      ...(liveHolderText && { inUse: liveHolderText }),
      ...(addressScan.unseen && { unseen: addressScan.unseen }),
    };
  }
  return {
    report,
    async accept(ignoreBlind = false) {
      const lossReport = await report();
      if (lossReport.inUse !== undefined)
        return refuse('in-use', lostAddressInUseText(lossReport.inUse));
      if (lossReport.unseen !== undefined && !ignoreBlind)
        return refuse('blind', uninspectedNetnsText(lossReport.unseen));
      if (lossReport.lost.length === 0 && isRunDirIntact(context)) return ok(lossReport);
      const blocks = lossReport.lost.filter(({ lost }) => lost !== 'record');
      const accepted = acceptLostBlocks(context, blocks);
      if (!accepted.ok) return accepted;
      onAccepted(blocks);
      return ok(lossReport);
    },
  };
}

function isRunDirIntact({ files, place, notes }: BlockContext): boolean {
  return !notes.isDirectoryLost && areRecordsComplete(files, place);
}

function lostAddressInUseText(inUse: string): string {
  return (
    `A container still has an address from the lost run directory: ${inUse}. That address could be ` +
    'allocated twice. Stop all containers of this host first; nothing was changed.'
  );
}

function uninspectedNetnsText(unseen: string): string {
  return (
    `Cannot check that no container has an address from the lost run directory: ${unseen}. Fix that or reboot. ` +
    'If you have checked those namespaces yourself, add `ignoreBlind`. Nothing was changed.'
  );
}

/** Lists the blocks that a wipe has removed, or from which symlinks were deleted. */
export function lostBlocks(
  context: BlockContext,
  tracked: readonly BlockRef[],
): readonly LostBlock[] {
  const all = new Map<string, BlockRef>();
  for (const each of [...tracked, ...context.notes.all(), ...blocksOnDisk(context)]) {
    all.set(`${each.pool} ${each.prefix}`, { pool: each.pool, prefix: each.prefix });
  }
  return [...all.values()].flatMap((block) => {
    const lost = detectLoss(context, block);
    return lost === undefined ? [] : [{ ...block, lost }];
  });
}

/** The blocks that have a marker in the run directory, and those that exist without one. */
function blocksOnDisk({ files, place }: BlockContext): readonly BlockRef[] {
  const pools = listPools(files, place);
  return (typeof pools === 'string' ? [] : pools).flatMap((pool) => {
    const marked = markedBlocks(files, place, pool);
    const names = typeof marked === 'string' ? [] : [...marked];
    const prefixes = names.flatMap((name) => parseBlockName(name) ?? []);
    return [...prefixes, ...unmarkedBlocks(files, place, pool)].map((prefix) => {
      return { pool, prefix: formatPrefix(prefix) };
    });
  });
}

/**
 * Lists the allocated addresses whose claim records a wipe has deleted. They stay allocated until an operator accepts
 * the loss.
 */
function addressesWithoutRecords({ files, place }: BlockContext): readonly LostBlock[] {
  if (areRecordsComplete(files, place)) return [];
  const entries = [...listEntries(files, place)].filter((each) => hasNoRecord(files, place, each));
  return entries.map(({ pool, address }) => {
    const prefix = formatPrefix(hostPrefix(address));
    return { pool, prefix, lost: 'record' };
  });
}

/** Stores that the operator accepted the loss of these blocks. After a refusal, the unprocessed ones are still lost. */
export function acceptLostBlocks(context: BlockContext, lost: readonly LostBlock[]): Result<void> {
  const { files, place, notes } = context;
  const stored = notes.acceptLoss(
    lost.map((each) => ({ ...each, phase: each.lost === 'entries' ? 'draining' : 'removed' })),
  );
  if (!stored.ok) return stored;
  for (const { pool, prefix } of lost.filter((each) => each.lost === 'entries')) {
    const block = prefixOf(prefix);
    drainBlock(files, place, pool, block);
    const isOpen = blockState(files, place, pool, block) === 'open';
    const error = isOpen ? 'it cannot be closed' : markBlock(files, place, pool, block);
    if (error === undefined) continue;
    return refuse('run-directory', `Cannot reset block ${prefix} of pool ${pool}: ${error}.`);
  }
  const error = giveUpRecords(files, place);
  if (error === undefined) return stored;
  return refuse('run-directory', `Cannot write to the run directory ${place.boot}: ${error}.`);
}

/** Describes a running container that has an address of these blocks, if one can be found. */
function describeLiveHolder(
  { context, namespaces }: LossOptions,
  lost: readonly LostBlock[],
  { addresses }: AddressScan,
): string | undefined {
  const isLost = (address: Address): boolean =>
    lost.some(({ prefix }) => contains(prefixOf(prefix), address));
  const listed = listAttachments(context.files, context.place);
  for (const { attachment, claims } of typeof listed === 'string' ? [] : listed) {
    for (const { record } of claims) {
      if (record === undefined || !record.candidates.some(isLost)) continue;
      if (namespaces.inodeAt(record.netns) === undefined) continue;
      return `${ownerText(attachment)}, whose network namespace ${record.netns} exists`;
    }
  }
  const liveLostAddress = addresses.find(({ address }) => isLost(address));
  if (liveLostAddress === undefined) return undefined;
  return liveLostAddress.process === ''
    ? `the network namespace ${liveLostAddress.path} has ${liveLostAddress.text}`
    : `process ${liveLostAddress.process} runs in a network namespace that has ${liveLostAddress.text}`;
}
