/** Finds the installed copy of a runbook, so that `hedgerow status` prints a path that opens on this machine. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Status } from '../contract/status.ts';

/** Where `docs/` is, relative to the program's bundle: in the Debian package, archive and image, and in the npm package. */
const places = ['../../share/doc/hedgerow', '..'];

/** The full path of a runbook such as `docs/runbooks/clone.md#steps`. Unchanged if the page is not installed. */
export function runbookPath(runbook: string, bundleDir: string = import.meta.dirname): string {
  const paths = places.map((place) => join(bundleDir, place, runbook));
  return paths.find((path) => existsSync(path.replace(/#[\w-]*$/, ''))) ?? runbook;
}

/** The status with full paths of runbooks, for display. JSON output keeps the relative ones. */
export function withRunbookPaths<T extends Pick<Status, 'alarms' | 'waiting'>>(status: T): T {
  const locate = <Entry extends { readonly runbook?: string }>(entry: Entry): Entry =>
    entry.runbook === undefined ? entry : { ...entry, runbook: runbookPath(entry.runbook) };
  return { ...status, alarms: status.alarms.map(locate), waiting: status.waiting.map(locate) };
}
