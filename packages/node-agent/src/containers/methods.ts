/** The operations that allocate, inspect and release addresses. */

import { must, ok, type Result, refuse } from '@hedgerow/core';
import { type Address, bitsOf, formatAddress, parseAddress } from '@hedgerow/core/address';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { holdDownLeftMs, stickyBindingAt } from '@hedgerow/core/internal/cluster';
import type { Pool } from '@hedgerow/core/internal/pool';
import type {
  AddressMethods,
  AttachmentName,
  DroppedName,
  ReleaseReport,
} from '../contract/addresses.ts';
import type { Agent } from '../contract/agent.ts';
import { addressOptionSchemas } from '../contract/requestSchemas.ts';
import type { ForeignStatus } from '../contract/status.ts';
import { findOwner, locateAddress } from '../member/addresses/addressViews.ts';
import { isExcluded } from '../member/machine/poolAddresses.ts';
import type { AddressReportMethods } from '../member/operations/addressReports.ts';
import { type MethodContext, parseFlags, refuseStopped } from '../member/operations/guard.ts';
import type { Parts } from '../member/runtime/parts.ts';
import { effectiveHeldAddresses } from '../member/status/unavailable.ts';
import { detach } from '../support/bugs.ts';
import { checkStrictOptions, type OptionSchemas, optional, required } from '../support/options.ts';
import { allocate as allocateOn } from './allocator/allocate.ts';
import { release as releaseOn } from './allocator/allocations.ts';
import { type AllocatorContext, nodeHost } from './allocator/context.ts';
import type { HeldAddress } from './findings.ts';
import type { Host } from './host.ts';
import { addressLocation, runLocation } from './locations.ts';
import { drainAddTimings } from './rundir/addTimings.ts';
import type { WatchedHost, Watchers } from './watchers.ts';

/** Creates the agent's methods for the addresses of containers. A member may get its host while it runs. */
export function containerMethods(
  { parts, stopSignal, guard }: MethodContext,
  currentHost: () => WatchedHost | undefined,
): Omit<AddressMethods, keyof AddressReportMethods> & Pick<Agent, 'takeAdds'> {
  const runDirectory = currentHost()?.runDirectory;
  const guardedRelease = guard(
    (_, address: string, isForced?: boolean) =>
      releaseAddress(parts, currentHost(), address, isForced),
    { address: required.string, force: optional.boolean },
  );
  return {
    addresses: () => runDirectory?.addresses() ?? [],
    podUse: async () => runDirectory?.podUse() ?? [],
    takeAdds() {
      const host = currentHost();
      return host ? drainAddTimings(runLocation(host)) : [];
    },
    async collectGarbage(options?: unknown) {
      const { dryRun = false } = must(
        parseFlags<{ dryRun?: boolean }>([options], { dryRun: optional.boolean }),
      );
      return (
        runDirectory?.collect(dryRun) ?? { dryRun, leaks: [], swept: { entries: 0, leftovers: 0 } }
      );
    },
    aboutLoss: async () => runDirectory?.loss.report() ?? { lost: [] },
    async acceptLoss(options?: unknown) {
      if (stopSignal.aborted) return refuseStopped();
      const result = parseFlags<{ ignoreBlind?: boolean }>([options], {
        ignoreBlind: optional.boolean,
      });
      if (!result.ok) return result;
      return runDirectory?.loss.accept(result.value.ignoreBlind) ?? ok({ lost: [] });
    },
    releaseAddress(address: string, options?: unknown) {
      const result = parseFlags<{ force?: boolean }>([options], { force: optional.boolean });
      return result.ok ? guardedRelease(address, result.value.force) : result;
    },
    dropName: guard(
      (_, address: string) => dropStickyName(parts, currentHost()?.pools ?? [], address),
      { address: required.string },
    ),
    allocate: async (request) => {
      if (stopSignal.aborted) return refuseStopped();
      const result = await allocate(parts, currentHost(), request, stopSignal);
      return stopSignal.aborted && !result.ok ? refuseStopped() : result;
    },
    // A release needs only the run directory, so it also works after the agent has stopped.
    release: (request) => release(currentHost(), request),
  };
}

