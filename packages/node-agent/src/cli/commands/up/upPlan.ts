/** The plan of `hedgerow up`: a pure function of the request and the facts. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { bridgeName } from '../../../containers/networks/bridges.ts';
import { planDns } from '../../../dns/setup/steps.ts';
import {
  clearTextSteps,
  encryptionNotices,
  withEncryptionIfRequired,
} from '../../../network/setup/encryption.ts';
import { forwardingStep } from '../../../network/setup/forwarding.ts';
import { checkModules } from '../../../network/setup/kernelModules.ts';
import { checkExistingNetworks } from '../../../runtimes/setup/existingNetworks.ts';
import { networkPools } from '../../../runtimes/setup/networkPools.ts';
import { networkName, type Runtime } from '../../../runtimes/setup/runtime.ts';
import { checkNoOverlap, type UsedRange } from '../../system/ranges.ts';
import { startAgentStep } from './agentStep.ts';
import type { UpFacts } from './facts.ts';
import { planMembership, stillMemberText } from './membership.ts';
import type { UpRequest } from './request.ts';
import type { Plan, Step } from './runner.ts';
import { mergeSettings, settingsSteps } from './settings.ts';

/** Plans the steps of `hedgerow up`. It changes nothing, so a refusal leaves the host as it was. */
export function planUp(request: UpRequest, facts: UpFacts): Result<Plan> {
  const { runtimes, cni, missingPrograms: missing } = facts;
  if (missing.length > 0)
    return refuse(
      'install',
      `This host lacks ${missing.join(' and ')}: ${facts.installAdvice}. Nothing was changed.`,
    );
  const settings = mergeSettings(request, facts.settings);
  if (!settings.ok) return settings;
  const moduleCheck = checkModules(facts.missingModules, {
    ...settings.value,
    ...facts.settings.userOptions,
  });
  if (!moduleCheck.ok) return moduleCheck;
  const forwardingOption = facts.settings.userOptions['forwarding'] ?? settings.value['forwarding'];
  const usedRanges = [...cni.networks, ...runtimes].flatMap(({ ranges }) => ranges);
  const membership = planMembership(request, facts.membership, [
    ...usedRanges,
    ...foreignRanges(request, facts),
  ]);
  if (!membership.ok) return membership;
  const usableRuntimes = runtimes.filter(({ obstacle }) => obstacle === undefined);
  const dns = planDns(settings.value, facts);
  const startStep = startAgentStep(facts.hasService, usableRuntimes, dns.isOn);
  return ok({
    notices: [
      ...membership.value.notices,
      ...setupWarnings(facts),
      ...dns.notices,
      ...encryptionNotices(request),
    ],
    steps: [
      ...membership.value.steps,
      ...settingsSteps(dns.settings, facts.settings),
      ...clearTextSteps(dns.settings, request, facts),
      withEncryptionIfRequired(startStep, dns.settings, request, facts),
      ...dns.steps,
      ...networkSteps(usableRuntimes, usedRanges, dns.isOn),
      forwardingStep(forwardingOption, facts.settings),
    ],
  });
}

/** The ranges of the host that a pool must avoid. Only a new cluster avoids the bridges of Hedgerow's own networks. */
function foreignRanges(
  { token }: UpRequest,
  { hostRanges, runtimes, membership }: UpFacts,
): readonly UsedRange[] {
  if (token === undefined && membership.cluster === undefined) return hostRanges;
  const bridges = runtimes
    .flatMap(({ networks = [] }) => networks)
    .flatMap(({ link }) => (link?.type === 'bridge' ? link.bridge : []));
  const ownBridges = new Set([bridgeName, ...bridges]);
  return hostRanges.filter(({ device }) => device === undefined || !ownBridges.has(device));
}

function setupWarnings({ cni, runtimes }: UpFacts): readonly string[] {
  return [
    ...cni.unreadable.map(
      ({ path, why }) =>
        `warning: cannot check ${path} for ranges that overlap the pools: ${why}. Fix or remove it, and repeat "hedgerow up"`,
    ),
    ...runtimes.flatMap(({ name, obstacle }) =>
      obstacle ? `warning: ${name} gets no network: ${obstacle}, and repeat "hedgerow up"` : [],
    ),
  ];
}

/**
 * Returns the steps that create each runtime's network. They choose and check the pools when they run, because only a
 * running agent knows the pools.
 */
function networkSteps(
  runtimes: readonly Runtime[],
  usedRanges: readonly UsedRange[],
  hasDns: boolean,
): readonly Step[] {
  return runtimes.map((runtime, at) => ({
    title: `Create the ${runtime.name} network ${networkName}, unless it exists`,
    async run(host) {
      const all = await host.node.pools();
      if (!all.ok) return all;
      const pools = networkPools(all.value);
      if (!pools.ok) return pools;
      if (at === 0) {
        // Check the existing networks of all runtimes in the first step, so that one refusal names them all.
        const networkCheck = checkExistingNetworks(host, runtimes, all.value);
        if (!networkCheck.ok) return networkCheck;
      }
      const overlapCheck = checkNoOverlap(pools.value, usedRanges, stillMemberText);
      if (!overlapCheck.ok) return overlapCheck;
      if (at === 0 && host.isInstalled('firewall-cmd')) {
        // Let the agent finish with firewalld, which the runtimes also change when they create a network.
        const written = await host.node.waitForForwarding();
        if (!written.ok) return written;
      }
      const mtu = await host.node.networkMtu();
      if (!mtu.ok) return mtu;
      return runtime.create(host, { pools: pools.value, hasDns, mtu: mtu.value });
    },
  }));
}
