/** Says from a node's status why new containers get no address there, or why their traffic has no route. */
import { riskOf } from '@hedgerow/core/internal/diagnostics';
import type { NodeAlarm, Status } from '../../contract/status.ts';
import { waitingText } from './conditions.ts';

type WaitingEntry = Status['waiting'][number];

/** The waiting codes that keep a node from opening a block. */
const blockingCodes: ReadonlySet<string> = new Set(['start', 'quorum', 'storage', 'leaving']);
const runDirFaults: ReadonlySet<string | undefined> = new Set(['unwritable', 'unsafe']);

/** What the status does not say about a node. */
interface NodeContext {
  /** True for a joining node that allocates from the blocks of an earlier start. */
  readonly servesUnconfirmed: boolean;
  readonly hasContainers: boolean;
  /** The network or route of the host that takes the traffic of a pool. */
  readonly overlap?: string | undefined;
}

/**
 * At most one outage for each of the codes `no-allocation` and `no-route`.
 * To fit `maxLength`, it shortens the cause, and never the risk.
 */
export function outagesOf(
  status: Status,
  { servesUnconfirmed, hasContainers, overlap }: NodeContext,
  maxLength: number,
): readonly NodeAlarm[] {
  // The standard CNI plugins turn on forwarding for the first container.
  const noRouteCodes = ['route', 'route-refused', ...(hasContainers ? ['forwarding'] : [])];
  const causes = [
    ['no-allocation', whyNoAddress(status, servesUnconfirmed)],
    ['no-route', overlap ?? status.waiting.find(({ code }) => noRouteCodes.includes(code))],
  ] as const;
  return causes.flatMap(([code, cause]) => {
    if (cause === undefined) return [];
    if (typeof cause === 'string') return { code, message: cause.slice(0, maxLength) };
    const risk = riskOf('waiting', cause);
    const riskSuffix = risk === undefined ? '' : `. Risk: ${risk.replace(/\.$/, '')}`;
    return {
      code,
      message: waitingText(cause).slice(0, maxLength - riskSuffix.length) + riskSuffix,
    };
  });
}

function whyNoAddress(
  status: Status,
  servesUnconfirmed: boolean,
): WaitingEntry | string | undefined {
  const { state, waiting, pools, hasOpenBlock, areBlocksExpired } = status;
  const blocker = waiting.find(({ code }) => blockingCodes.has(code));
  const isServing = state === 'ready' || state === 'isolated' || servesUnconfirmed;
  if (!isServing || areBlocksExpired)
    return blocker ?? `the node is ${state}. Run \`hedgerow doctor\` there`;
  if (hasOpenBlock === false && blocker !== undefined) return blocker;
  if (pools.length > 0 && pools.every(({ disabled, outsideZone }) => disabled || outsideZone))
    return 'every pool is disabled or serves other zones. Run `hedgerow pool ls`';
  return waiting.find(
    ({ code, cause, args }) =>
      (code === 'space' && args?.['free'] === 0) ||
      (code === 'run-directory' && runDirFaults.has(cause)),
  );
}
