/** The allocator, which serves one network name in a machine's run directory. */
import { ok, type Refusal, type Result } from '@hedgerow/core';
import { formatPrefix } from '@hedgerow/core/address';
import { blockOf } from '@hedgerow/core/internal/book';
import {
  askForBlock,
  blockState,
  checkNetworkName,
  defaultRunDir,
  type PoolRequest,
  type RunPlace,
  renewRequestMs,
} from '@hedgerow/core/internal/claims';
import type { Allocator, AllocatorOptions } from '../../contract/allocator.ts';
import { checkAbsolute } from '../../support/absolute.ts';
import { checkStrictOptions, optional, required } from '../../support/options.ts';
import { allocate } from './allocate.ts';
import {
  holderOf,
  list,
  locateRequestedAddress,
  poolInfos,
  probe,
  release,
} from './allocations.ts';
import { type AllocatorContext, nodeHost } from './context.ts';
import { createBlockRequester, sleepOnTicket } from './ticket.ts';

/**
 * Creates an allocator. It holds no resources and reads the run directory on each call, so the directory need not exist yet. Codes:
 * `bad-option`, `bad-name`, `relative-path`.
 */
export function openAllocator(
  options: AllocatorOptions,
): Result<Allocator, Refusal<'bad-option' | 'bad-name' | 'relative-path'>> {
  const checked = checkStrictOptions(options, {
    network: required.string,
    runDir: optional.string,
    isAdopting: optional.boolean,
  });
  if (!checked.ok) return checked;
  const { network, runDir = defaultRunDir, isAdopting = false } = options;
  const name = checkNetworkName(network);
  if (!name.ok) return name;
  const root = checkAbsolute('runDir', runDir);
  if (!root.ok) return root;
  const context = { host: nodeHost, root: root.value, network, isAdopting };
  return ok({
    runDir: root.value,
    allocate: (request) => allocate(context, request),
    release: (held) => release(context, held),
    list: () => list(context),
    holder: (address) => holderOf(context, address),
    probe: (address) => probe(context, address),
    prepare: (addresses) => prepareBlocks(context, addresses),
    pools: () => poolInfos(context),
  });
}

/** A block that is not open here yet. */
interface MissingBlock {
  readonly place: RunPlace;
  readonly request: PoolRequest;
  readonly isOpen: () => boolean;
  readonly sendRequest: () => unknown;
}

/** How long `prepare` keeps waiting after the last block opened. Milliseconds. */
const prepareTimeoutMs = 2_000;

/** Asks the agent to open the blocks of these addresses before they are allocated. See `Allocator.prepare`. */
async function prepareBlocks(
  context: AllocatorContext,
  addresses: readonly string[],
): Promise<void> {
  const { files } = context.host;
  const missing = new Map<string, MissingBlock>();
  for (const text of addresses) {
    const found = locateRequestedAddress(context, text);
    if (!found.ok) continue;
    const { place, pool, address } = found.value;
    const block = blockOf(pool, address);
    missing.set(`${pool.name} ${formatPrefix(block)}`, {
      place,
      request: { pool, excluded: [], requested: address },
      isOpen: () => blockState(files, place, pool.name, block) === 'open',
      sendRequest: () => askForBlock(files, place, pool.name, { requested: address }),
    });
  }
  const requester = createBlockRequester(files);
  const sinceMs = context.host.wallMs();
  let lastOpenedAtMs = performance.now();
  let nextRequestAtMs = lastOpenedAtMs;
  while (missing.size > 0 && performance.now() - lastOpenedAtMs < prepareTimeoutMs) {
    const nowMs = performance.now();
    for (const [key, { isOpen }] of missing) {
      if (!isOpen()) continue;
      missing.delete(key);
      lastOpenedAtMs = nowMs;
    }
    if (nowMs >= nextRequestAtMs) {
      for (const { sendRequest } of missing.values()) sendRequest();
      nextRequestAtMs = nowMs + renewRequestMs;
    }
    const [next] = missing.values();
    if (next === undefined) break;
    const { ticket, dueInMs } = requester.request(next.place, next.request, sinceMs);
    await sleepOnTicket(ticket, Math.min(dueInMs, nextRequestAtMs - nowMs));
  }
  requester.end();
}
