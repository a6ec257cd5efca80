/** Recognizes a host that was a member and has no state directory, as after a restore from a backup. */
import { dockerSubnetsPath } from '../../host/network/routes/bridges.ts';
import { defaultStateDir } from '../config/places.ts';
import type { Host } from './host.ts';
import { ownPaths } from './ownFiles.ts';

/** True if the member is missing although the files of `up` are there. `up` writes them only on a member. */
export function hasLostState(host: Host): boolean {
  return !host.node.hasState() && ownPaths(host).length > 0;
}

/** Says how such a host becomes a member again. Both ways keep its networks and containers. */
export function lostStateText(host: Host): string {
  // Docker's driver writes this list again from the networks that it finds.
  const [subnet, ...others] = host.read(dockerSubnetsPath(defaultStateDir)).match(/\S+/g) ?? [];
  const pool = subnet !== undefined && others.length === 0 ? subnet : 'CIDR';
  return [
    `This host was a member of a cluster, but its state is missing from ${defaultStateDir}.`,
    'To join again, get a token from "hedgerow up" on another host, and run here:',
    '  hedgerow up TOKEN',
    'Only if the cluster has no other host, create it again with its former pools:',
    `  hedgerow init --pool default=${pool} && hedgerow up`,
  ].join('\n');
}
