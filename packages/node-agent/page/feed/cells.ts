/** The addresses in blocks of the node that answers: asked for while they are on the screen, and now and then again. */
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
import { ask } from './ask.ts';

/** How old what is shown may be, and what part of its time the agent may spend on it; after a pause it is asked all the same. */
const [maxAgeMs, share, maxPauseMs] = [2000, 0.02, 3000];

interface Known {
  readonly cells: readonly Cell[];
  readonly atMs: number;
  /** So many were used when it was asked for. */
  readonly used: number;
}

/** See the head of this file. */
export class Cells {
  readonly #known = new Map<string, Known>();
  readonly #tell: () => void;
  /** Blocks of the last frame, with how many of their addresses are used. */
  #seen = new Map<string, number>();
  #isAsking = false;

  /** `tell` is called when more is known. */
  constructor(tell: () => void) {
    this.#tell = tell;
  }

  /** A new frame: only blocks that are in it are asked for from now on. */
  startFrame(): void {
    this.#seen = new Map();
  }

  /** Those of a block in address order; undefined while they are not known. */
  in({ cidr, used }: Pick<Block, 'cidr' | 'used'>): readonly Cell[] | undefined {
    this.#seen.set(cidr, used);
    void this.#ask();
    return this.#known.get(cidr)?.cells;
  }

  /** One question at a time, and the longer an answer takes the longer the pause. */
  async #ask(): Promise<void> {
    if (this.#isAsking) return;
    this.#isAsking = true;
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      const used = this.#seen.get(next) ?? 0;
      const beganMs = performance.now();
      const report = await ask<BlockReport>(`v1/block?block=${encodeURIComponent(next)}`);
      const atMs = performance.now();
      this.#known.set(next, { cells: report === undefined ? [] : cellsOf(report), atMs, used });
      this.#tell();
      const pauseMs = Math.min((atMs - beganMs) / share, maxPauseMs);
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    this.#isAsking = false;
    if (this.#seen.size > 0) setTimeout(() => this.#ask(), maxAgeMs);
  }

  /** First those of which it is known that they are out of date, then the oldest. */
  #next(): string | undefined {
    const dueMs = performance.now() - maxAgeMs;
    const ages = [...this.#seen].map(([cidr, used]) => {
      const known = this.#known.get(cidr);
      return [known?.used === used ? known.atMs : 0, cidr] as const;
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
      label: address === undefined ? '' : endOf(formatAddress(address)),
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

function endOf(address: string): string {
  return address.slice(Math.max(address.lastIndexOf('.'), address.lastIndexOf(':')));
}
