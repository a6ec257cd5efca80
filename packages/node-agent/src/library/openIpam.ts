/** Opens a replica of an allocator whose names belong to the cluster. */
import { ok } from '@hedgerow/core';
import type { Ipam, IpamOptions, IpamResult } from '../contract/ipam.ts';
import { withPublicCode } from './errors.ts';
import { ipamHandle } from './handle.ts';
import { openMember } from './openMember.ts';
import { parseSettings } from './options.ts';
import { durablePoolKind, parseDurablePools, warnOfIgnoredPools } from './poolSpecs.ts';

/**
 * Starts a replica of an allocator inside this program. It reopens the replica in `stateDir`, without waiting for the others. If that
 * directory is empty, it joins or founds a cluster as `replicas`, `join` or `create` says, and waits until the replica is part of the quorum.
 * A refusal leaves nothing running, and the call is safe to repeat.
 *
 * `Value` is the type of the names' values. Only the compiler checks it.
 */
export async function openIpam<Value = unknown>(
  options: IpamOptions,
): Promise<IpamResult<Ipam<Value>>> {
  const settings = parseSettings(options, parseDurablePools);
  if (!settings.ok) return withPublicCode(settings, 'cannot-start');
  const running = await openMember({ ...settings.value, role: { kind: 'replica' } }, options);
  if (!running.ok) return withPublicCode(running, 'cannot-start');
  const { agent, membership } = running.value;
  warnOfIgnoredPools(running.value, durablePoolKind, options.pools ?? []);
  return ok(ipamHandle(agent, membership) as Ipam<Value>);
}
