/** What a node waits for on the network: members that it cannot reach, and why. */

import { identityOf, waiting } from '@hedgerow/core/internal/diagnostics';
import type { Status } from '../../report/index.ts';
import type { Parts } from '../parts/index.ts';

type Dials = ReturnType<Parts['transport']['dials']>;

/** Nobody is there, or no way leads there. A host whose agent is down says so. */
const isNowhere: ReadonlySet<string> = new Set(['unreachable', 'no-answer']);

/**
 * One line a member, and one more when all may have moved. `isLast`: all others have left or were forgotten, and nobody is waited for at the
 * places that this node once joined by.
 */
export function dialsOf(dials: Dials, isLast: boolean = false): Status['waiting'] {
  if (isLast) return [];
  const failed = dials.flatMap(({ member, addresses, connected, refusal }) => {
    if (connected || refusal === undefined || refusal.code === 'self') return [];
    const target = member ?? addresses.join(', ');
    return [
      waiting('connection', 'failed', { target, fault: refusal.code, detail: refusal.message }),
    ];
  });
  const haveMoved =
    dials.length > 0 &&
    dials.every(({ connected, refusal }) => !connected && isNowhere.has(refusal?.code ?? ''));
  const distinct = new Map(failed.map((each) => [identityOf(each), each]));
  return [...(haveMoved ? [waiting('connection', 'all-moved', {})] : []), ...distinct.values()];
}
