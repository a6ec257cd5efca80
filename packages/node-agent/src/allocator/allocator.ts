/** The allocator: one name in the run directory of a machine. */
import { checkOptions, ok, type Refusal, type Result } from '@hedgerow/core';
import { checkNetworkName, defaultRunDir } from '@hedgerow/core/claims';
import type { Allocator, AllocatorOptions } from '../contract/allocator.ts';
import { checkAbsolute } from '../support/absolute.ts';
import { allocate } from './allocate.ts';
import { holderOf, list, poolInfos, probe, release } from './held.ts';
import { nodeHost } from './host.ts';
import { prepare } from './prepare.ts';

/**
 * Creates an allocator. It holds no resources and reads the run directory on each call, so the directory need not exist yet. Codes:
 * `bad-option`, `bad-name`, `relative-path`.
 */
export function openAllocator(
  options: AllocatorOptions,
): Result<Allocator, Refusal<'bad-option' | 'bad-name' | 'relative-path'>> {
  const given = checkOptions(options, {
    network: 'a text',
    runDir: 'a text?',
    isAdopting: 'true or false?',
  });
  if (!given.ok) return given;
  const { network, runDir = defaultRunDir, isAdopting = false } = options;
  const name = checkNetworkName(network);
  if (!name.ok) return name;
  const root = checkAbsolute('runDir', runDir);
  if (!root.ok) return root;
  const ground = { host: nodeHost, root: root.value, network, isAdopting };
  return ok({
    runDir: root.value,
    allocate: (wish) => allocate(ground, wish),
    release: (held) => release(ground, held),
    list: () => list(ground),
    holder: (address) => holderOf(ground, address),
    probe: (address) => probe(ground, address),
    prepare: (addresses) => prepare(ground, addresses),
    pools: () => poolInfos(ground),
  });
}
