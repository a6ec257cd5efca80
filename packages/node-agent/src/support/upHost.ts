/** Recognizes a host that `hedgerow up` has set up, where advice uses `up` and `down`. */
import { existsSync } from 'node:fs';

/** The default state directory, which holds the node's key, the genesis and the database. */
export const defaultStateDir = '/var/lib/hedgerow';

/** The last file that `hedgerow up` writes, so its presence shows that `up` has finished. */
export const upDoneFile = '/etc/hedgerow/up.done';

/** True if `up` and `down` manage the member in this state directory. */
export function isManagedByUpCommand(stateDir: string): boolean {
  return stateDir === defaultStateDir && existsSync(upDoneFile);
}
