/** Why a requested address cannot be given, in words: looked up once it is refused, so it may have changed. */
import { formatAddress, formatPrefix } from '../address/index.ts';
import type { Address } from '../address/types.ts';
import { blockOf } from '../book/index.ts';
import type { RunPlace } from './layout.ts';
import { holderAt } from './list.ts';
import { unmarkedBlocks, unmarkedText } from './marks.ts';
import { ownerHint } from './owners.ts';
import { calledText, podOf } from './podName.ts';
import type { OpenPool } from './poolFile.ts';
import { blockState } from './publish.ts';
import type { Files } from './types.ts';

/** An address that another attachment of this node has. */
export function whyTaken(files: Files, place: RunPlace, pool: OpenPool, address: Address): string {
  const owner = takenBy(files, place, pool, address);
  const by =
    owner === undefined ? 'by an attachment that is being added or deleted' : `by ${owner}`;
  return `${describe(pool, address)} is in use ${by}`;
}

/** The attachment of this node that has the address, as `calledText` has it. */
export function takenBy(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  const at = { pool: pool.name, block: blockOf(pool, address), address };
  const holder = holderAt(files, place, at);
  return holder && calledText(holder.attachment, podOf(files, place, holder.attachment));
}

/** Why a request for the address would be refused as things are now, or undefined. Claims nothing, and asks nobody. */
export function whyNotGiven(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  if (takenBy(files, place, pool, address) !== undefined)
    return whyTaken(files, place, pool, address);
  const isOpen = blockState(files, place, pool.name, blockOf(pool, address)) === 'open';
  const isFine = isOpen || mayOpen(files, place, pool, address) !== undefined;
  return isFine ? undefined : whyNotHere(files, place, pool, address);
}

/**
 * Whose the block of this address is that the agent may open: in this node's reserve, or another node's, which may give it. Undefined
 * where it is neither.
 */
export function mayOpen(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): 'own' | 'from another' | undefined {
  if (blockState(files, place, pool.name, blockOf(pool, address)) !== 'absent') return undefined;
  return ownerHint(files, place, pool.name, address) === undefined ? 'own' : 'from another';
}

/** The node that has the block of this address and may give it; undefined where the block is here, or nobody's. */
export function giverOf(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  const whose = mayOpen(files, place, pool, address);
  return whose === 'from another' ? ownerHint(files, place, pool.name, address) : undefined;
}

/** An address of a block that is not open on this node. */
export function whyNotHere(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string {
  const block = blockOf(pool, address);
  const text = `${describe(pool, address)} is in block ${formatPrefix(block)}, which`;
  const isUnmarked = unmarkedBlocks(files, place, pool.name).some(
    ({ value }) => value === block.value,
  );
  if (isUnmarked) return `${text} is closed: ${unmarkedText(block)}`;
  if (blockState(files, place, pool.name, block) === 'draining') {
    const owner = takenBy(files, place, pool, address);
    const taken = owner === undefined ? '' : `, and in use by ${owner}`;
    return `${text} is being transferred, so this node no longer allocates from it${taken}`;
  }
  const node = ownerHint(files, place, pool.name, address);
  return node === undefined
    ? `${text} is not open on this node, and its agent has not opened it: see \`hedgerow status\``
    : `${text} belongs to node ${node} and was not transferred (containers use or recently used that block, or that node did not answer): try again in a minute, or start the container there`;
}

function describe(pool: OpenPool, address: Address): string {
  return `${formatAddress(address)} of pool ${pool.name}`;
}