/** Releases an address on this node. Refusals: `address`, `unknown`, and those of `releaseAllocation`. */
function releaseAddress(
  parts: Parts,
  host: WatchedHost | undefined,
  text: string,
  isForced = false,
): Result<ReleaseReport> {
  const located = locateAddress(parts, text);
  if (!located.ok) return located;
  const { address, pool } = located.value;
  if (pool?.durable)
    return refuse(
      'durable',
      `Pool ${pool.name} has only durable addresses. Release the name with "hedgerow addr rm NAME".`,
    );
  if (pool !== undefined) {
    if (host === undefined) return refuse('free', 'This agent serves no containers.');
    const { watchers } = host;
    const released = host.runDirectory.release(addressLocation(pool, address), isForced);
    // The container may still be running. If so, this scan of the host finds its address and withholds it.
    if (released.ok) detach(watchers.kernel.check());
    if (released.ok || released.error.code !== 'free') return released;
    const held = findHeldAddress(host, address);
    const heldReleaseResult = held && releaseHeldAddress(watchers, held, isForced);
    const foreignReport = findForeignReport(host, address);
    if (foreignReport !== undefined)
      return releaseForeignAddress(watchers, foreignReport, isForced);
    if (heldReleaseResult !== undefined) return heldReleaseResult;
    const { block } = addressLocation(pool, address);
    if (holdDownLeftMs(parts.shell.state, pool.name, parts.env.nowMs, [block]) !== undefined)
      return exemptFromProbe(host, pool, address, isForced);
    const owner = findOwner(parts, pool, address);
    if (owner === undefined || owner.isSelf) return released;
    const ownerHint = `${owner.prefix} belongs to ${owner.name || owner.member}: run the command on that host`;
    return refuse('free', `${released.error.message} ${ownerHint}.`);
  }
  const pools = (host?.pools ?? []).map(({ name, prefix }) => `${name} (${prefix})`).join(', ');
  return refuse(
    'unknown',
    `${formatAddress(address)} is not in any pool. Available pools: ${pools}.`,
  );
}

function findForeignReport({ findings }: Host, address: Address): ForeignStatus | undefined {
  return findings.foreign.reports.find((each) => each.address === formatAddress(address));
}

function findHeldAddress({ env, findings }: Host, address: Address): HeldAddress | undefined {
  return [...effectiveHeldAddresses(env, findings.held), ...findings.inOtherSpace].find(
    ({ text }) => text === formatAddress(address),
  );
}

/**
 * Releases a held address. With `isForced`, the operator must confirm that the container which has the address is gone,
 * or is on an unrelated network.
 */
function releaseHeldAddress(
  watchers: Watchers,
  { pool, text, where }: HeldAddress,
  isForced: boolean,
): Result<ReleaseReport> {
  const problem = `${text} is held, because it is live in ${where} without an allocation.`;
  const advice =
    'Stop that container, or add `force` if you are sure that it is gone or on an unrelated network.';
  if (!isForced) return refuse('in-use', `${problem} ${advice}`);
  watchers.kernel.release(text);
  return ok({ address: text, pool, holder: emptyHolder });
}

/**
 * Makes the hold-down probe skip an address, so that the hold-down can end although a machine answers there. The pool
 * must exclude the address, so that no container gets it afterwards.
 */
function exemptFromProbe(
  parts: Host,
  pool: Pool,
  address: Address,
  isForced: boolean,
): Result<ReleaseReport> {
  const text = formatAddress(address);
  const problem = `${text} is in hold-down, because a container of a forgotten host may still use it.`;
  const conditionText = 'If you are sure that it belongs to another machine, such as a printer,';
  if (!isExcluded(pool, address))
    return refuse(
      'in-use',
      `${problem} ${conditionText} first run: hedgerow pool set ${pool.name} exclude+=${text}`,
    );
  if (!isForced) return refuse('in-use', `${problem} ${conditionText} add \`force\`.`);
  parts.probeExempt.set(text, address);
  return ok({ address: text, pool: pool.name, probeExempt: true, holder: emptyHolder });
}

const emptyHolder = {
  network: '',
  container: '',
  interface: '',
  claim: '',
  netnsState: 'unknown',
} as const;

