/** The entries of a base belong to no log, so they get placeholder positions. These retain no decoded entry. */

import type { CheckpointBase } from '../checkpoint/index.ts';
import type { MemberId } from '../crypto/index.ts';
import type { RecordId, SignedEntry } from '../entries/index.ts';
import type { Place } from './types.ts';

class BasePosition implements Place {
  readonly client = 0;
  readonly clock = 0;
  readonly id: RecordId;
  readonly #base: CheckpointBase;

  constructor(base: CheckpointBase, id: RecordId) {
    this.#base = base;
    this.id = id;
  }

  get publisher(): MemberId {
    return this.entry.writer;
  }

  get entry(): SignedEntry {
    return this.#base.entries.get(this.id) as SignedEntry;
  }
}

/** Yields a position for each entry of the base, if there is a base. */
export function* basePositions(base: CheckpointBase | undefined): Generator<Place> {
  if (base === undefined) return;
  for (const id of base.entries.keys()) yield new BasePosition(base, id);
}
