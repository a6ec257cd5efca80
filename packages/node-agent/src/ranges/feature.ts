/** Hands the member's blocks to a program, as its ranges. */
import { ok, refuse } from '@hedgerow/core';
import { maxOfflineBlocks } from '@hedgerow/core/internal/cluster/contract';
import { noBlockUser } from '../member/feature.ts';
import { rangePools } from '../member/runtime/poolKinds.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { lostStateWarnings } from '../member/status/warnings.ts';
import { peerAnnouncing } from './announcing.ts';
import { KindWatcher } from './kindWatcher.ts';
import { rangeAllocations } from './localAllocations.ts';
import { checkJoinerKind, checkPoolFitsKinds } from './mixedKinds.ts';
import { omittedHostWarnings, watchOmittedHosts } from './omittedHosts.ts';
import { OwnRanges } from './ownRanges.ts';
import type { RangesFeature } from './peer.ts';
import { rangePoolRules } from './poolRules.ts';
import { markPeerState } from './stateKind.ts';
import { rangeAddresses, withRangeUsage } from './views.ts';
import { doubtWarnings, restoreWarnings } from './warnings.ts';

/** The feature of a peer, which publishes `value`, a JSON text. Codes: `state-kind`, `state-damaged`. */
export function ranges(value: string | undefined): FeatureSpec {
  return {
    checkState: ({ store }, { stateDir }, hasRun) => markPeerState(stateDir, store, hasRun),
    open(parts) {
      const own = OwnRanges.open(parts, value);
      if (!own.ok) return own;
      return ok(rangesFeature(own.value, new KindWatcher(parts)));
    },
  };
}

function rangesFeature(own: OwnRanges, kinds: KindWatcher): RangesFeature {
  return {
    ownRanges: own,
    blocks: {
      ...noBlockUser,
      pools: () => rangePools(own.node),
      kind: 'peer',
      isAwaited: true,
      isSyncedLater: (marks) => own.isSyncedLater(marks),
      allocations: rangeAllocations(own),
      poolRules: rangePoolRules,
      perform(effect) {
        const { pool, prefix } = effect;
        const type = own.outcomeOf(effect);
        if (type) queueMicrotask(() => own.node.shell.dispatch({ type, pool, prefix }));
      },
    },
    checkLeave: () =>
      own.chosen.length === 0
        ? ok(undefined)
        : refuse(
            'ranges',
            'The program of this peer may still use its ranges. Call leave() on the handle of openRanges.',
          ),
    // The metrics and `doctor` read these on every member.
    methods: () => ({
      addresses: () => rangeAddresses(own),
      podUse: async () => [],
      takeAdds: () => [],
      aboutLoss: async () => ({ lost: [] }),
    }),
    announcing: peerAnnouncing(own),
    startInput: () =>
      ok({ offlineBlocks: maxOfflineBlocks, pinsBlocks: true, chosenBlocks: own.chosen }),
    tasks: () => ({ afterReducer: [watchOmittedHosts(kinds)] }),
    checkJoiner: (kind) => checkJoinerKind(kinds, kind),
    checkNewPool: (pool) => checkPoolFitsKinds(kinds, pool),
    close: () => own.notify(),
    disconnected: (peer) => own.transfers.disconnected(peer),
    sent: (to, message) => own.transfers.sent(to, message),
    received: (from, message) => own.transfers.received(from, message),
    onIdle: () => own.onIdle(),
    extendRoutesReply: (reply) => ({ ...reply, isPeer: true }),
    warnings: (isFull) => [
      ...lostStateWarnings(own.node),
      ...restoreWarnings(own),
      ...doubtWarnings(own),
      ...omittedHostWarnings(kinds, isFull),
    ],
    extendStatus: (status) => ({
      ...status,
      pools: status.pools.map((pool) => withRangeUsage(own, pool)),
      isPeer: true,
    }),
    onStatus: () => own.notify(),
  };
}