/** Ends the withholding of an address whose machine is gone. */
function releaseForeignAddress(
  watchers: Watchers,
  { address, pool, mac, device, lastSeen }: ForeignStatus,
  isForced: boolean,
): Result<ReleaseReport> {
  const problem = `${address} is withheld for another machine (${mac} on ${device})`;
  if (lastSeen === undefined) {
    const command = `ip neighbour del ${address} dev ${device}`;
    return refuse('in-use', `${problem}, which has a static neighbour entry. Run: ${command}`);
  }
  if (!isForced) {
    const advice = 'Add `force` if you are sure that it no longer uses the address.';
    return refuse('in-use', `${problem}, last seen at ${lastSeen}. ${advice}`);
  }
  watchers.lan.forget(address);
  return ok({ address, pool, foreignMac: mac, holder: emptyHolder });
}

/** Stops keeping an address for its sticky name. Refusals: `address`, `not-kept`. */
function dropStickyName(
  { shell }: Pick<Parts, 'shell'>,
  pools: readonly Pool[],
  text: string,
): Result<DroppedName> {
  const parsed = parseAddress(text);
  if (!parsed.ok) return refuse('address', parsed.error.message);
  const address = formatAddress(parsed.value);
  const prefix = `${address}/${bitsOf(parsed.value.family)}`;
  const binding = pools.map(({ name }) => stickyBindingAt(shell.state, name, prefix)).find(Boolean);
  if (binding === undefined) {
    const why = 'Only a sticky pool of single-address blocks keeps addresses across hosts.';
    return refuse('not-kept', `${address} does not follow a name, so nothing was changed. ${why}`);
  }
  shell.dispatch({ type: 'dropName', pool: binding.pool, prefix });
  return ok({ address, pool: binding.pool, wasInUse: binding.releasedAtMs === undefined });
}

// Allocation for programs that embed the agent. It uses the same claims as the plugin, so both can share a node.

/** The network name that an attachment gets when the caller specifies the attachment as a plain string. */
const libraryNetwork = 'library';

type AllocateRequest = Parameters<Agent['allocate']>[0];
const optionSchemas: OptionSchemas<AllocateRequest> = {
  ...addressOptionSchemas,
  pool: required.string,
  attachment: required.stringOrObject,
};

/** `Agent.allocate` does not declare these options, but passes them on to the allocator. */
const containerOptionSchemas = {
  fallbackPools: optional.object,
  stickyName: optional.string,
  pod: optional.string,
  netns: optional.string,
} as const;

/** See `Agent.allocate`. `stopSignal`: aborted when the agent stops. */
async function allocate(
  parts: Pick<Parts, 'env'>,
  host: WatchedHost | undefined,
  options: AllocateRequest,
  stopSignal: AbortSignal,
): ReturnType<Agent['allocate']> {
  const checked = checkStrictOptions(options, { ...optionSchemas, ...containerOptionSchemas });
  if (!checked.ok) return checked;
  const { pool, signal = stopSignal, ...request } = options;
  if (parts.env.replica.pools.current.get(pool)?.durable)
    return refuse(
      'unknown-pool',
      `Pool ${pool} has durable=only, so it serves no containers. Use \`allocateDurable\`.`,
    );
  if (host === undefined)
    return refuse(
      'unknown-pool',
      `This agent has no run directory, so it serves only durable=only pools, and ${pool} is none of them.`,
    );
  const allocated = await allocateOn(allocatorContext(host, request.attachment), {
    ...request,
    pools: [pool],
    signal: AbortSignal.any([signal, stopSignal]),
  });
  if (!allocated.ok) return allocated;
  const [first] = allocated.value;
  return first === undefined
    ? refuse('no-space', `No address was allocated from pool ${pool}.`)
    : ok(first);
}

/** See `Agent.release`. */
function release(
  host: WatchedHost | undefined,
  request: Parameters<Agent['release']>[0],
): ReturnType<Agent['release']> {
  const checked = checkStrictOptions(request, { attachment: required.stringOrObject });
  if (!checked.ok) return checked;
  const { attachment } = request;
  if (host === undefined) return ok(undefined);
  const releaseResult = releaseOn(allocatorContext(host, attachment), { attachment });
  return releaseResult.ok ? ok(undefined) : releaseResult;
}

function allocatorContext({ options, bootId }: Host, attachment: AttachmentName): AllocatorContext {
  const network = typeof attachment === 'string' ? libraryNetwork : attachment.network;
  const host = { ...nodeHost, bootId: () => bootId };
  return { host, root: options.runDir ?? defaultRunDir, network };
}
