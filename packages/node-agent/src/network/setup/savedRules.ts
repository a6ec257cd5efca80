/** Warns of the rules that `down` cannot remove, because the user has saved them in a file. */

import type { Host } from '../../cli/system/host.ts';
import { tunnelDeviceName } from '../../containers/networks/localNetwork.ts';
import { rulesetsWithPrefix } from '../doctor/firewall/savedRuleset.ts';

/** Names each saved ruleset that has this cluster's rules. */
export function warnOfSavedRules(host: Host, cluster: string): void {
  for (const path of rulesetsWithPrefix(host, tunnelDeviceName(cluster)))
    host.notify(
      `warning: ${path} has a copy of Hedgerow's firewall rules, which would return at the next boot. Save your ruleset to that file again.`,
    );
}
