/** Formats a node's alarms and waiting entries for the commands, the log, the live map and Kubernetes Events. */
import { covers, prefixOf } from '@hedgerow/core/address';
import {
  adviceFor,
  causesAndEffects,
  hiddenEntrySummary,
  riskOf,
} from '@hedgerow/core/internal/diagnostics';
import type { NodeAlarm, Status } from '../../contract/status.ts';
import { withPrefixLength } from '../../support/addresses.ts';
import { printable } from '../../support/text.ts';
import { type Host, rewordUnansweredDials } from './unansweredHosts.ts';

/** The waiting entries that no other condition explains, and short sentences on what follows from them, or ''. */
export function explainWaiting(
  status: Pick<Status, 'alarms' | 'waiting'>,
  hosts: readonly Host[],
): { readonly causes: Status['waiting']; readonly effect: string } {
  const { causes, effects } = causesAndEffects(status);
  const sentences = new Set(effects.map(hiddenEntrySummary));
  return { causes: rewordUnansweredDials(causes, hosts), effect: [...sentences].join(' ') };
}

/** The message of a waiting entry, after the name of its pool. */
export function waitingText({ pool, message }: Status['waiting'][number]): string {
  return pool === undefined ? message : `${pool}: ${message}`;
}

/** One paragraph on the alarms with one code. To fit `maxLength`, it shortens the message, and never the risk. */
export function alarmSummary(
  code: string,
  [first, ...others]: readonly NodeAlarm[],
  maxLength: number,
): string {
  const { title = 'The agent reports an alarm', runbook = 'docs/reference/diagnostics.md' } =
    adviceFor('alarm', code) ?? {};
  const moreAlarmsText =
    others.length === 0 ? '' : ` (and ${others.length} more in \`hedgerow status\`)`;
  const risk = riskOf('alarm', { code });
  const suffix = `${moreAlarmsText}.${risk === undefined ? '' : ` Risk: ${risk}`} See ${runbook}`;
  const headline = `${title}: ${printable(first?.message ?? '')}`;
  return headline.slice(0, maxLength - suffix.length) + suffix;
}

/** The pools in which no container gets an address on this node: those that wait for space, and the blocked ones. */
export function poolsWithoutAddress(
  waiting: Status['waiting'],
  { pools, blockedPools = [] }: Pick<Status, 'pools' | 'blockedPools'>,
): readonly string[] {
  // If one network may use none of the spare blocks, the pool's other networks still can.
  const hasSpareBlocks = (pool: string | undefined): boolean =>
    pools.some(({ name, free }) => name === pool && free.reserve > 0);
  const full = waiting.filter(
    ({ code, pool, args }) =>
      code === 'space' && args?.['free'] === 0 && !(args['isRestricted'] && hasSpareBlocks(pool)),
  );
  return [...new Set([...full.map(({ pool = '' }) => pool), ...blockedPools])];
}

/** True if a network that may use only a part of its pool can get no more addresses there. */
export function isFullNetwork({ code, cause, args }: Status['waiting'][number]): boolean {
  return (
    code === 'space' &&
    (cause === 'full' || cause === 'stranded') &&
    args?.['isRestricted'] === true
  );
}

/** True for an entry about held addresses that all lie in these subnets. */
export function isHeldWithin(
  { code, args }: Status['waiting'][number],
  subnets: readonly string[],
): boolean {
  const held = args?.['addresses'];
  if (code !== 'held' || !Array.isArray(held)) return false;
  return held.every(({ address }) =>
    subnets.some((subnet) => covers(prefixOf(subnet), prefixOf(withPrefixLength(address)))),
  );
}

/** True if the node knows that it was forgotten or revoked. */
export function isRemoved({ alarms }: Pick<Status, 'alarms'>): boolean {
  return alarms.some(({ code }) => code === 'forgotten' || code === 'revoked');
}

/** False for a peer of `openRanges`, and for a member that has only `durable=only` pools. */
export function servesContainers({ isPeer, sharedNames, pools }: Status): boolean {
  return !isPeer && (sharedNames === undefined || pools.length > 0);
}
