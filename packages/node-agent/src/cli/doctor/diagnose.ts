/** The table of all checks. They are pure functions of the facts about a host. */

import {
  checkForgottenHosts,
  checkOfflineBlocks,
  checkOverlaps,
  checkSmallPools,
} from '../../containers/doctor/poolChecks.ts';
import type { RecoveryStatus } from '../../contract/status.ts';
import { checkNames } from '../../dns/doctor/checks.ts';
import { isRemoved, servesContainers } from '../../member/wording/conditions.ts';
import { checkSavedRulesets } from '../../network/doctor/firewall/savedRuleset.ts';
import { checkTransit } from '../../network/doctor/firewall/transit.ts';
import {
  checkBridges,
  checkFirewall,
  checkForwarding,
  checkRoutes,
} from '../../network/doctor/hostChecks.ts';
import { checkIsolation } from '../../network/doctor/isolation.ts';
import { checkKernel } from '../../network/doctor/kernel.ts';
import { checkPackets } from '../../network/doctor/packets/check.ts';
import { checkTunnel } from '../../network/doctor/tunnel.ts';
import { checkNetworks, checkPlugin } from '../../runtimes/doctor/cniChecks.ts';
import { checkDriverlessNetworks } from '../../runtimes/doctor/driverlessNetworks.ts';
import { checkNetworkMtus } from '../../runtimes/doctor/mtu.ts';
import { checkKernelModules, checkRuntimes } from '../../runtimes/doctor/runtimes.ts';
import { checkServices } from '../../runtimes/doctor/services.ts';
import { withFlagNames } from '../flagNames.ts';
import {
  checkAgent,
  checkClocks,
  checkDirectories,
  checkOperators,
  checkPeers,
  checkPorts,
} from './agentChecks.ts';
import { checkDuplicates } from './duplicates.ts';
import type { AgentFacts, Facts } from './facts.ts';
import { type Finding, type FindingWithCheckName, skippedFinding } from './findings.ts';

/** Returns at least one finding, unless the check does not apply to this host. */
type Check = (facts: Facts) => readonly Finding[];

/** The checks that also apply to an agent that serves no containers. */
const agentChecks: Readonly<Record<string, Check>> = {
  agent: (facts) => [...checkAgent(facts), ...checkOfflineBlocks(facts), ...checkSmallPools(facts)],
  directories: checkDirectories,
  port: checkPorts,
  nodes: (facts) => [...checkPeers(facts), ...checkForgottenHosts(facts)],
  operators: checkOperators,
  clocks: checkClocks,
};

/** The checks by name, ordered so that the prerequisites of a feature are checked before the feature. */
export const allChecks: Readonly<Record<string, Check>> = {
  ...agentChecks,
  services: checkServices,
  pools: (facts) => [...checkDriverlessNetworks(facts), ...checkOverlaps(facts)],
  addresses: checkDuplicates,
  modules: checkKernelModules,
  forwarding: (facts) => [...checkForwarding(facts), ...checkTransit(facts.transitDrops)],
  firewall: (facts) => [...checkFirewall(facts), ...checkSavedRulesets(facts)],
  tunnel: checkTunnel,
  routes: checkRoutes,
  kernel: checkKernel,
  isolation: checkIsolation,
  bridges: checkBridges,
  plugin: checkPlugin,
  networks: (facts) => [...checkNetworks(facts), ...checkNetworkMtus(facts)],
  runtimes: checkRuntimes,
  packets: checkPackets,
  names: checkNames,
};

/** The checks of a forgotten or revoked host. The others would blame its network for what the cluster refuses. */
const removedHostChecks: Readonly<Record<string, Check>> = {
  agent: checkAgent,
  directories: checkDirectories,
  port: checkPorts,
  nodes: () => [skippedFinding('the other checks run once this host is a member again')],
  addresses: checkDuplicates,
  firewall: checkSavedRulesets,
};

/** The checks of a library member that does not answer. The others would advise setting up a host. */
const stoppedLibraryChecks: Readonly<Record<string, Check>> = {
  agent: checkAgent,
  nodes: () => [skippedFinding('the other checks run once that program answers')],
};

function checksFor({ status, isLibrary, removal }: AgentFacts): Readonly<Record<string, Check>> {
  if (removal !== undefined) return removedHostChecks;
  if (status === undefined) return isLibrary ? stoppedLibraryChecks : allChecks;
  if (isRemoved(status)) return removedHostChecks;
  return servesContainers(status) ? allChecks : agentChecks;
}

/** The result of `hedgerow doctor`. */
export interface Diagnosis {
  readonly problems: number;
  readonly warnings: number;
  readonly findings: readonly FindingWithCheckName[];
  /** The agent's recovery plan. Absent if there is none. */
  readonly recovery?: readonly RecoveryStatus[];
}

const levelOrder: readonly Finding['level'][] = ['problem', 'warning', 'skipped', 'ok'];

/** Runs all checks, and sorts the most severe findings first. */
export function diagnose(facts: Facts): Diagnosis {
  const { status } = facts.agent;
  const found = Object.entries(checksFor(facts.agent)).flatMap(([check, runCheck]) =>
    runCheck(facts).map(
      (finding): FindingWithCheckName => ({
        check,
        ...finding,
        message: withFlagNames(finding.message),
      }),
    ),
  );
  const count = (level: Finding['level']): number =>
    found.filter((finding) => finding.level === level).length;
  const recovery = status?.recovery;
  return {
    problems: count('problem'),
    warnings: count('warning'),
    findings: found.toSorted((a, b) => levelOrder.indexOf(a.level) - levelOrder.indexOf(b.level)),
    ...(recovery === undefined ? {} : { recovery }),
  };
}
