/** The `LocalNode` of this machine, built from the functions behind `init`, `join`, `status` and `leave`. */

import { existsSync } from 'node:fs';
import { must, ok, type Result } from '@hedgerow/core';
import { decodeGenesis } from '@hedgerow/core/internal/membership';
import type { Pool } from '@hedgerow/core/internal/pool';
import { apiSocketPath, callAgent } from '../../../api/index.ts';
import { earlierClusterId } from '../../../containers/commands/earlierCluster.ts';
import { readRunDirPools } from '../../../containers/doctor/gather.ts';
import { readHostRanges } from '../../../containers/hostRanges.ts';
import { findStoredMember, liveHolders } from '../../../containers/liveContainers.ts';
import { readBootId } from '../../../containers/rundir/index.ts';
import { removeDnsState } from '../../../dns/setup/steps.ts';
import { authorityKeyPath } from '../../../member/index.ts';
import {
  archiveDamagedState,
  checkStateDirUnused,
  damagedState,
  moveState,
  openState,
} from '../../../member/store/index.ts';
import { AgentEnabledForwarding, clearKernel } from '../../../network/index.ts';
import { publishedState } from '../../../network/published.ts';
import { waitForForwarding } from '../../../network/setup/forwardingWait.ts';
import { networkMtu } from '../../../network/setup/networkMtu.ts';
import { withDockerNames } from '../../../runtimes/commands/dockerNames.ts';
import { mkdirDurably, removeDurably, renameDurably } from '../../../support/disk.ts';
import { probeNetwork, tunnelNetwork } from '../../../support/holderNames.ts';
import { isSocketListening } from '../../../support/sockets.ts';
import { type OnWait, retryAcrossRestart, waitFor } from '../../agentCalls.ts';
import { type Config, parseDuration } from '../../config/index.ts';
import { waitUntilAbleToLeave } from '../../leaveCheck.ts';
import { removalAlarmCode, waitUntilReady } from '../../readiness.ts';
import { reconnectWithToken } from '../../reconnect.ts';
import type { LocalMember, LocalNode } from '../../system/host.ts';
import { leaveCluster } from '../departures.ts';
import { foundCluster } from '../init.ts';
import { joinIfNeeded, localMembership } from '../join.ts';
import type { CallerContext } from '../types.ts';
import { removeSavedTokens } from './savedTokens.ts';

/**
 * Returns the `LocalNode` for this machine. `timeout`, such as `2m`, limits each wait for the agent, and `watch` creates
 * the observer of each.
 */
export function realNode(
  { config, io }: CallerContext,
  timeout: string,
  watch: () => OnWait,
): LocalNode {
  const { run, state } = config;
  const timeoutMs = parseDuration(timeout) ?? 0;
  const withRetry = <T>(call: () => Promise<Result<T>>): Promise<Result<T>> =>
    retryAcrossRestart(call, timeoutMs, watch());
  return {
    currentMember: () => withRetry(() => localMembership({ config, io })),
    lastMember: () => withRetry(() => lastMember(config)),
    damagedMember() {
      const damaged = damagedState(state);
      return damaged && { member: damaged.member, network: earlierClusterId(run) ?? '' };
    },
    hasState: () => !checkStateDirUnused(state).ok,
    hasRunSinceBoot: () => earlierClusterId(run) !== undefined,
    lastCluster: () => earlierClusterId(run) || undefined,
    isRunning: () => isSocketListening(apiSocketPath(run)),
    async agentVersion() {
      const status = await callAgent(run, 'GET /v1/status');
      return status.ok ? status.value.version : undefined;
    },
    genesisPools: () => genesisPools(config),
    pools: () => withRetry(() => callAgent(run, 'GET /v1/pools')),
    hasPoolSettings: (pool, settings) => withRetry(() => hasPoolSettings(run, pool, settings)),
    async clusterId() {
      const status = await withRetry(() => callAgent(run, 'GET /v1/status'));
      return status.ok ? ok(status.value.network) : status;
    },
    async peerCount() {
      const members = await callAgent(run, 'GET /v1/members');
      return members.ok ? members.value.filter(({ isGone }) => !isGone).length - 1 : undefined;
    },
    mustEncrypt: () => mustEncrypt(run),
    durableCount: () => countDurableAddresses(run),
    async keepsDurable() {
      const report = await callAgent(run, 'GET /v1/leave');
      return report.ok && report.value.keepsDurable === true;
    },
    containers: () => containerNames(run),
    foundCluster: (pools) =>
      foundCluster(
        { io, config: { ...config, newCluster: { ...config.newCluster, pools } } },
        { discardsToken: true, isForUp: true },
      ),
    join: (token, terms) => joinIfNeeded({ config, io }, token, terms),
    reconnect: (token) => reconnectWithToken({ config, io }, token),
    checkLeave: () => waitUntilAbleToLeave({ config, io }, 'down', timeoutMs),
    leave: (durable) => leaveCluster({ config, io }, timeout, durable),
    async waitUntilRunning() {
      await withRetry(() => callAgent(run, 'GET /v1/status'));
    },
    waitUntilReady: (options) => waitUntilReady(run, timeout, { ...options, onWait: watch() }),
    waitForForwarding: () => waitForForwarding(run, timeoutMs),
    ranges: (pool) => rangesOf(run, pool),
    waitForRanges: (pool) => waitForRanges(run, pool, timeoutMs),
    networkMtu: () => withRetry(() => networkMtu(run, timeoutMs)),
    removeRouting: (cluster) =>
      clearKernel(cluster, routedPools(run), new AgentEnabledForwarding(run, readBootId())),
    removeRunDirectory: () => removeDurably(run, { recursive: true }),
    archive: (directory) => archiveNodeState(config, directory),
  };
}

