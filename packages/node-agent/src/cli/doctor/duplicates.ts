/** Reports the addresses that are live on two nodes. */
import { adviceFor } from '@hedgerow/core/internal/diagnostics';
import { callAgent } from '../../api/index.ts';
import { duplicateAlarm } from '../../member/wording/duplicates.ts';
import { formatList, nameOrId, plural } from '../../support/text.ts';
import type { Facts } from './facts.ts';
import { type Finding, okFinding, skippedFinding, toFinding } from './findings.ts';

/**
 * Has the agent compare the addresses of all hosts. That raises or ends its alarms and its warnings about forgotten
 * hosts, so this reads those again.
 */
export async function withComparison(facts: Facts): Promise<Facts> {
  const { agent, config, overlaps } = facts;
  if (agent.status === undefined) return facts;
  const comparison = await callAgent(config.run, 'POST /v1/cluster/duplicates');
  const current = await callAgent(config.run, 'GET /v1/status');
  if (!current.ok) return { ...facts, comparison };
  const { alarms, notices = [] } = current.value;
  return {
    ...facts,
    comparison,
    agent: { ...agent, status: { ...agent.status, alarms } },
    overlaps: [
      ...overlaps.filter(({ code }) => code !== 'forgotten-host'),
      ...notices.filter(({ code }) => code === 'forgotten-host'),
    ],
  };
}

/** Reports the result of the comparison, if there was one. */
export function checkDuplicates({ agent: { status }, comparison }: Facts): readonly Finding[] {
  if (comparison === undefined || status === undefined) return [];
  if (!comparison.ok)
    return [skippedFinding(`cannot compare addresses: ${comparison.error.message}`)];
  const { duplicates, compared, missing } = comparison.value;
  // `checkAgent` reports the alarms of this node.
  const raisedAlarmKeys = new Set(status.alarms.map(({ args }) => JSON.stringify(args)));
  const findings = duplicates
    .map(duplicateAlarm)
    .filter(({ args }) => !raisedAlarmKeys.has(JSON.stringify(args)))
    .map((alarm) => toFinding('problem', { ...alarm, ...adviceFor('alarm', 'duplicate') }));
  if (duplicates.length === 0)
    findings.push(okFinding(`no address is allocated twice on ${plural(compared, 'host')}`));
  if (missing.length > 0)
    findings.push(
      skippedFinding(`cannot compare the addresses of ${formatList(missing.map(nameOrId))}`),
    );
  return findings;
}
