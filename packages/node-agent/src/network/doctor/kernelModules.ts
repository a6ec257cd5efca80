/** Finds missing kernel modules by using each in an empty network namespace. Lists of modules miss built-in and blocked ones. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { parseBoolean } from '../../cli/config/values.ts';
import type { Host } from '../../cli/system/host.ts';
import { installAdvice } from '../../cli/system/packages.ts';
import { routeModeOf } from '../index.ts';

/** The feature that needs a kernel module. */
type ModuleUse = 'containers' | 'tunnel' | 'forwarding';

/** A module that the kernel cannot load. */
export interface MissingModule {
  readonly module: string;
  readonly use: ModuleUse;
  readonly remedy: string;
}

type ModuleTrial = readonly [module: string, use: ModuleUse, command: string];

/** A trial loads its module, so this one runs only on a host that is to encrypt. */
export const wireguardTrial: ModuleTrial = [
  'wireguard',
  'tunnel',
  'ip link add trial type wireguard',
];

/** The trials that run on every host. */
export const defaultTrials: readonly ModuleTrial[] = [
  ['veth', 'containers', 'ip link add trial type veth'],
  ['vxlan', 'tunnel', 'ip link add trial type vxlan id 1 dstport 4789'],
  ['xt_comment', 'forwarding', 'iptables -w -A FORWARD -m comment --comment trial'],
  ['xt_conntrack', 'forwarding', 'iptables -w -A FORWARD -m conntrack --ctstate NEW'],
  ['xt_addrtype', 'forwarding', 'iptables -w -A FORWARD -m addrtype --dst-type UNICAST'],
  ['xt_MASQUERADE', 'forwarding', 'iptables -w -t nat -A POSTROUTING -j MASQUERADE'],
];

/** Matches the errors that mean a missing kernel module. Others, such as a lack of privileges, say nothing about it. */
const unsupportedPattern =
  /Unknown device type|not supported|Couldn't load|No chain\/target\/match/;

/**
 * Finds missing kernel modules by using each in an empty network namespace. Returns none if it cannot run these tests.
 */
export async function missingModules(
  host: Host,
  trials: readonly ModuleTrial[] = defaultTrials,
): Promise<readonly MissingModule[]> {
  const results = trials.map(async ([module, use, command]) => {
    const result = await host.exec('unshare', '--net', ...command.split(' '));
    if (result.ok || !unsupportedPattern.test(result.error.message)) return [];
    return { module, use, remedy: remedyFor(host, module) };
  });
  return (await Promise.all(results)).flat();
}

function remedyFor(host: Host, module: string): string {
  const installedKernels = host.list('/lib/modules');
  const runningKernel = host.read('/proc/sys/kernel/osrelease').trim();
  if (installedKernels.length > 0 && !installedKernels.includes(runningKernel))
    return `reboot, because the modules of the running kernel ${runningKernel} are no longer installed`;
  return `run "modprobe ${module}". If the module is not found, ${installAdvice(host, ['kernel-modules'])}`;
}

/** Selects the missing kernel modules that an agent with these options needs. */
export function neededModules(
  modules: readonly MissingModule[],
  { routes, forwarding }: Readonly<Record<string, unknown>>,
): readonly MissingModule[] {
  const isUsed = {
    containers: true,
    tunnel: routeModeOf({ routes: String(routes) }).hasTunnel,
    forwarding: parseBoolean(String(forwarding)),
  };
  return modules.filter(({ use }) => isUsed[use]);
}

/** Refuses if an agent with these options needs one of the missing kernel modules in `modules`. Code: `install`. */
export function checkModules(
  modules: readonly MissingModule[],
  options: Readonly<Record<string, unknown>>,
): Result<void> {
  const [first] = neededModules(modules, options);
  if (first === undefined) return ok(undefined);
  return refuse('install', `${moduleText(first)} Nothing was changed.`);
}

/** Describes a missing module and its remedy in one sentence. */
export function moduleText({ module, remedy }: MissingModule): string {
  return `The kernel cannot load the module ${module}: ${remedy}.`;
}
