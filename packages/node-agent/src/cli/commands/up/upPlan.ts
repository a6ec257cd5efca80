/** The plan of `hedgerow up`: a pure function of the request and the facts. */

import { ok, type Result, refuse } from '@hedgerow/core';
import { bridgeName } from '../../../containers/networks/bridges.ts';
import { planDns } from '../../../dns/setup/steps.ts';
import { checkModules } from '../../../network/doctor/kernelModules.ts';
import {
  clearTextSteps,
  encryptionNotices,
  withEncryptionIfRequired,
} from '../../../network/setup/encryption.ts';
import { forwardingStep } from '../../../network/setup/forwarding.ts';
import { defaultSocket } from '../../../runtimes/docker/defaults.ts';
import { networkSteps, setupWarnings } from '../../../runtimes/setup/steps.ts';
import type { UsedRange } from '../../system/ranges.ts';
import { startAgentStep } from './agentStep.ts';
import { declaredPoolSteps } from './declaredPools.ts';
import type { UpFacts } from './facts.ts';
import { planMembership } from './membership.ts';
import type { UpRequest } from './request.ts';
import type { Plan } from './runner.ts';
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
  const isFounding = facts.membership.cluster === undefined && request.token === undefined;
  const poolSteps = declaredPoolSteps(isFounding ? [] : request.pools);
  if (!poolSteps.ok) return poolSteps;
  const usableRuntimes = runtimes.filter(({ obstacle }) => obstacle === undefined);
  const dns = planDns(settings.value, facts);
  const driverSocket = usableRuntimes.some(({ id }) => id === 'docker') ? defaultSocket : undefined;
  const startStep = startAgentStep(facts.hasService, driverSocket, dns.isOn);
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
      ...poolSteps.value,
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
