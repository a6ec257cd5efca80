/**
 * STATUS: can this node allocate? The runtime polls it every few seconds. An error makes a Kubernetes node not ready,
 * and its pods are evicted after some minutes. So a node that is full or gets its blocks on demand passes, unless
 * `notReadyWhenFull` is set. So does one whose agent is briefly down, because it still allocates.
 */
import { ok } from '@hedgerow/core';
import {
  type AgentFile,
  allocatesNothing,
  attachmentsPath,
  blockUsage,
  checkPlain,
  chooseInZone,
  isAllExcluded,
  isFull,
  type OpenPool,
  poolsPath,
  type RunPlace,
  restrictionText,
  tryWriting,
  unmarkedText,
  unwritableText,
  withoutFence,
  zoneAdvice,
} from '@hedgerow/core/internal/claims';
import { type CniResult, cniError, errorCode } from '../contract/errors.ts';
import { buildPoolChains, withFallbackNames } from '../contract/fallbacks.ts';
import { badField, coerceBoolean, type JsonObject, readObject } from '../contract/fields.ts';
import { type IpamConfig, readCheckedIpam } from '../contract/ipam.ts';
import { allPoolChoices, type PoolChoice } from '../contract/podPools.ts';
import { exclusionsForSubnets } from '../contract/subnets.ts';
import type { Port } from '../port.ts';
import { ioError, toCniResult } from '../runDirectory.ts';
import { type OpenedRunDir, openReadyRunDir } from './openRunDir.ts';
import { readPools } from './pools.ts';
import { withRangePools } from './rangePools.ts';
import type { Verb } from './request.ts';

/** CNI code 50 means that no pod can start. Code 51 adds that running pods may lose their addresses. */
const agentErrorCodes = { neverStarted: 'notAvailable', agentSilent: 'limited' } as const;

export const status: Verb = (request) => {
  const { port, config } = request;
  const configuredIpam = readCheckedIpam(port, config);
  if (!configuredIpam.ok) return configuredIpam;
  const notReadyWhenFull = readNotReadyWhenFull(port, config);
  if (!notReadyWhenFull.ok) return notReadyWhenFull;
  const runDir = toStatusResult(openReadyRunDir(request, agentErrorCodes));
  if (!runDir.ok) return runDir;
  const { place } = runDir.value;
  const paths = [place.boot, attachmentsPath(place), poolsPath(place)];
  const pathCheck = toStatusResult(toCniResult(checkPlain(port, paths)));
  if (!pathCheck.ok) return pathCheck;
  const missing = paths.find((path) => port.files.lstat(path) === 'ENOENT');
  if (missing !== undefined)
    return cniError(
      'notAvailable',
      `${missing} is gone`,
      'check that the agent is running with `hedgerow status`',
    );
  const ipam = withRangePools(request, runDir.value, configuredIpam.value, 'notAvailable');
  if (!ipam.ok) return ipam;
  const choices = allPoolChoices(config, ipam.value.pools);
  if (!choices.ok) return choices;
  const maxPools = Math.max(...choices.value.map(({ pools }) => pools.length));
  const error = tryWriting(port.files, place, maxPools);
  if (error !== undefined)
    return cniError('notAvailable', 'this host cannot allocate addresses', unwritableText(error));
  const options = { ...ipam.value, notReadyWhenFull: notReadyWhenFull.value };
  const choiceResults = choices.value.map((choice) =>
    checkPoolChoice(port, runDir.value, choice, options),
  );
  // One usable choice of pools is enough: a shortage in one namespace must not evict all other pods.
  return choiceResults.find((each) => each.ok) ?? choiceResults[0] ?? ok(undefined);
};

/** Reports an unsafe run directory as "not available", instead of with the code that other verbs use. */
function toStatusResult<T>(result: CniResult<T>): CniResult<T> {
  if (result.ok || result.error.code !== errorCode.unsafeRunDirectory) return result;
  return { ok: false, error: { ...result.error, code: errorCode.notAvailable } };
}

