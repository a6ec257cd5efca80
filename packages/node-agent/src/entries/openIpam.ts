/** Opens a replica of an allocator whose names belong to the cluster. */
import { ok, type Result } from '@hedgerow/core';
import type { Ipam, IpamOptions, IpamResult } from '../contract/ipam.ts';
import { withoutFallbackMark } from '../ipam/files/formats/poolDefinitions.ts';
import { ipamHandle } from '../ipam/handle.ts';
import { durablePoolKind, parseFoundingPools } from '../ipam/poolKind.ts';
import { applyEditedPools } from '../library/edits/editedPools.ts';
import { withPublicCode } from '../library/errors.ts';
import { openMember } from '../library/openMember.ts';
import type { ListSteps } from '../library/openSteps.ts';
import { parseSettings } from '../library/options.ts';
import type { LibraryRole } from '../library/role.ts';
import type { RunningMember } from '../library/runningMember.ts';
import { checkSetPool, setPool } from '../library/setPool.ts';
import { withServers } from './servers.ts';

const replica: LibraryRole = {
  kind: 'replica',
  async features() {
    const { ipam } = await import('../ipam/feature.ts');
    const { containers } = await import('../containers/feature.ts');
    const { migration } = await import('../migration/feature.ts');
    const { runDirMarker } = await import('../containers/runDirMarker.ts');
    return [
      ipam({ hasFallbackPools: true }),
      containers({ isBesideAgent: true }),
      migration(),
      runDirMarker(),
    ];
  },
  serve: withServers,
};

async function listSteps(): Promise<ListSteps> {
  const { archiveNames } = await import('../ipam/names/archivedNames.ts');
  const { startReconciling } = await import('../ipam/reconcileList.ts');
  return { beforeRejoin: ({ stateDir }) => archiveNames(stateDir), follow: startReconciling };
}

/**
 * Starts a replica of an allocator inside this program. It reopens the replica in `stateDir`, and waits for the others only if `pools` was edited. If that
 * directory is empty, it joins or founds a cluster as `replicas`, `join` or `create` says, and waits until the replica is part of the quorum.
 * A refusal leaves nothing running, and the call is safe to repeat.
 *
 * `Value` is the type of the names' values. Only the compiler checks it.
 */
export async function openIpam<Value = unknown>(
  options: IpamOptions,
): Promise<IpamResult<Ipam<Value>>> {
  const settings = parseSettings(options, parseFoundingPools);
  if (!settings.ok) return withPublicCode(settings, 'cannot-start');
  const running = await openMember({ ...settings.value, role: replica }, options, { listSteps });
  if (!running.ok) return withPublicCode(running, 'cannot-start');
  const edited = await applyPools(running.value, settings.value.specs, options.signal);
  if (edited.ok) return ok(ipamHandle(running.value) as Ipam<Value>);
  await running.value.agent.stop();
  return withPublicCode(edited, 'cannot-start');
}

function applyPools(
  running: RunningMember,
  pools: readonly string[],
  signal: AbortSignal = new AbortController().signal,
): Promise<Result<void>> {
  const { agent } = running;
  return applyEditedPools(running, pools.map(withoutFallbackMark), {
    kind: durablePoolKind,
    check: async (spec, earlier) =>
      withPublicCode(
        await checkSetPool(running, durablePoolKind, spec, earlier, signal),
        'cannot-start',
      ),
    setPool: async (spec) =>
      withPublicCode(await setPool(running, durablePoolKind, spec, signal), 'cannot-start'),
    catchUp: () => agent.findDurable({ name: agent.member, allowStale: true, signal }),
  });
}
