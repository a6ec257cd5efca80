/** What `hedgerow run-dir accept-loss` says, for people. */

import type { LossReport } from '../../contract/addresses.ts';
import { plural } from '../../support/text.ts';

/** Blocks that are listed one by one. */
const maxRows = 8;

/** What the operator vouches for. */
export function lossPlanText({ lost }: LossReport): string {
  const rows = lost.slice(0, maxRows).map(({ pool, prefix, lost: what }) => {
    return `  ${pool}  ${prefix}${what === 'record' ? '  allocated to an unknown container' : ''}`;
  });
  const more = lost.length - rows.length;
  return [
    'The run directory has lost the allocation records of these blocks:',
    ...rows,
    ...(more > 0 ? [`  and ${plural(more, 'more block')}`] : []),
    'To use them again, you confirm that no container on this node still has an address from before the loss. This is true',
    'after you stop all containers, or after a restart of a node that is itself a container. Stop any such container',
    'first, or its address can be allocated twice.',
  ].join('\n');
}

/** What came of it. */
export function acceptedLossText({ lost }: LossReport): string {
  if (lost.length === 0) return 'The run directory has lost nothing; nothing was changed.';
  const addresses = lost.filter(({ lost: what }) => what === 'record');
  const blocks = lost.filter(({ lost: what }) => what !== 'record');
  return [...againText(blocks, 'block'), ...againText(addresses, 'address')].join('\n');
}

function againText(lost: LossReport['lost'], noun: string): readonly string[] {
  if (lost.length === 0) return [];
  const names = lost.slice(0, maxRows).map(({ prefix }) => prefix);
  const more = lost.length > maxRows ? ', ...' : '';
  return [`${plural(lost.length, noun)} may be used again: ${names.join(', ')}${more}.`];
}
