/**
 * Docker's calls by their paths: https://github.com/moby/libnetwork/blob/master/docs/ipam.md. A refusal is an answer too, whose
 * text Docker shows to whoever typed the command.
 */
import { ok, type Result } from '@hedgerow/core';
import { type DriverState, networkName, releaseAddress, requestAddress } from './addresses.ts';
import { releasePool, requestPool } from './pools.ts';
import type { Said } from './said.ts';

type Call = (state: DriverState, said: Said) => Result<object> | Promise<Result<object>>;

const calls: ReadonlyMap<string, Call> = new Map<string, Call>([
  ['/Plugin.Activate', () => ok({ Implements: ['IpamDriver'] })],
  // With replay, Docker would ask again for all that it has, each time that it starts.
  [
    '/IpamDriver.GetCapabilities',
    () => ok({ RequiresMACAddress: true, RequiresRequestReplay: false }),
  ],
  [
    '/IpamDriver.GetDefaultAddressSpaces',
    () => ok({ LocalDefaultAddressSpace: networkName, GlobalDefaultAddressSpace: networkName }),
  ],
  ['/IpamDriver.RequestPool', requestPool],
  ['/IpamDriver.ReleasePool', releasePool],
  ['/IpamDriver.RequestAddress', requestAddress],
  ['/IpamDriver.ReleaseAddress', releaseAddress],
]);

/** Undefined where there is no such call. */
export async function answerCall(
  state: DriverState,
  path: string,
  said: Said,
): Promise<object | undefined> {
  const call = calls.get(path);
  if (call === undefined) return undefined;
  const result = await call(state, said);
  return result.ok ? result.value : { Error: result.error.message };
}
