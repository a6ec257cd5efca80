/**
 * Serves the member's blocks to containers, through the run directory. A member without a run directory serves none, and
 * never loads the code that inspects or changes its machine.
 */

import { ok, type Result } from '@hedgerow/core';
import type { Alarm, ClusterEvent, Waiting } from '@hedgerow/core/internal/cluster';
import type { Condition } from '@hedgerow/core/internal/diagnostics';
import type { Pool } from '@hedgerow/core/internal/pool';
import type { Agent } from '../contract/agent.ts';
import type { Status } from '../contract/status.ts';
import type {
  Announcing,
  Feature,
  FeatureTasks,
  RoutesReply,
  StartInput,
} from '../member/feature.ts';
import { findFeature } from '../member/feature.ts';
import { createMethodContext } from '../member/operations/guard.ts';
import { loadNamedRanges } from '../member/runtime/namedRanges.ts';
import type { Parts } from '../member/runtime/parts.ts';
import type { FeatureSpec } from '../member/startMember.ts';
import { lostStateWarnings } from '../member/status/warnings.ts';
import type { MemberKind } from '../member/transport/index.ts';
import { KindWatcher } from '../ranges/kindWatcher.ts';
import { checkJoinerKind, checkPoolFitsKinds } from '../ranges/mixedKinds.ts';
import { checkNoPeerState } from '../ranges/stateKind.ts';
import { unlistedRangeWarnings } from '../ranges/unlistedRanges.ts';
import { detach } from '../support/bugs.ts';
import { hostAnnouncing } from './announcing.ts';
import { ContainerBlocks } from './blocks.ts';
import { chooseBootId } from './bootId.ts';
import { type Durable, openDurable } from './durable/feature.ts';
import type { RestoreCheck } from './durable/restore.ts';
import { runLocation } from './locations.ts';
import { containerMethods } from './methods.ts';
import { stopAddTimings } from './rundir/addTimings.ts';
import { serveLaterPools } from './serveLaterPools.ts';
import { blockedPoolsField } from './status/blockedPools.ts';
import { foreignConflictAlarms } from './status/duplicates.ts';
import { sampledContainers } from './status/health.ts';
import { ignoredRangeWarnings } from './status/hostRanges.ts';
import { readinessOf } from './status/readiness.ts';
import { waitingForRunDirectory, waitingOfHost, withLocalFacts } from './status/waiting.ts';
import { warningsOfHost } from './status/warnings.ts';
import { loadStickyNames } from './storedNames.ts';
import { countWhileDraining, type DrainCounter } from './tasks/countWhileDraining.ts';
import { releaseFormerMemberPins } from './tasks/formerPins.ts';
import { watchPeers } from './tasks/watchPeers.ts';
import type { WatchedHost } from './watchers.ts';

/** How an entry point runs `containers()`. */
interface ContainersOptions {
  /**
   * True for a replica of `openIpam`, which may run beside the machine's own agent. It then leaves the default run
   * directory and the host's ranges to that agent.
   */
  readonly isBesideAgent?: boolean;
}

/** The feature that serves containers. Codes: `state-kind`, `run-directory`, `bad-pool`. */
export function containers({ isBesideAgent = false }: ContainersOptions = {}): FeatureSpec {
  return {
    ...(!isBesideAgent && { namedRanges: loadNamedRanges }),
    checkState: ({ store }, { stateDir }) => checkNoPeerState(stateDir, store),
    async open(parts, hasRun) {
      const feature = new Containers(parts, isBesideAgent);
      const loaded = feature.restore.load();
      if (!loaded.ok) return loaded;
      const opened = await feature.openHost(hasRun);
      return opened.ok ? ok(feature) : opened;
    },
  };
}

