/** `hedgerow names`: the DNS names of the cluster's containers. */
import { dnsDomain } from '@hedgerow/core/internal/podNames';
import { callAgent } from '../../api/index.ts';
import type { DnsName } from '../../contract/status.ts';
import { show } from '../ask.ts';
import { titled } from '../text/terminal.ts';
import type { CommandSpec } from './types.ts';

const stateText: Readonly<Record<DnsName['state'], string>> = {
  served: 'yes',
  conflict: 'no: two projects claim it',
  omitted: 'no: host unreachable, second copy, or over a limit',
};

function namesText(all: readonly DnsName[]): string {
  if (all.length === 0)
    return 'No container has a name. If names are off on this host, run "hedgerow up --dns on".';
  const rows = all.map(({ name, address, host, project = '-', state }) => [
    `${name}.${dnsDomain}`,
    address,
    host,
    project,
    stateText[state],
  ]);
  return titled(['NAME', 'ADDRESS', 'HOST', 'PROJECT', 'RESOLVES'], rows);
}

/** `hedgerow names` */
export const names: CommandSpec = {
  usage: 'names',
  help: 'list the DNS names of containers, with their addresses, hosts and Compose projects',
  run: (context) => show(context, callAgent(context.config.run, 'GET /v1/names'), namesText),
};
