/** Runs the name log, which holds the names of all `durable=only` pools. */
import { ok } from '@hedgerow/core';
import type { Alarm, ClusterEvent } from '@hedgerow/core/internal/cluster';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Status } from '../contract/status.ts';
import type { DurablePoolViews } from '../member/addresses/durablePoolViews.ts';
import type { Feature, FeatureTasks } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import type { Vote } from '../member/vote.ts';
import { compareArchives } from './names/compareArchives.ts';
import { SharedNames } from './names/nameLog.ts';
import { replicateNames } from './names/replicate.ts';
import { nameLogViews } from './names/sharedViews.ts';
import { alarmsForNames, stateWithNameLog, waitingForNames } from './names/status.ts';
import { IpamState } from './state.ts';

/** The feature is idle until the cluster has a `durable=only` pool. Codes: `storage-...`. */
export function ipam({
  hasFallbackPools = false,
}: {
  readonly hasFallbackPools?: boolean;
} = {}): FeatureSpec {
  return {
    async open(parts) {
      const sharedNames = await SharedNames.open(parts);
      return sharedNames.ok
        ? ok(new IpamFeature(parts, sharedNames.value, hasFallbackPools))
        : sharedNames;
    },
  };
}

class IpamFeature extends IpamState implements Feature {
  readonly vote: Vote;
  readonly durablePools: DurablePoolViews;
  readonly #parts: Parts;

  constructor(parts: Parts, sharedNames: SharedNames, hasFallbackPools: boolean) {
    super(sharedNames, hasFallbackPools);
    this.#parts = parts;
    this.vote = nameLogVote(parts, sharedNames);
    this.durablePools = nameLogViews(parts);
  }

  tasks(): FeatureTasks {
    return {
      beforeReducer: [replicateNames(this.#parts)],
      afterReducer: [compareArchives(this.#parts)],
    };
  }

  onFrame(from: MemberId, frame: Uint8Array): void {
    this.sharedNames.receive(from, frame);
  }

  onEvent({ type }: ClusterEvent): void {
    // A member that drains may have to give up its vote.
    if (type === 'draining') this.sharedNames.refresh();
  }

  alarms(): readonly Alarm[] {
    return alarmsForNames(this);
  }

  extendStatus(status: Status): Status {
    return { ...status, ...stateWithNameLog(this.#parts, status.state) };
  }
}

function nameLogVote(parts: Parts, log: SharedNames): Vote {
  return {
    isInUse: () => log.status() !== undefined,
    isCounted(member) {
      const status = log.status();
      return status?.state === 'serving' && status.voters.includes(member);
    },
    unconfirmedBy: () => log.status()?.unconfirmedBy ?? [],
    waiting: () => waitingForNames(parts),
    handOver: (proceed) => log.leave(proceed),
    isHandingOver: () => log.isHandingOver,
    cancelHandOver: () => log.cancelLeave(),
  };
}