function rangesOf(run: string, pool: string): readonly string[] {
  return readHostRanges(run).get(pool) ?? [];
}

async function waitForRanges(
  run: string,
  pool: string,
  timeoutMs: number,
): Promise<readonly string[]> {
  const hasRange = (ranges: readonly string[]): boolean => ranges.length > 0;
  return must(await waitFor(async () => ok(rangesOf(run, pool)), hasRange, timeoutMs));
}

async function mustEncrypt(run: string): Promise<boolean> {
  const status = await callAgent(run, 'GET /v1/status');
  const { encrypted, inOtherMode = [] } = (status.ok && status.value.tunnel) || {};
  return !encrypted && inOtherMode.length > 0;
}

async function lastMember({ state, run }: Config): Promise<Result<LocalMember | undefined>> {
  const node = await callAgent(run, 'GET /v1/status');
  if (!node.ok) return findStoredMember({ stateDir: state, runDir: run, replaceableEnds: [] });
  return ok({ ...node.value, end: removalAlarmCode(node.value) });
}

/** Plans the change, which needs only the id of an authority. */
async function hasPoolSettings(
  run: string,
  pool: string,
  settings: readonly string[],
): Promise<Result<boolean>> {
  const report = await callAgent(run, 'GET /v1/authorities');
  if (!report.ok) return report;
  const writer = report.value.authorities[0]?.key ?? '';
  const plan = await callAgent(run, 'GET /v1/pools/change', {
    pool,
    set: settings.join('\n'),
    writer,
  });
  if (plan.ok) return ok(false);
  return plan.error.code === 'agent-down' ? plan : ok(plan.error.code === 'same');
}

function genesisPools({ state: stateDir, run }: Config): Result<readonly Pool[]> {
  const state = openState(stateDir);
  if (!state.ok) return damagedState(stateDir) ? ok(readRunDirPools(run)) : state;
  const genesis = decodeGenesis(state.value.store.identity.genesis);
  state.value.store.close();
  return genesis.ok ? ok(genesis.value.pools) : genesis;
}

async function containerNames(runDir: string): Promise<readonly string[]> {
  const rows = liveHolders({ runDir })
    .filter(({ attachment }) => ![tunnelNetwork, probeNetwork].includes(attachment?.network ?? ''))
    .map(({ name, attachment }) => ({ name, container: attachment?.containerId ?? '' }));
  return (await withDockerNames(rows)).map(({ pod, name }) => pod ?? name);
}

/**
 * Removes the run directory, and moves the keys and state into `directory`. The state moves last, so that after an
 * interruption the next `down` still finds the member and repeats this step.
 */
function archiveNodeState({ run, state }: Config, directory: string): Result<unknown> {
  removeDurably(run, { recursive: true });
  removeDnsState(state);
  removeSavedTokens(state);
  mkdirDurably(directory, 0o700);
  const key = authorityKeyPath(state);
  if (existsSync(key)) renameDurably(key, authorityKeyPath(directory));
  const damaged = damagedState(state);
  return damaged
    ? archiveDamagedState(state, { ...damaged, folder: directory })
    : moveState(state, directory);
}

/**
 * Counts the durable addresses that this node must pass on or release when it leaves. Addresses of `durable=only` pools
 * count only if it is the last member.
 */
async function countDurableAddresses(run: string): Promise<number> {
  const [all, status] = await Promise.all([
    callAgent(run, 'GET /v1/durable'),
    callAgent(run, 'GET /v1/status'),
  ]);
  if (!all.ok) return 0;
  if (!status.ok || status.value.peers.every((peer) => peer.gone)) return all.value.length;
  const durableOnlyPools = new Set(status.value.sharedNames?.pools.map(({ name }) => name));
  return all.value.filter(({ pool }) => !durableOnlyPools.has(pool)).length;
}

/** The pools that may have routes in the kernel. A removed pool loses its file a moment before its routes. */
function routedPools(run: string): readonly Pick<Pool, 'prefix'>[] {
  const { pools = [], removedPools = [] } = publishedState(run)?.state ?? {};
  const known = readRunDirPools(run);
  const others = [...pools, ...removedPools].filter(
    (each) => !known.some(({ prefix }) => prefix === each),
  );
  return [...known, ...others.map((prefix) => ({ prefix }))];
}
