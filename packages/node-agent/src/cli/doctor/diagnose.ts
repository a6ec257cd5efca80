/** Everything that is looked at, in one table. Pure: what is known of the host comes in as facts. */
import type { RecoveryStatus } from '../../contract/status.ts';
import {
  checkAgent,
  checkClocks,
  checkDirectories,
  checkOperators,
  checkPeers,
  checkPorts,
} from './agentChecks.ts';
import { checkNetworks, checkPlugin } from './cniChecks.ts';
import type { Facts } from './facts.ts';
import type { Diagnosed, Finding } from './findings.ts';
import {
  checkBridges,
  checkFirewall,
  checkForwarding,
  checkOverlaps,
  checkRoutes,
} from './hostChecks.ts';

/** A check gives one finding at least, unless there is nothing of its kind here. */
type Check = (facts: Facts) => readonly Finding[];

/** By name, in the order in which things must work. */
export const checks: Readonly<Record<string, Check>> = {
  agent: checkAgent,
  directories: checkDirectories,
  port: checkPorts,
  nodes: checkPeers,
  operators: checkOperators,
  clocks: checkClocks,
  pools: checkOverlaps,
  forwarding: checkForwarding,
  firewall: checkFirewall,
  routes: checkRoutes,
  bridges: checkBridges,
  plugin: checkPlugin,
  networks: checkNetworks,
};

/** What `hedgerow doctor` tells. */
export interface Diagnosis {
  readonly problems: number;
  readonly warnings: number;
  readonly findings: readonly Diagnosed[];
  /** The agent's recovery plan. Absent if there is none. */
  readonly recovery?: readonly RecoveryStatus[];
}

const order: readonly Finding['level'][] = ['problem', 'warning', 'skipped', 'ok'];

/** All findings, what is wrong first. */
export function diagnose(facts: Facts): Diagnosis {
  const found = Object.entries(checks).flatMap(([check, look]) =>
    look(facts).map((finding): Diagnosed => ({ check, ...finding })),
  );
  const count = (level: Finding['level']): number =>
    found.filter((finding) => finding.level === level).length;
  const recovery = facts.agent.status?.recovery;
  return {
    problems: count('problem'),
    warnings: count('warning'),
    findings: found.toSorted((a, b) => order.indexOf(a.level) - order.indexOf(b.level)),
    ...(recovery === undefined ? {} : { recovery }),
  };
}
