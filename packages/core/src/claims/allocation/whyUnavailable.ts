/** Explains why a requested address cannot be allocated. Reads the state after the refusal, so it may have changed. */
import { formatAddress, formatPrefix, sizeOf } from '../../address/index.ts';
import type { Address } from '../../address/types.ts';
import { blockOf } from '../../book/index.ts';
import { blockState, isMarked, unmarkedBlocks, unmarkedText } from '../layout/blockMarkers.ts';
import { holderAt } from '../layout/list.ts';
import type { RunPlace } from '../layout/paths.ts';
import { calledText, podOf } from '../layout/podName.ts';
import type { OpenPool } from '../layout/poolFile.ts';
import { findOwnerLine, type OwnerLine, ownerHint } from '../messages/owners.ts';
import type { Files } from '../types.ts';

/** The message for an address that another attachment on this node uses. */
export function addressInUseMessage(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string {
  const owner = takenBy(files, place, pool, address);
  const holderText =
    owner === undefined ? 'by an attachment that is being added or deleted' : `by ${owner}`;
  return `${describeAddress(pool, address)} is in use ${holderText}`;
}

/** Describes, for a message, the attachment on this node that has the address. */
export function takenBy(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  const location = { pool: pool.name, block: blockOf(pool, address), address };
  const holder = holderAt(files, place, location);
  return holder && calledText(holder.attachment, podOf(files, place, holder.attachment));
}

/** Why a request for the address would be refused now, or undefined. Only reads the run directory. */
export function whyNotGiven(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  if (takenBy(files, place, pool, address) !== undefined)
    return addressInUseMessage(files, place, pool, address);
  const state = blockState(files, place, pool.name, blockOf(pool, address));
  const isAvailable = state === 'open' || state === 'absent';
  return isAvailable ? undefined : whyBlockNotOpen(files, place, pool, address);
}

/**
 * Where the agent could get the address's block: from this node's reserve, or by a grant from another node. Undefined
 * if the block is already open or closing here, or cannot be inspected.
 */
export function blockSource(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): 'own' | 'from another' | undefined {
  if (blockState(files, place, pool.name, blockOf(pool, address)) !== 'absent') return undefined;
  return ownerHint(files, place, pool.name, address) === undefined ? 'own' : 'from another';
}

/** True for a free address in a closing block. The agent can open that block again once it is withdrawn. */
export function isBlockClosing(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): boolean {
  const block = blockOf(pool, address);
  if (blockState(files, place, pool.name, block) !== 'draining') return false;
  return (
    isMarked(files, place, pool.name, block) && takenBy(files, place, pool, address) === undefined
  );
}

/** The name of the node that could grant this address's block. Undefined if the block is here, or no owner is known. */
export function giverOf(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string | undefined {
  const source = blockSource(files, place, pool, address);
  return source === 'from another' ? ownerHint(files, place, pool.name, address) : undefined;
}

/** The message for an address whose block is not open on this node. */
export function whyBlockNotOpen(
  files: Files,
  place: RunPlace,
  pool: OpenPool,
  address: Address,
): string {
  const block = blockOf(pool, address);
  const text = describeAddress(pool, address);
  const lacksMarker = unmarkedBlocks(files, place, pool.name).some(
    ({ value }) => value === block.value,
  );
  if (lacksMarker)
    return `${text} is in block ${formatPrefix(block)}, which is closed: ${unmarkedText(block)}`;
  const owner = findOwnerLine(files, place, pool.name, address);
  const holder = takenBy(files, place, pool, address);
  if (owner?.obstacle === 'own' && holder === undefined)
    return `${text} is not available: ${owner.detail}. Run \`hedgerow status\``;
  if (blockState(files, place, pool.name, block) === 'draining') {
    const holderText = holder === undefined ? '' : `, and in use by ${holder}`;
    return `${text} is in a block that this host is giving up${holderText}. Try again later`;
  }
  if (owner === undefined || owner.obstacle === 'own')
    return `${text} is not ready on this host yet. Try again, or run \`hedgerow status\``;
  // The present owner of a block in hold-down is not the obstacle, and may be this node.
  const state =
    owner.obstacle === 'hold-down' ? 'is not available' : `belongs to host ${owner.name}`;
  return `${text} ${state}: ${obstacleText(pool, address, owner)}`;
}

/** Why the owner has not transferred the block of a requested address, and what to do. */
export function obstacleText(
  pool: OpenPool,
  address: Address,
  { name, obstacle, detail }: OwnerLine,
): string {
  const showCommand = `\`hedgerow addr show ${formatAddress(address)}\` on ${name}`;
  const block = blockOf(pool, address);
  switch (obstacle) {
    case 'in-use':
      return sizeOf(block) === 1n
        ? `a durable name or a container there uses the address. Release or stop it first; ${showCommand} names it`
        : `addresses of ${formatPrefix(block)} are in use there, and they can only move together. Choose an address outside that range, or use this one on ${name}`;
    case 'idle':
      return `the address is free, but moves only after its cooldown of ${Math.ceil(pool.restMs / 1000)} s${detail && `, and ${detail}`}. Try again then`;
    case 'hold-down':
      if (detail !== '')
        return `${detail}. Run \`hedgerow status\` for the command that frees the address`;
      return `it stays unused in case a forgotten host still has it. Run \`hedgerow status\` on ${name} to see for how long, and how to reuse it sooner`;
    case 'unreachable':
      return `that host is unreachable${detail && `, and ${detail}`}. Start ${name}. If it is permanently off, \`hedgerow doctor\` says how to forget it; forgetting a running host duplicates addresses`;
    case 'requester':
      return `${detail}. Run \`hedgerow status\` on this host`;
    case 'pending':
      return 'the address is still on its way to this host. Try again';
    case '':
      return "this host's agent did not ask for it in time. Check with `hedgerow status` that the agent runs";
    default:
      return `${detail}. Choose another address, or run \`hedgerow status\` on ${name}`;
  }
}

function describeAddress(pool: OpenPool, address: Address): string {
  return `${formatAddress(address)} of pool ${pool.name}`;
}
