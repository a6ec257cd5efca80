/** The offline blocks in the text of a status. */

import type { OfflineStatus, Status } from '../../contract/status.ts';
import { table } from './terminal.ts';

/** Prefixes of one pool that are listed. */
const maxListed = 4;

/** One paragraph, or none on a node without the option. */
export function offlineText({ offline, pools }: Status): readonly string[] {
  if (offline === undefined) return [];
  const rows = pools.map(({ name }) => {
    const prefixes = offline.blocks.filter(({ pool }) => pool === name).map(({ prefix }) => prefix);
    const more = prefixes.length > maxListed ? [`and ${prefixes.length - maxListed} more`] : [];
    const list = [...prefixes.slice(0, maxListed), ...more].join(', ');
    return [name, `${prefixes.length} of ${offline.wanted}`, list];
  });
  return [`offline blocks  ${termText(offline)}\n${table(rows)}`];
}

function termText({ state, until }: OfflineStatus): string {
  switch (state) {
    case 'standby':
      return `usable after a reboot until ${until}`;
    case 'in-use':
      return `in use without a quorum until ${until}`;
    case 'expired':
      return `expired at ${until}`;
    case 'clock-behind':
      return 'not usable: the clock is unset or was set back';
    case 'unconfirmed':
      return 'not usable until this node has reached its guardians and opened them';
  }
}
