/** Builds the alarm `other-cluster` from the failed dials to configured peers and to members' addresses. */
import type { Alarm } from '@hedgerow/core/internal/cluster';
import { alarm } from '@hedgerow/core/internal/diagnostics';
import type { DialState } from '../transport/types.ts';

/** A separately founded cluster has its own pre-shared key, so the dial usually fails before it learns that cluster's id. */
const causeByDialFault = [
  ['other-network', 'other-id'],
  ['wrong-key', 'other-key'],
] as const;

/** At most one alarm per cause, because a node that missed a key rotation fails to dial every member. */
export function otherClusterAlarms(dials: readonly DialState[]): readonly Alarm[] {
  return causeByDialFault.flatMap(([fault, cause]) => {
    const failedDial = dials.find(
      ({ connected, refusal }) => !connected && refusal?.code === fault,
    );
    if (failedDial === undefined) return [];
    const address = failedDial.addresses
      .map((each) => each.replace(/\/p2p\/\w+$/, ''))
      .join(' or ');
    return [alarm('other-cluster', cause, { address })];
  });
}
