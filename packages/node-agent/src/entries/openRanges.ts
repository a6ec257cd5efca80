/** Opens a peer that has address ranges of its own. docs/explanation/protocol/ranges.md says why they stay its own. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { parsePrefix } from '@hedgerow/core/address';
import { maxPins } from '@hedgerow/core/internal/membership';
import { wantOfPools, wantOfPrefixes } from '@hedgerow/core/internal/ranges';
import type { AgentOptions } from '../contract/agent.ts';
import type { IpamResult } from '../contract/ipam.ts';
import type { Ranges, RangesOptions } from '../contract/ranges.ts';
import { withPeerCode } from '../library/errors.ts';
import { openMember } from '../library/openMember.ts';
import type { ListSteps } from '../library/openSteps.ts';
import { parseSettings, type Settings } from '../library/options.ts';
import type { LibraryRole } from '../library/role.ts';
import { checkStateDirUnused } from '../member/store/index.ts';
import { catchUp } from '../ranges/catchUp.ts';
import { rangesHandle } from '../ranges/handle.ts';
import { checkFoundingAvoidsLan } from '../ranges/lan.ts';
import { peerOf } from '../ranges/peer.ts';
import { parseRangePools } from '../ranges/pools.ts';
import { standDown } from '../ranges/standDown.ts';
import { prepareRanges } from '../ranges/start.ts';
import { encodeValue } from '../support/nameValues.ts';
import { optional } from '../support/options.ts';
import { withServers } from './servers.ts';

/** A peer publishes `value`, a JSON text. */
function peerRole(value: string | undefined, isReplacement: boolean): LibraryRole {
  return {
    kind: 'peer',
    isReplacement,
    async features() {
      const { ipam } = await import('../ipam/feature.ts');
      const { ranges } = await import('../ranges/feature.ts');
      const { migration } = await import('../migration/feature.ts');
      const { runDirMarker } = await import('../containers/runDirMarker.ts');
      const { inheritedAddresses } = await import('../containers/durable/feature.ts');
      return [ipam(), ranges(value), inheritedAddresses(), migration(), runDirMarker()];
    },
    serve: (agent, options) => withServers(agent, options, { isPeer: true }),
  };
}

async function listSteps(): Promise<ListSteps> {
  const { archiveNames } = await import('../ipam/names/archivedNames.ts');
  const { warnOfLostRanges } = await import('../ranges/lostRanges.ts');
  const { startOffering } = await import('../ranges/unlisted.ts');
  return {
    beforeRejoin(options) {
      warnOfLostRanges(options);
      return archiveNames(options.stateDir);
    },
    // Only the program knows whether a peer's ranges are still in use, so the list removes no peer.
    follow: startOffering,
  };
}

/**
 * Starts a peer inside this program, and returns once it may use its ranges. If `stateDir` is empty, the peer joins or founds a cluster
 * as `join`, `create` or `replicas` says, and gets its first ranges. Otherwise it has its earlier ranges, even if no other peer runs.
 * A refusal leaves nothing running, and the call is safe to repeat.
 *
 * `Value` is the type of the peers' values. Only the compiler checks it.
 */
export async function openRanges<Value = unknown>(
  options: RangesOptions<Value>,
): Promise<IpamResult<Ranges<Value>>> {
  return withPeerCode(await open(options), 'cannot-start') as IpamResult<Ranges<Value>>;
}

async function open(allOptions: RangesOptions): Promise<Result<Ranges>> {
  const { ranges: cidrs, value, replaces, ...options } = { ...allOptions };
  const peerSchemas = { nodeAddresses: optional.strings, ephemeral: optional.boolean };
  const settings = parseSettings(options, parseRangePools, peerSchemas, [
    'ranges',
    'value',
    'replaces',
  ]);
  if (!settings.ok) return settings;
  const rangesCheck = checkFirstRanges(allOptions, settings.value);
  if (!rangesCheck.ok) return rangesCheck;
  const replacesCheck = checkReplaces(allOptions, settings.value);
  if (!replacesCheck.ok) return replacesCheck;
  const lanCheck = mayFound(allOptions, settings.value)
    ? checkFoundingAvoidsLan(settings.value.pools)
    : ok(undefined);
  if (!lanCheck.ok) return lanCheck;
  const json = value === undefined ? ok(undefined) : encodeValue(value);
  if (!json.ok) return json;
  const running = await openMember(
    {
      ...settings.value,
      agent: peerOptions(settings.value.agent),
      role: peerRole(json.value, replaces !== undefined),
    },
    options,
    { listSteps, catchUp },
  );
  if (!running.ok) return running;
  const peer = peerOf(running.value);
  const { agent, ranges } = peer;
  const prepared = await prepareRanges(peer, {
    ...options,
    pools: settings.value.specs,
    ranges: cidrs,
    replaces,
  });
  if (!prepared.ok) {
    if (ranges.isNew) await standDown(peer);
    await agent.stop();
    return prepared;
  }
  return ok(rangesHandle(peer, ranges.allocations));
}

function mayFound(
  { create, replaces }: RangesOptions,
  { agent, invitation, list }: Omit<Settings, 'role'>,
): boolean {
  const isAllowed = list !== undefined || (create === true && invitation === undefined);
  return isAllowed && replaces === undefined && checkStateDirUnused(agent.stateDir).ok;
}

/** Checks the option `ranges` before anything is stored. Only a founder knows the pools by then. */
function checkFirstRanges(
  options: RangesOptions,
  { agent, pools, invitation }: Omit<Settings, 'role'>,
): Result<unknown> {
  const { ranges = [], create, zone = '' } = options;
  if (!Array.isArray(ranges) || ranges.some((each) => typeof each !== 'string'))
    return refuse('bad-option', '`ranges` must be a list of prefixes, such as ["10.244.1.0/24"].');
  for (const cidr of ranges) {
    const parsed = parsePrefix(cidr);
    if (!parsed.ok) return refuse('bad-option', `\`ranges\`: ${parsed.error.message}`);
  }
  if (new Set(ranges).size > maxPins)
    return refuse(
      'limit',
      `\`ranges\` has ${ranges.length} entries, but a peer has at most ${maxPins} ranges.`,
    );
  const isFounder = create && !invitation && checkStateDirUnused(agent.stateDir).ok;
  if (!isFounder || pools.length === 0) return ok(undefined);
  return options.ranges === undefined
    ? wantOfPools(pools, zone, false)
    : wantOfPrefixes(pools, zone, ranges);
}

/** Checks the option `replaces` before anything is stored. Only a member knows which peers exist. */
function checkReplaces(
  { replaces, create }: RangesOptions,
  { invitation }: Omit<Settings, 'role'>,
): Result<void> {
  if (replaces === undefined) return ok(undefined);
  if (typeof replaces !== 'string' || replaces === '')
    return refuse(
      'bad-option',
      '`replaces` must be the name or the id of a peer, as peers() shows it on a running one.',
    );
  return create && !invitation
    ? refuse('bad-option', '`replaces` needs an existing cluster. Pass `join` instead of `create`.')
    : ok(undefined);
}

/** A peer opens no block ahead of need. */
function peerOptions(options: AgentOptions): AgentOptions {
  return { ...options, tuning: { lowFree: 1, highFree: 1, ...options.tuning } };
}
