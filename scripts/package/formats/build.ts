// What every kind of package is made from.

import type { Component } from '../contents/parts.ts';
import type { Target } from '../targets.ts';

/** One processor's tree, and how to pack it. */
export interface Build {
  readonly target: Target;
  readonly version: string;
  /** Seconds since 1970: packages are of then, so that the same tree gives the same bytes. */
  readonly date: number;
  /** Everything that is installed, as below /usr. Its folder has the name of the archive. */
  readonly tree: string;
  readonly parts: readonly Component[];
  /** A staging folder, which the caller removes. */
  readonly work: string;
  /** 0 (none) to 9. */
  readonly compression: number;
}