/** The running feature. */
export class Containers implements Feature {
  readonly blocks: ContainerBlocks;
  readonly restore: RestoreCheck;
  /** Undefined while the member has no run directory. */
  host: WatchedHost | undefined;
  announcing: Announcing = {};
  readonly isBesideAgent: boolean;
  /** True if the member expects a run directory, even while it has none. */
  readonly #wantsHost: boolean;
  readonly #parts: Parts;
  readonly #kinds: KindWatcher;
  readonly #hostListeners: ((host: WatchedHost) => Promise<void>)[] = [];
  readonly #drainCounter: DrainCounter = countWhileDraining(() =>
    this.host?.runDirectory.countUsage(),
  );
  readonly #durable: Durable;

  constructor(parts: Parts, isBesideAgent: boolean) {
    this.isBesideAgent = isBesideAgent;
    this.#wantsHost = !isBesideAgent || parts.options.runDir !== undefined;
    this.#parts = parts;
    this.#kinds = new KindWatcher(parts);
    this.#durable = openDurable(parts, () => this.host);
    this.restore = this.#durable.restore;
    this.blocks = new ContainerBlocks(
      parts,
      () => this.host,
      this.#durable.addresses,
      this.#wantsHost,
    );
  }

  /** Adds the methods for containers and for durable names. */
  methods(stopSignal: AbortSignal, earlier: Agent): Partial<Agent> {
    const context = createMethodContext(this.#parts, stopSignal);
    return {
      ...containerMethods(context, () => this.host),
      ...this.#durable.methods(stopSignal, earlier),
      status: () =>
        stopSignal.aborted ? earlier.status() : this.#statusForCaller(earlier.status()),
    };
  }

  /** Adds the blocked pools. It first updates agent.json, because a caller that sees `ready` may start a container at once. */
  #statusForCaller(status: Status): Status {
    const { host } = this;
    if (host === undefined) return status;
    host.runDirectory.setReadiness(readinessOf(this.#parts, status));
    const { checkpoint, ...rest } = status;
    return { ...rest, ...blockedPoolsField(host, status), ...(checkpoint && { checkpoint }) };
  }

  /** Opens the run directory, if this member is to have one. */
  async openHost(hasRun: boolean): Promise<Result<void>> {
    const parts = this.#parts;
    const bootId = chooseBootId(parts, { hasRun, isBesideAgent: this.isBesideAgent });
    if (!bootId.ok) return bootId;
    if (bootId.value === undefined) return ok(undefined);
    const { createHost } = await import('./createHost.ts');
    if (parts.shell.isStopped) return ok(undefined);
    const created = await createHost(parts, bootId.value, this.blocks.durable);
    if (!created.ok) return created;
    for (const listener of this.#hostListeners) await listener(created.value);
    if (parts.shell.isStopped) return ok(created.value.runDirectory.stop());
    this.host = created.value;
    this.announcing = hostAnnouncing(created.value);
    return ok(undefined);
  }

  /** Calls `listener` now if the member has a run directory, or else when it gains one. */
  async whenHost(listener: (host: WatchedHost) => Promise<void>): Promise<void> {
    if (this.host === undefined) this.#hostListeners.push(listener);
    else await listener(this.host);
  }

  startInput(): Result<Partial<StartInput>> {
    const { options, state } = this.#parts;
    // Only a host can probe, and a hold-down that waits for a probe would otherwise never end.
    const canProbe = this.host !== undefined || this.#wantsHost;
    return ok({
      probesHoldDowns: canProbe && options.holdDownProbe !== 'off',
      names: loadStickyNames(state.store),
    });
  }

  tasks(): FeatureTasks {
    const parts = this.#parts;
    const tasks: FeatureTasks = this.host?.watchers.order() ?? {
      beforeReducer: [serveLaterPools(parts, this)],
    };
    const { afterReducer = [] } = tasks;
    return {
      ...tasks,
      afterReducer: [
        ...afterReducer,
        this.#durable.task,
        this.#drainCounter,
        releaseFormerMemberPins(parts),
        watchPeers(this.#kinds),
      ],
    };
  }

  close(reason: string | undefined): void {
    const { host } = this;
    if (host === undefined) return;
    host.watchers.kernel.stop?.();
    host.runDirectory.stop(reason);
    stopAddTimings(runLocation(host));
  }

  checkJoiner(kind: MemberKind | undefined): Result<void> {
    return checkJoinerKind(this.#kinds, kind);
  }

  checkNewPool(pool: Pool): Result<void> {
    return checkPoolFitsKinds(this.#kinds, pool);
  }

  extendRoutesReply(reply: RoutesReply): RoutesReply {
    if (this.host === undefined) return reply;
    return { ...reply, addresses: [...reply.addresses, ...sampledContainers(this.host)] };
  }

  onEvent(event: ClusterEvent): void {
    if (event.type === 'draining') this.#drainCounter.changed(event.isDraining);
    const { host } = this;
    if (host === undefined) return;
    if (event.type === 'names') host.watchers.names.changed();
    // Scan the host when space arrives, because containers of an earlier member of this machine may use it.
    if (event.type === 'ownership') {
      if (event.records.some(({ body }) => body.owner === host.state.key.member))
        detach(host.watchers.kernel.check(true));
    }
    // This host may not have been asked before a pool gained addresses, or a migration released them.
    if (event.type === 'pools' || event.type === 'fences') detach(host.watchers.kernel.check());
    // Inspect the host again, because migrations decide which overlaps with its networks are expected.
    if (event.type === 'fences') host.watchers.networks.check();
  }

  alarms(): readonly Alarm[] {
    if (this.host === undefined) return [];
    const { foreign, hostConflicts } = this.host.findings;
    return [...foreignConflictAlarms(foreign), ...hostConflicts];
  }

  waiting(): readonly Waiting[] {
    if (this.host) return waitingOfHost(this.host);
    return this.#wantsHost ? waitingForRunDirectory(this.#parts) : [];
  }

  extendWaiting(entry: Waiting): Waiting {
    return this.host ? withLocalFacts(this.host, entry) : entry;
  }

  warnings(isFull: boolean): readonly Condition[] {
    const { env, state } = this.#parts;
    return [
      ...(this.host ? warningsOfHost(this.host) : lostStateWarnings(this.#parts)),
      ...this.restore.warnings(this.#durable.addresses.bound.size > 0),
      ...ignoredRangeWarnings(this.#parts),
      ...this.#kinds.warnings,
      ...(isFull ? unlistedRangeWarnings(env, state.key.member) : []),
    ];
  }

  extendStatus(status: Status): Status {
    const foreign = this.host?.findings.foreign.reports ?? [];
    return foreign.length === 0 ? status : { ...status, foreign };
  }

  /** Plugins read in agent.json why no address is free. */
  onStatus(status: Status): void {
    this.host?.runDirectory.setReadiness(readinessOf(this.#parts, status));
  }

  onIdle(): void {
    this.#durable.task.check();
    this.host?.watchers.hints.check();
  }
}

/** The member's run directory and its watchers. Undefined while it has none. */
export function hostOf(parts: Pick<Parts, 'features'>): WatchedHost | undefined {
  return findFeature(parts, Containers)?.host;
}
