/** Notices changes in a few levels of directories by inotify. While that is impossible, it reports a change every second. */
import { type FSWatcher, readdirSync, watch } from 'node:fs';

const pollIntervalMs = 1000;
/**
 * The most directories to watch, because all programs of a user share one limit on inotify watches. For further
 * directories, only their creation and removal are noticed.
 */
const maxWatches = 2048;

/**
 * Watches a directory and `depth` levels of directories below it. `onChange` gets the changed path, if that is known. Of
 * a directory that `isLeaf` selects, only the creation and the removal are noticed.
 */
export class TreeWatch {
  readonly #root: string;
  readonly #depth: number;
  readonly #onChange: (path?: string) => void;
  readonly #isLeaf: (path: string) => boolean;
  #watchers: FSWatcher[] = [];
  #fallback: NodeJS.Timeout | undefined;

  constructor(
    root: string,
    depth: number,
    onChange: (path?: string) => void,
    isLeaf: (path: string) => boolean = () => false,
  ) {
    this.#root = root;
    this.#depth = depth;
    this.#onChange = onChange;
    this.#isLeaf = isLeaf;
  }

  /** Watches the directories that exist now. Call it before each read of the tree, so that no later change is missed. */
  renew(): void {
    this.stop();
    let levelPaths = [this.#root];
    for (let depth = 0; depth <= this.#depth; depth++) {
      const paths = levelPaths.slice(0, maxWatches - this.#watchers.length);
      levelPaths = paths.flatMap((path) => this.#watch(path, depth));
    }
  }

  stop(): void {
    for (const watcher of this.#watchers.splice(0)) watcher.close();
    clearTimeout(this.#fallback);
    this.#fallback = undefined;
  }

  /** Watches one directory, and returns its subdirectories that need a watch too. */
  #watch(path: string, depth: number): readonly string[] {
    try {
      const watcher = watch(path, (_, name) =>
        this.#onChange(name ? `${path}/${name}` : undefined),
      );
      this.#watchers.push(watcher.on('error', () => this.#onChange()).unref());
      if (depth === this.#depth) return [];
      return readdirSync(path, { withFileTypes: true })
        .filter((entry) => entry.isDirectory())
        .map(({ name }) => `${path}/${name}`)
        .filter((childPath) => !this.#isLeaf(childPath));
    } catch {
      this.#fallback ??= setTimeout(this.#onChange, pollIntervalMs).unref();
      return [];
    }
  }
}
