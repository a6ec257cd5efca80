/**
 * The operator's word that no container lives which had an address of what the run directory has lost. Only with it are
 * such blocks used again on this boot.
 *
 * Lost blocks are noted as what they are by that word: `removed`, seen empty. Where a block is there still and has lost
 * links, it is noted `draining`, and gets its mark again after that: it leaves once what is left of its entries is
 * freed. So each block is accepted in one step, and an agent that is killed half-way finds the rest lost as before.
 *
 * Addresses whose records are gone come last: with the mark of the records the next sweep frees them.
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
} from '@hedgerow/core/claims';
import type { LossReport, LostBlock } from '../contract/addresses.ts';
import type { AddressesSeen, Namespaces } from '../host/leaks/index.ts';
import { single } from '../support/addresses.ts';
import { type BlockContext, type BlockRef, lossOf } from './blocks.ts';

/** What `createLoss` needs. */
export interface LossOptions {
  readonly context: BlockContext;
  readonly namespaces: Pick<Namespaces, 'inodeAt'>;
  /** Addresses in other network namespaces. */
  readonly inUse: () => Promise<AddressesSeen>;
  /** Blocks that this node means to have open: they may be lost without a note. */
  readonly known: () => readonly BlockRef[];
  /** Called once the word is durable. */
  readonly onAccepted: (blocks: readonly BlockRef[]) => void;
}

/** What is lost, and the way back. */
export interface Loss {
  report(): Promise<LossReport>;
  /** Refusals: `in-use` while a container can be seen that has an address there; `blind` unless `ignoreBlind`; `run-directory`, `storage-...`. */
  accept(ignoreBlind?: boolean): Promise<Result<LossReport>>;
}

/** Over a run directory that an agent keeps, or one whose agent is stopped. */
export function createLoss(options: LossOptions): Loss {
  const { context, known, onAccepted } = options;
  async function report(): Promise<LossReport> {
    const lost = [...lostBlocks(context, known()), ...strayAddresses(context)];
    if (lost.length === 0) return { lost };
    const seen = await options.inUse();
    const inUse = liveIn(options, lost, seen);
    return { lost, ...(inUse && { inUse }), ...(seen.unseen && { unseen: seen.unseen }) };
  }
  return {
    report,
    async accept(ignoreBlind = false) {
      const found = await report();
      if (found.inUse !== undefined) return refuse('in-use', inUseText(found.inUse));
      if (found.unseen !== undefined && !ignoreBlind)
        return refuse('blind', blindText(found.unseen));
      if (found.lost.length === 0 && isWhole(context)) return ok(found);
      const blocks = found.lost.filter(({ lost }) => lost !== 'record');
      const accepted = acceptLost(context, blocks);
      if (!accepted.ok) return accepted;
      onAccepted(blocks);
      return ok(found);
    },
  };
}

function isWhole({ files, place, notes }: BlockContext): boolean {
  return !notes.isDirectoryLost && areRecordsComplete(files, place);
}

function inUseText(inUse: string): string {
  return (
    `A container still has an address from the lost run directory: ${inUse}. That address could be ` +
    'allocated twice. Stop all containers of this node first; nothing was changed.'
  );
}

function blindText(unseen: string): string {
  return (
    `Cannot check that no container has an address from the lost run directory: ${unseen}. Fix that or reboot. ` +
    'If you have checked those namespaces yourself, add `ignoreBlind`. Nothing was changed.'
  );
}

/** Every block that was wiped, or of which links were removed. */
export function lostBlocks(
  context: BlockContext,
  known: readonly BlockRef[],
): readonly LostBlock[] {
  const all = new Map<string, BlockRef>();
  for (const each of [...known, ...context.notes.all(), ...blocksThere(context)]) {
    all.set(`${each.pool} ${each.prefix}`, { pool: each.pool, prefix: each.prefix });
  }
  return [...all.values()].flatMap((block) => {
    const lost = lossOf(context, block);
    return lost === undefined ? [] : [{ ...block, lost }];
  });
}

/** Blocks of which there is a mark alone, or no mark. */
function blocksThere({ files, place }: BlockContext): readonly BlockRef[] {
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

/** Taken addresses whose records somebody removed: nobody else can free them. */
function strayAddresses({ files, place }: BlockContext): readonly LostBlock[] {
  if (areRecordsComplete(files, place)) return [];
  const stray = [...listEntries(files, place)].filter((each) => hasNoRecord(files, place, each));
  return stray.map(({ pool, address }) => {
    const prefix = formatPrefix(single(address));
    return { pool, prefix, lost: 'record' };
  });
}

/** Makes the word durable. A refusal leaves what it did not come to lost. */
export function acceptLost(context: BlockContext, lost: readonly LostBlock[]): Result<void> {
  const { files, place, notes } = context;
  const noted = notes.acceptLoss(
    lost.map((each) => ({ ...each, phase: each.lost === 'entries' ? 'draining' : 'removed' })),
  );
  if (!noted.ok) return noted;
  for (const { pool, prefix } of lost.filter((each) => each.lost === 'entries')) {
    const block = prefixOf(prefix);
    drainBlock(files, place, pool, block);
    const isOpen = blockState(files, place, pool, block) === 'open';
    const error = isOpen ? 'it cannot be closed' : markBlock(files, place, pool, block);
    if (error === undefined) continue;
    return refuse('run-directory', `Cannot reset block ${prefix} of pool ${pool}: ${error}.`);
  }
  const error = giveUpRecords(files, place);
  if (error === undefined) return noted;
  return refuse('run-directory', `Cannot write to the run directory ${place.boot}: ${error}.`);
}

/** A container that can be seen to live with an address of these blocks, in words. */
function liveIn(
  { context, namespaces }: LossOptions,
  lost: readonly LostBlock[],
  { addresses }: AddressesSeen,
): string | undefined {
  const has = (address: Address): boolean =>
    lost.some(({ prefix }) => contains(prefixOf(prefix), address));
  const listed = listAttachments(context.files, context.place);
  for (const { attachment, claims } of typeof listed === 'string' ? [] : listed) {
    for (const { record } of claims) {
      if (record === undefined || !record.candidates.some(has)) continue;
      if (namespaces.inodeAt(record.netns) === undefined) continue;
      return `${ownerText(attachment)}, whose network namespace ${record.netns} exists`;
    }
  }
  const live = addresses.find(({ address }) => has(address));
  if (live === undefined) return undefined;
  return live.process === ''
    ? `the network namespace ${live.path} has ${live.text}`
    : `process ${live.process} runs in a network namespace that has ${live.text}`;
}
