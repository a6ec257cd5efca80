/** Fetches and refreshes the addresses of the local node's blocks while they are on screen. */
import {
  addressAt,
  formatAddress,
  offsetOf,
  parseAddress,
  prefixOf,
  sizeNumber,
} from '@hedgerow/core/address';
import type { BlockReport } from '../../src/contract/addresses.ts';
import type { Block } from '../map/scene.ts';
import type { Cell } from '../paint/picture.ts';
import { fetchJson } from './fetchJson.ts';

/** The refresh interval, the share of the agent's time that requests may take, and the longest pause between them. */
const [maxAgeMs, maxAgentTimeShare, maxPauseMs] = [2000, 0.02, 3000];

interface CachedBlock {
  readonly cells: readonly Cell[];
  readonly atMs: number;
  /** The block's number of used addresses at the time of the request. */
  readonly used: number;
}

/** A cache of the addresses in the visible blocks of the local node. */
export class Cells {
  readonly #cache = new Map<string, CachedBlock>();
  readonly #onUpdate: () => void;
  /** Blocks of the last frame, with how many of their addresses are used. */
  #visibleBlocks = new Map<string, number>();
  #isFetching = false;

  /** `onUpdate` is called after each response. */
  constructor(onUpdate: () => void) {
    this.#onUpdate = onUpdate;
  }

  /** Starts a frame. From now on, only the blocks that it draws are fetched. */
  startFrame(): void {
    this.#visibleBlocks = new Map();
  }

  /** Marks a block as visible, and returns its addresses in order. Undefined until they are fetched. */
  forBlock({ cidr, used }: Pick<Block, 'cidr' | 'used'>): readonly Cell[] | undefined {
    this.#visibleBlocks.set(cidr, used);
    void this.#fetchDue();
    return this.#cache.get(cidr)?.cells;
  }

  /** Fetches due blocks one at a time, and pauses in proportion to the response time. */
  async #fetchDue(): Promise<void> {
    if (this.#isFetching) return;
    this.#isFetching = true;
    for (let next = this.#nextDueBlock(); next !== undefined; next = this.#nextDueBlock()) {
      const used = this.#visibleBlocks.get(next) ?? 0;
      const beganMs = performance.now();
      const report = await fetchJson<BlockReport>(`v1/block?block=${encodeURIComponent(next)}`);
      const atMs = performance.now();
      this.#cache.set(next, { cells: report === undefined ? [] : cellsOf(report), atMs, used });
      this.#onUpdate();
      const pauseMs = Math.min((atMs - beganMs) / maxAgentTimeShare, maxPauseMs);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    this.#isFetching = false;
    if (this.#visibleBlocks.size > 0) setTimeout(() => this.#fetchDue(), maxAgeMs);
  }

  /** The next block to fetch: first those that are new or whose usage has changed, then the stalest. */
  #nextDueBlock(): string | undefined {
    const dueMs = performance.now() - maxAgeMs;
    const ages = [...this.#visibleBlocks].map(([cidr, used]) => {
      const cached = this.#cache.get(cidr);
      return [cached?.used === used ? cached.atMs : 0, cidr] as const;
    });
    const [first] = ages.sort(([a], [b]) => a - b);
    return first !== undefined && first[0] < dueMs ? first[1] : undefined;
  }
}

/** All addresses of a block, those that are free too. */
export function cellsOf({ block, addresses }: BlockReport): readonly Cell[] {
  const prefix = prefixOf(block);
  const cells: Cell[] = Array.from({ length: sizeNumber(prefix) }, (_, at) => {
    const address = addressAt(prefix, at);
    return {
      label: address === undefined ? '' : addressSuffix(formatAddress(address)),
      state: 'free',
      holder: '',
    };
  });
  for (const { address, state, holder } of addresses) {
    const parsed = parseAddress(address);
    const at = parsed.ok ? offsetOf(prefix, parsed.value) : undefined;
    const cell = cells[Number(at ?? -1)];
    if (cell !== undefined)
      cells[Number(at)] = { ...cell, state, holder: holder?.pod ?? holder?.container ?? '' };
  }
  return cells;
}

function addressSuffix(address: string): string {
  return address.slice(Math.max(address.lastIndexOf('.'), address.lastIndexOf(':')));
}
