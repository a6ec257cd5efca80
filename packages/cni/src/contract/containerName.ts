/** What people call a container, and whether it comes back under that name. */
import { ok } from '@hedgerow/core';
import type { AttachContext } from '@hedgerow/core/claims';
import { isLauncher, lastingName } from '@hedgerow/core/internal/podNames';
import type { Port } from '../port.ts';
import { podIn } from './cniArgs.ts';
import { type CniResult, cniError } from './errors.ts';
import { type JsonObject, readObject, readText } from './fields.ts';

/** `stickyName`: gets its address again where the pool keeps addresses for names. */
type Names = Pick<AttachContext, 'pod' | 'stickyName' | 'isVm'>;

/** `ipam.stickyName` goes before what the runtime tells: whoever writes it knows that the container comes back. */
export function readNames(port: Port, config: JsonObject): CniResult<Names> {
  const ipam = readObject(config.ipam, 'ipam');
  const said = ipam.ok ? readText(ipam.value.stickyName, 'ipam.stickyName') : ipam;
  if (!said.ok) return said;
  const pod = podIn(port.env('CNI_ARGS') ?? '');
  // A container may have several interfaces on one network.
  const name = said.value ?? (pod && lastingName(pod));
  const stickyName = `${name}:${port.env('CNI_IFNAME')}`;
  const vm = pod !== undefined && isLauncher(pod) ? { isVm: true } : {};
  if (said.value === undefined) {
    if (pod === undefined) return ok({});
    return ok(name === undefined ? { pod } : { pod, stickyName, ...vm });
  }
  if (/^[\w.:/-]{1,253}$/.test(said.value)) {
    return ok({ pod: pod ?? said.value, stickyName, ...vm });
  }
  const details = 'write up to 253 letters, digits, "_", ".", ":", "/" and "-"';
  return cniError('config', 'ipam.stickyName is not valid', details);
}
