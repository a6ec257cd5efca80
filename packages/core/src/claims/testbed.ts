/**
 * An in-memory run directory with ADD, DEL and sweep, for tests. A hook before each file operation can kill the caller
 * or run a concurrent operation.
 */

import { formatAddress, prefixOf } from '../address/index.ts';
import type { Address, Cidr, Prefix } from '../address/types.ts';
import { bookPool } from '../book/index.ts';
import type { Pool } from '../pool/types.ts';
import { must, type Result } from '../result.ts';
import { openPlace, publishBlock, publishPool } from './agent/publish.ts';
import { type AttachContext, attach } from './allocation/attach.ts';
import type { AttachRefusal } from './allocation/refused.ts';
import { sweep } from './allocation/sweep.ts';
import { detach } from './allocation/undo.ts';
import type { VmLocation } from './allocation/vmAddresses.ts';
import type { Attachment } from './layout/attachment.ts';
import type { HeldAddress } from './layout/entry.ts';
import { type RunPlace, runPlace } from './layout/paths.ts';
import { createMemoryFiles, type MemoryFiles, type MemoryFilesOptions } from './memoryFiles.ts';
import type { FileError, Files } from './types.ts';

/** One pool with its open blocks. */
export interface TestPool {
  readonly pool: Pool;
  readonly blocks: readonly Cidr[];
}

export interface TestbedOptions {
  readonly pools: readonly TestPool[];
  readonly restMs?: number;
  readonly countsLinks?: boolean;
}

/** The options of an ADD in the testbed. */
interface AddOptions {
  readonly files?: Files;
  readonly requested?: readonly Address[];
  readonly excluded?: readonly Prefix[];
  readonly pools?: readonly string[];
  /** Default: the same namespace path for every container. */
  readonly netns?: string;
  /** Called when no address is free. Returns true to search again. By default the ADD does not wait. */
  readonly wait?: (pool: string) => boolean;
  /** Whether a repeated ADD is refused, or gets the same addresses. */
  readonly repeat?: 'refuse' | 'answer';
  readonly pod?: string;
  /** The name for which sticky pools keep the container's addresses. */
  readonly stickyName?: string;
  /** The name by which the container gets its previous address. */
  readonly previousName?: string;
  readonly onlyBlocks?: AttachContext['onlyBlocks'];
  readonly isVm?: boolean;
  readonly guest?: VmLocation;
}

export type AddResult = Result<readonly HeldAddress[], AttachRefusal>;

export interface Testbed {
  readonly files: MemoryFiles;
  readonly place: RunPlace;
  /** Moves the wall clock. */
  advanceClock(ms: number): void;
  nowMs(): number;
  add(attachment: Attachment, options?: AddOptions): AddResult;
  del(attachment: Attachment, files?: Files): FileError;
  sweep(files?: Files): void;
  /** All paths that claims have left in blocks and attachments. Cooldown markers are not included. */
  leftoverPaths(): readonly string[];
  /** A view of the same disk with a hook. */
  withHook(before: NonNullable<MemoryFilesOptions['before']>): MemoryFiles;
}

/** A pool named `default` of 10.244.0.0/16 with blocks of four addresses: /30. */
export function smallPool(...blocks: readonly Cidr[]): TestPool {
  const pool = {
    name: 'default',
    prefix: '10.244.0.0/16',
    blockLength: 30,
    subnet: 'pool',
  } as const;
  return { pool, blocks };
}

/** A pool named `six` of fd00::/64 with blocks of four addresses. */
export function smallPool6(...blocks: readonly Cidr[]): TestPool {
  const pool = { name: 'six', prefix: 'fd00::/64', blockLength: 126, subnet: 'pool' } as const;
  return { pool, blocks };
}

export function createTestbed(options: TestbedOptions): Testbed {
  const { pools, restMs = 30_000, countsLinks = true } = options;
  let nowMs = 1_000_000;
  let addCount = 0;
  const files = createMemoryFiles({ nowMs: () => nowMs, countsLinks });
  const place = runPlace('/run', 'b00701d0') as RunPlace;
  files.mkdir('/run');
  openPlace(files, place);
  for (const { pool, blocks } of pools) {
    publishPool(files, place, pool, restMs);
    for (const block of blocks) publishBlock(files, place, pool.name, prefixOf(block));
  }
  const requestsOf = ({ requested = [], excluded = [], pools: names }: AddOptions) =>
    pools
      .filter(({ pool }) => names?.includes(pool.name) ?? true)
      .map(({ pool }, at) => {
        const { stickyMs } = pool;
        const sticky = stickyMs === undefined ? {} : { stickyMs };
        const request = { pool: { ...bookPool(pool), restMs, ...sticky }, excluded };
        const address = requested[at];
        return address === undefined ? request : { ...request, requested: address };
      });
  return {
    files,
    place,
    advanceClock(ms) {
      nowMs += ms;
    },
    nowMs: () => nowMs,
    add(attachment, add = {}) {
      const context: AttachContext = {
        files: add.files ?? files,
        place,
        attachment,
        netns: add.netns ?? '/run/netns/test',
        newAdd: () => (addCount++).toString(16).padStart(16, '0'),
        wallMs: () => nowMs,
        waitForSpace: (request) => add.wait?.(request.pool.name) ?? false,
        repeat: add.repeat ?? 'refuse',
        ...{ guest: add.guest, previousName: add.previousName, onlyBlocks: add.onlyBlocks },
        isVm: add.isVm ?? false,
        ...(add.pod === undefined ? {} : { pod: add.pod }),
        ...(add.stickyName === undefined ? {} : { stickyName: add.stickyName }),
      };
      return attach(context, requestsOf(add));
    },
    del: (attachment, handle = files) => detach(handle, place, attachment),
    sweep(handle = files) {
      sweep(handle, place, { wallMs: nowMs });
    },
    leftoverPaths: () =>
      files
        .tree()
        .filter((path) => /\/(blocks|draining)\/[^/]+\/|\/attachments\/[^/]+\//.test(path)),
    withHook: (before) => files.with({ before }),
  };
}

/** The only interface of a container. */
export function podAttachment(containerId: string): Attachment {
  return { network: 'pods', containerId, ifname: 'eth0' };
}

/** The addresses that an ADD returned, as strings. Throws if it was refused. */
export function addressTexts(result: AddResult): readonly string[] {
  return must(result).map(({ address }) => formatAddress(address));
}

/** Why an ADD was refused, or `ok`. */
export function refusalCode(result: AddResult): string {
  return result.ok ? 'ok' : result.error.code;
}
