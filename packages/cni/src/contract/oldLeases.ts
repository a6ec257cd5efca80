/** Refuses a network whose `ipam.type` was changed while host-local still had containers in it. */
import { ok } from '@hedgerow/core';
import { contains, parseAddress } from '@hedgerow/core/address';
import type { Files } from '@hedgerow/core/internal/claims';
import { type CniResult, cniError } from './errors.ts';
import { isObject, type JsonObject } from './fields.ts';
import type { RangeSets } from './ranges.ts';

/** Refuses if host-local has a lease in these ranges. It keeps a file for each, named by the address. */
export function checkOldLeases(
  files: Files,
  { name, ipam }: JsonObject,
  sets: RangeSets,
): CniResult<undefined> {
  const folder = `${(isObject(ipam) && ipam.dataDir) || '/var/lib/cni/networks'}/${name}`;
  const names = files.readdir(folder);
  if (typeof names === 'string') return ok(undefined);
  const leasedAddress = names.find((text) => {
    const address = parseAddress(text);
    return address.ok && sets.flat().some(({ subnet }) => contains(subnet, address.value));
  });
  if (leasedAddress === undefined) return ok(undefined);
  return cniError(
    'config',
    `host-local still has a lease of ${leasedAddress}, which could be allocated twice`,
    `set ipam.type back, and run \`hedgerow import host-local --conf FILE\`. If its containers are gone, remove ${folder}`,
  );
}
