/** Opens a peer that has address ranges of its own. docs/explanation/protocol/ranges.md says why they stay its own. */
import { ok, type Result } from '@hedgerow/core';
import { rangesOf, withRangesMarker } from '../../agent/runtime/ownRanges.ts';
import type { AgentOptions } from '../../contract/agent.ts';
import type { IpamResult } from '../../contract/ipam.ts';
import type { Ranges, RangesOptions } from '../../contract/ranges.ts';
import { withPublicCode } from '../errors.ts';
import { openMember } from '../openMember.ts';
import { parseSettings } from '../options.ts';
import { waitForGuardians } from '../untilGuarded.ts';
import { Allocations } from './allocations.ts';
import { rangesHandle } from './handle.ts';
import { type Peer, waitUntilUsable } from './peer.ts';
import { parseRangePools, warnOfOtherPools } from './pools.ts';
import { requestRanges } from './request.ts';

/** The opening waits this many milliseconds for the peer's ranges. */
const openTimeoutMs = 60_000;

/**
 * Starts a peer inside this program, and returns once it may use its ranges. If `stateDir` is empty, the peer joins or founds a cluster
 * as `join`, `create` or `replicas` says, and gets one range in each pool. Otherwise it has its earlier ranges, even if no other peer runs.
 * A refusal leaves nothing running, and the call is safe to repeat.
 */
export async function openRanges(options: RangesOptions): Promise<IpamResult<Ranges>> {
  return withPublicCode(await open(options), 'cannot-start');
}

async function open(options: RangesOptions): Promise<Result<Ranges>> {
  const settings = parseSettings(options, parseRangePools, { nodeAddresses: 'a list of texts?' });
  if (!settings.ok) return settings;
  const running = await openMember(
    { ...settings.value, agent: peerOptions(settings.value.agent) },
    options,
  );
  if (!running.ok) return running;
  const { agent } = running.value;
  const peer = { ...running.value, ranges: rangesOf(agent) };
  const allocations = await prepareRanges(peer, options.signal);
  if (!allocations.ok) {
    await agent.stop();
    return allocations;
  }
  warnOfOtherPools(peer, settings.value.pools);
  return ok(rangesHandle(peer, allocations.value));
}

/** A peer opens no block ahead of need. It also sends no probe, because it knows nothing about its host's network. */
function peerOptions(options: AgentOptions): AgentOptions {
  const tuning = { lowFree: 1, highFree: 1, ...options.tuning };
  return withRangesMarker({ ...options, tuning, holdDownProbe: 'off' });
}

async function prepareRanges(
  peer: Peer,
  signal: AbortSignal | undefined,
): Promise<Result<Allocations>> {
  const { agent, ranges } = peer;
  const wait = { waitMs: openTimeoutMs, signal };
  if (ranges.isNew) {
    const requested = await requestRanges(peer, wait);
    if (!requested.ok) return requested;
    await waitForGuardians(agent, signal);
  } else if (ranges.stored.length > 0) {
    const usable = await waitUntilUsable(peer, ranges.stored, wait);
    if (!usable.ok) return usable;
  }
  return Allocations.open(ranges.node.state.store);
}
