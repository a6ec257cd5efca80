/**
 * Finds out why the block of a requested address does not arrive from its owner, for the plugin's message. It asks the owner as
 * `status` does, and decides nothing.
 */
import { type Cidr, covers, prefixOf } from '@hedgerow/core/address';
import type { OwnerHint } from '@hedgerow/core/claims';
import type { MemberId } from '@hedgerow/core/crypto';
import { memberWord } from '@hedgerow/core/internal/diagnostics';
import type { NodeTold } from '../../report/index.ts';
import type { Parts } from '../parts/index.ts';
import { askNode, isApart } from '../status/index.ts';

/** A block that can move has arrived by then, and the plugin still waits. Milliseconds. */
const askAfterMs = 250;
/** A finding outlasts the ADD that caused it, but not the next attempt of a runtime. Milliseconds. */
const keepMs = 1_500;
/** The most blocks that are looked into at once. */
const maxBlocks = 16;

type Obstacle = OwnerHint['obstacle'];

interface Inquiry {
  readonly pool: string;
  readonly block: Cidr;
  timer: NodeJS.Timeout;
  /** True until the owner has answered. An earlier finding stands meanwhile. */
  isAsking: boolean;
  found?: OwnerHint & { readonly owner: MemberId };
}

/** The findings. */
export interface Obstacles {
  /** Looks for new requests in the reducer's state. */
  look(): void;
  /** Hints for the blocks whose owner is still the one that was asked. */
  hints(pool: string): readonly OwnerHint[];
  stop(): void;
}

/** `changed` is called when a finding is made and when it expires. */
export function watchObstacles(parts: Parts, changed: (isNew: boolean) => void): Obstacles {
  const inquiries = new Map<string, Inquiry>();
  const seen = new WeakSet<object>();
  let isStopped = false;
  function end(key: string): void {
    const wasFound = inquiries.get(key)?.found !== undefined;
    inquiries.delete(key);
    if (wasFound) changed(false);
  }
  async function inquire(key: string): Promise<void> {
    const inquiry = inquiries.get(key);
    const owner = inquiry && ownerOf(parts, inquiry.pool, inquiry.block);
    if (inquiry === undefined || owner === undefined || owner === parts.state.key.member)
      return end(key);
    const obstacle = await obstacleAt(parts, owner, inquiry);
    if (inquiries.get(key) !== inquiry) return;
    if (obstacle === undefined) return end(key);
    const name = memberWord(parts.env.replica.members.get(owner)?.name, owner);
    inquiry.found = { prefix: prefixOf(inquiry.block), name, obstacle, owner };
    inquiry.isAsking = false;
    inquiry.timer = setTimeout(() => end(key), keepMs);
    changed(true);
  }
  function begin(pool: string, block: Cidr): void {
    const key = `${pool} ${block}`;
    const known = inquiries.get(key);
    if (known === undefined ? inquiries.size >= maxBlocks : known.isAsking) return;
    clearTimeout(known?.timer);
    const timer = setTimeout(() => inquire(key).catch(() => end(key)), askAfterMs);
    inquiries.set(key, { ...known, pool, block, timer, isAsking: true });
  }
  return {
    look() {
      for (const sought of isStopped ? [] : parts.shell.state.sought.values()) {
        if (!seen.has(sought)) begin(sought.pool.name, sought.block);
        seen.add(sought);
      }
    },
    hints: (pool) => [...inquiries.values()].flatMap((each) => hintOf(parts, pool, each)),
    stop() {
      isStopped = true;
      for (const { timer } of inquiries.values()) clearTimeout(timer);
      inquiries.clear();
    },
  };
}

function hintOf(parts: Parts, name: string, { pool, block, found }: Inquiry): readonly OwnerHint[] {
  const isCurrent = found !== undefined && found.owner === ownerOf(parts, pool, block);
  return pool === name && isCurrent ? [found] : [];
}

function ownerOf({ env }: Parts, pool: string, block: Cidr): MemberId | undefined {
  return env.replica.view.lookup(pool, block)?.owner;
}

async function obstacleAt(
  parts: Parts,
  owner: MemberId,
  { pool, block }: Inquiry,
): Promise<Obstacle> {
  if (parts.shell.state.peers.get(owner)?.connected === true)
    return obstacleIn(await askNode(parts, owner), pool, block);
  return isApart(parts, owner) ? undefined : 'unreachable';
}

/** What the owner's own report says about the block. Undefined without a report, or if nothing in it keeps the block there. */
export function obstacleIn(
  told: Pick<NodeTold, 'pools'> | undefined,
  pool: string,
  block: Cidr,
): Obstacle {
  const holding = told?.pools
    .find((each) => each.pool === pool)
    ?.blocks.find(({ prefix }) => covers(prefixOf(prefix), prefixOf(block)));
  if (holding?.use === 'resting') return 'hold-down';
  if (holding?.use !== 'committed') return undefined;
  if (holding.used > 0) return 'in-use';
  return holding.closed === true ? undefined : 'idle';
}
