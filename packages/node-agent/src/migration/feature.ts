/**
 * Moves pools from another allocator to Hedgerow. Every member reports migrations and takes their steps, but only a host loads
 * the code that watches its containers.
 */
import { ok } from '@hedgerow/core';
import type { ClusterEvent, Waiting } from '@hedgerow/core/internal/cluster';
import { waiting } from '@hedgerow/core/internal/diagnostics';
import { Containers } from '../containers/feature.ts';
import type { Host } from '../containers/host.ts';
import type { MigrationMethods } from '../contract/migrations.ts';
import type { Status } from '../contract/status.ts';
import { type Feature, type FeatureTasks, findFeature } from '../member/feature.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { migrationMethods } from './methods.ts';
import { answerScanRequest } from './migratingMembers.ts';
import { migrationsInForce } from './status.ts';
import type { HeldAddressWatch, OrphanWatch } from './watchMigrations.ts';

/** The feature for migrations. List it after `containers()`, if the member has that. */
export function migration(): FeatureSpec {
  return {
    async open(parts) {
      const feature = new Migration(parts);
      await findFeature(parts, Containers)?.whenHost((host) => feature.watch(host));
      return ok(feature);
    },
  };
}

class Migration implements Feature {
  readonly #parts: Parts;
  #held: HeldAddressWatch | undefined;
  #orphans: OrphanWatch | undefined;
  #isRunning = false;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Watches the containers of a host. A replica may become one while it runs. */
  async watch(host: Host): Promise<void> {
    const { watchHeldAddresses, watchOrphans } = await import('./watchMigrations.ts');
    this.#held = watchHeldAddresses(host);
    this.#orphans = watchOrphans(host);
    if (this.#isRunning) this.start();
  }

  tasks(): FeatureTasks {
    return { afterReducer: [this] };
  }

  start(): void {
    this.#isRunning = true;
    this.#held?.start?.();
    this.#orphans?.start?.();
  }

  stop(): void {
    this.#isRunning = false;
    this.#held?.stop?.();
    this.#orphans?.stop?.();
  }

  methods(stopSignal: AbortSignal): MigrationMethods {
    return migrationMethods(this.#parts, stopSignal);
  }

  answerScan(): Promise<Uint8Array> {
    return answerScanRequest(this.#parts);
  }

  onEvent({ type }: ClusterEvent): void {
    if (type === 'fences') this.#orphans?.changed();
  }

  waiting(): readonly Waiting[] {
    const detail = this.#held?.problem();
    return detail === undefined ? [] : [waiting('migration', 'cannot-observe', { detail })];
  }

  extendStatus(status: Status): Status {
    return { ...status, ...migrationsInForce(this.#parts) };
  }
}
