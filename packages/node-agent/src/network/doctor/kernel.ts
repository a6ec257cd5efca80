/** Compares the kernel with the desired state that the agent has written to the run directory. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Facts } from '../../cli/doctor/facts.ts';
import { type Finding, okFinding } from '../../cli/doctor/findings.ts';
import type { Host } from '../../cli/system/host.ts';
import {
  type KernelDifference,
  type KernelPartName,
  kernelDifferences,
  publishedState,
} from '../index.ts';
import {
  defaultTrials,
  type MissingModule,
  missingModules,
  wireguardTrial,
} from './kernelModules.ts';
import { networkFault } from './messages.ts';

/** How long `doctor` waits for a running agent to repair a difference. A busy host needs several seconds. */
const repairTimeoutMs = 8_000;
const pollIntervalMs = 1_000;

/** The parts of the kernel state that only add protection. Container traffic still flows without them. */
const protectiveParts: readonly KernelPartName[] = [
  'packet filter',
  'blackholes',
  'nftables rules',
];

/**
 * Lists how the kernel differs from the agent's desired state, except for what a running agent is about to repair.
 * Undefined if the agent manages nothing in the kernel.
 */
export async function gatherKernelDifferences(
  runDir: string,
  isRunning: boolean,
): Promise<readonly KernelDifference[] | undefined> {
  for (let waitedMs = 0; ; waitedMs += pollIntervalMs) {
    const found = await kernelDifferences(runDir);
    const isRepairing = isRunning && found?.some(({ failure }) => failure === undefined);
    if (!isRepairing || waitedMs >= repairTimeoutMs) return found;
    await sleep(pollIntervalMs);
  }
}

/** Finds missing kernel modules. It tries WireGuard's only if that device failed, because a trial loads the module. */
export async function gatherMissingModules(
  runDir: string,
  host: Host,
): Promise<readonly MissingModule[]> {
  const published = publishedState(runDir);
  if (published === undefined) return [];
  const hasFailed = published.failures['WireGuard device'] !== undefined;
  return missingModules(host, hasFailed ? [...defaultTrials, wireguardTrial] : defaultTrials);
}

/** Reports each part of the kernel state that is not as desired, unless `checkRoutes` explains the difference. */
export function checkKernel({ kernel, pools, agent: { status } }: Facts): readonly Finding[] {
  if (kernel === undefined || status?.waiting.some(({ cause }) => cause === 'no-filter')) return [];
  if (kernel.length === 0) return [okFinding("the kernel has all of the agent's routes and rules")];
  return kernel.flatMap(({ part, changes, failure }): Finding[] => {
    if (part === 'routes' && status?.waiting.some(({ code }) => code.startsWith('route')))
      return [];
    if (changes.length === 0)
      return [
        {
          ...networkFault('kernel-state', 'unreadable', { part, detail: failure ?? '' }),
          level: 'warning',
        },
      ];
    const found = networkFault('kernel-state', 'differs', { part, changes, detail: failure });
    const separatesPools = part === 'packet filter' && pools.some(({ isolated }) => isolated);
    return [
      protectiveParts.includes(part) && !separatesPools ? { ...found, level: 'warning' } : found,
    ];
  });
}
