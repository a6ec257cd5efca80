/** Recognizes a host that was a member and has no state directory, as after a restore from a backup. */
import { defaultStateDir } from '../config/paths.ts';
import type { Host } from './host.ts';
import { ownPaths } from './ownFiles.ts';

/** True if the member is missing although the files of `up` are there. `up` writes them only on a member. */
export function hasLostState(host: Host): boolean {
  return !host.node.hasState() && ownPaths(host).length > 0;
}

/** Says how such a host becomes a member again. Both ways keep its networks, but `init` refuses until its containers stop. */
export const lostStateText: string =
  `This host was a member of a cluster, but its state is missing from ${defaultStateDir}. ` +
  'To join again, run "hedgerow up TOKEN" with the token that "up" prints on another host. ' +
  'Only if the cluster has no other host, run "hedgerow init --pool default=CIDR && hedgerow up" with its former pool, ' +
  'which is the subnet of its Docker network if it has one.';
