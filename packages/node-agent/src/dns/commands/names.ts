/** `hedgerow names`: the DNS names of the cluster's containers. */
import { refuse } from '@hedgerow/core';
import { dnsDomain } from '@hedgerow/core/internal/claims';
import { callAgent } from '../../api/index.ts';
import { printAnswer } from '../../cli/agentCalls.ts';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { tableWithHeader } from '../../cli/text/terminal.ts';
import type { DnsName, PeerStatus } from '../../contract/status.ts';
import { servesContainers } from '../../member/wording/conditions.ts';
import { familyOf } from '../../support/addresses.ts';
import { dnsLimits } from '../names.ts';

const servedColumnTexts = { served: 'yes', conflict: 'no: two projects claim it' } as const;

/** The part of the status that tells why a name is omitted. */
interface OmissionFacts {
  readonly peers: readonly Pick<PeerStatus, 'member' | 'connected' | 'apart'>[];
  readonly notices?: readonly { readonly code: string }[];
}

/** Returns a function that gives the cause of the state `omitted`, which the agent's list does not include. */
function createOmissionExplainer(
  all: readonly DnsName[],
  { peers, notices = [] }: OmissionFacts,
): (row: DnsName) => string {
  const keyOf = ({ name, address }: DnsName): string => `${name} ${familyOf(address)}`;
  const served = all.filter(({ state }) => state === 'served');
  const byName = Map.groupBy(served, keyOf);
  const hasCopies = notices.some(({ code }) => code === 'dns-copies');
  return (row) => {
    if (byName.get(keyOf(row))?.length === dnsLimits.addresses)
      return `the name already has ${dnsLimits.addresses} addresses`;
    if (served.length >= dnsLimits.records)
      return `this host already serves ${dnsLimits.records} records`;
    const isUnreachable = peers.some(
      ({ member, connected, apart }) => member === row.member && !connected && !apart,
    );
    return hasCopies && !isUnreachable
      ? 'it is a second copy; see "hedgerow status"'
      : 'its host is unreachable';
  };
}

/** Text of `names`. */
export function namesText(all: readonly DnsName[], status: OmissionFacts): string {
  if (all.length === 0)
    return 'No container has a name. If names are off on this host, run "hedgerow up --dns on".';
  const causeOf = createOmissionExplainer(all, status);
  const rows = all.map((row) => [
    `${row.name}.${dnsDomain}`,
    row.address,
    row.host,
    row.project ?? '-',
    row.state === 'omitted' ? `no: ${causeOf(row)}` : servedColumnTexts[row.state],
  ]);
  return tableWithHeader(['NAME', 'ADDRESS', 'HOST', 'PROJECT', 'RESOLVES'], rows);
}

/** `hedgerow names` */
export const namesCommand: CommandSpec = {
  usage: 'names',
  help: 'list the DNS names of containers, with their addresses, hosts and Compose projects',
  async run(context) {
    const { run } = context.config;
    const status = await callAgent(run, 'GET /v1/status');
    if (!status.ok) return status;
    // Scripts still get the empty list.
    if (!context.config.json && !servesContainers(status.value))
      return refuse(
        'not-applicable',
        'This command does not apply to a host that serves no containers, because only containers have DNS names. Run "hedgerow addr ls" to list its allocations.',
      );
    return printAnswer(context, callAgent(run, 'GET /v1/names'), (all) =>
      namesText(all, status.value),
    );
  },
};