function checkPoolChoice(
  port: Port,
  { place, agent }: OpenedRunDir,
  choice: PoolChoice,
  options: IpamConfig & CheckOptions,
): CniResult<undefined> {
  const { excluded, subnets, notReadyWhenFull } = options;
  const names = withFallbackNames(choice.pools, options);
  const pools = readPools(port, place, { ...choice, pools: names }, agent, 'notAvailable');
  if (!pools.ok) return pools;
  const inZone = chooseInZone(buildPoolChains(choice.pools, pools.value), []);
  // By default, STATUS succeeds even if no pool serves this zone: a change of zones must not evict running pods.
  if (!inZone.ok)
    return notReadyWhenFull
      ? cniError('notAvailable', inZone.error.message, zoneAdvice)
      : ok(undefined);
  for (const chain of inZone.value.chains) {
    const checked = chain.map((pool) =>
      checkPool(port, place, pool, agent, {
        notReadyWhenFull,
        excluded: [...excluded, ...exclusionsForSubnets(pool.prefix, subnets)],
      }),
    );
    const bestResult = checked.find((each) => each.ok) ?? checked[0];
    if (bestResult?.ok === false) return bestResult;
  }
  return ok(undefined);
}

type CheckOptions = Pick<IpamConfig, 'excluded'> & { readonly notReadyWhenFull: boolean };

/** `ipam.notReadyWhenFull`: a node without a free address in one of its pools is not ready. */
function readNotReadyWhenFull(port: Port, config: JsonObject): CniResult<boolean> {
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const { reportFull } = ipam.value;
  const notReadyWhenFull = coerceBoolean(ipam.value.notReadyWhenFull ?? false);
  if (reportFull !== undefined)
    port.log('hedgerow-ipam: ipam.reportFull no longer has an effect; see notReadyWhenFull');
  if (typeof notReadyWhenFull === 'boolean') return ok(notReadyWhenFull);
  return badField('ipam.notReadyWhenFull', 'true or false');
}

function checkPool(
  { files }: Port,
  place: RunPlace,
  pool: OpenPool,
  agent: AgentFile | undefined,
  options: CheckOptions,
): CniResult<undefined> {
  // By default, STATUS succeeds for a pool that allocates nothing. That may be temporary, and must not evict pods.
  const poolWithoutFence = withoutFence(pool);
  if (allocatesNothing(poolWithoutFence)) {
    if (!options.notReadyWhenFull) return ok(undefined);
    return cniError('notAvailable', restrictionText(pool), 'see `hedgerow status`');
  }
  if (isAllExcluded(poolWithoutFence, options.excluded) && !isAllExcluded(poolWithoutFence, []))
    return badField('ipam.exclude', `less than all of pool ${pool.name}`);
  const blocks = blockUsage(files, place, pool.name);
  if (typeof blocks === 'string') return ioError(`read pool ${pool.name}`, blocks);
  const openBlocks = blocks.filter(({ area, isMarked }) => area === 'blocks' && isMarked);
  const why = agent?.pools[pool.name]?.reason ?? agent?.reasons.join('; ');
  const blockWithoutMarker = blocks.find(({ isMarked }) => !isMarked);
  const lostMarkerText = blockWithoutMarker && unmarkedText(blockWithoutMarker.block);
  const details =
    lostMarkerText ??
    (why || 'the agent is requesting one from other hosts; see `hedgerow status`');
  const isOnDemand =
    agent?.pools[pool.name]?.isOnDemand === true && blockWithoutMarker === undefined;
  if (openBlocks.length === 0 && !isOnDemand)
    return cniError('notAvailable', `this host has no block of pool ${pool.name}`, details);
  if (!options.notReadyWhenFull) return ok(undefined);
  const areFull = openBlocks.every(({ block, used }) =>
    isFull({ files, place, pool, ...options }, block, used),
  );
  if (!areFull) return ok(undefined);
  return cniError('notAvailable', `this host has no free address in pool ${pool.name}`, details);
}
