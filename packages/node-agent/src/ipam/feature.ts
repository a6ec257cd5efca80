/** Runs the name log, which holds the names of all `durable=only` pools. */
import { ok } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { Feature, FeatureTasks } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { compareArchives } from './names/compareArchives.ts';
import { SharedNames } from './names/nameLog.ts';
import { replicateNames } from './names/replicate.ts';
import { IpamState } from './state.ts';

/** The feature is idle until the cluster has a `durable=only` pool. Codes: `storage-...`. */
export function ipam(): FeatureSpec {
  return {
    async open(parts) {
      const sharedNames = await SharedNames.open(parts);
      return sharedNames.ok ? ok(new IpamFeature(parts, sharedNames.value)) : sharedNames;
    },
  };
}

class IpamFeature extends IpamState implements Feature {
  readonly #parts: Parts;

  constructor(parts: Parts, sharedNames: SharedNames) {
    super(sharedNames);
    this.#parts = parts;
    parts.sharedNames = sharedNames;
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
}
