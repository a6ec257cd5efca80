/** Whether containers can start on this node, and whether unreachable members hold space. */

import type { Status } from '../../contract/status.ts';
import { plural } from '../../support/text.ts';
import type { AgentFacts } from './facts.ts';
import { type Finding, problem, warning } from './findings.ts';

/** Waiting codes under which a node opens no block. */
const blocking: ReadonlySet<string> = new Set(['start', 'quorum', 'storage', 'leaving']);

/** Findings about a running agent. Empty if containers get addresses and no member is due to be forgotten. */
export function serviceFindings(status: Status, agent: AgentFacts): readonly Finding[] {
  const todo =
    status.recovery === undefined
      ? 'resolve what the agent waits for; "hedgerow status" has the details'
      : 'follow the recovery steps below';
  return [
    ...outages(status, agent).map((message) => problem(message, todo)),
    ...heldSpace(status, agent).map((message) => warning(message, todo)),
  ];
}

function outages(status: Status, { unconfirmed }: AgentFacts): readonly string[] {
  const { hasOpenBlock, waiting } = status;
  const none = 'no container can start on this node';
  if (unconfirmed === true) return [`${none}: the agent has not confirmed which blocks it owns`];
  if (hasOpenBlock === false && waiting.some(({ code }) => blocking.has(code)))
    return [`${none}: it has no open block and cannot open one`];
  return waiting
    .filter(({ code, args }) => code === 'space' && args?.free === 0)
    .map(({ pool }) => `no container can get an address of pool ${pool} on this node`);
}

function heldSpace({ recovery = [] }: Status, { nodes = [] }: AgentFacts): readonly string[] {
  const due = new Set(
    recovery.flatMap(({ action, members }) =>
      action === 'forget' || action === 'force-forget' ? members : [],
    ),
  );
  const holders = nodes.filter(({ member, owned }) => due.has(member) && owned.length > 0);
  const byPool = new Map<string, number>();
  for (const { pool, addresses } of holders.flatMap(({ owned }) => owned))
    byPool.set(pool, (byPool.get(pool) ?? 0) + addresses);
  if (byPool.size === 0) return [];
  const amounts = [...byPool].map(([pool, addresses]) => `${addresses} of pool ${pool}`);
  return [
    `addresses are held by ${plural(holders.length, 'unreachable member')}: ${amounts.join(', ')}`,
  ];
}
