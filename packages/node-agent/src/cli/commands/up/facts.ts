/** Gathers the facts about the host from which `up` and `down` plan their steps. It changes nothing. */
import { ok, type Result, refuse } from '@hedgerow/core';
import { type DnsFacts, inspectDns } from '../../../dns/setup/steps.ts';
import { type MissingModule, missingModules } from '../../../network/doctor/kernelModules.ts';
import { gatherNetworks, type NetworkFacts } from '../../../runtimes/setup/networks.ts';
import { hasDriverNetwork, type Runtime } from '../../../runtimes/setup/runtime.ts';
import { recordedRuntimes } from '../../../runtimes/setup/runtimeRecord.ts';
import { type AttachedContainers, attachedContainers } from '../../../runtimes/setup/steps.ts';
import { upDoneFile } from '../../config/paths.ts';
import { type Host, hasService, type LocalMember } from '../../system/host.ts';
import { hasLostState } from '../../system/lostState.ts';
import { ownPaths } from '../../system/ownFiles.ts';
import { installAdvice } from '../../system/packages.ts';
import { hostRanges, type UsedRange } from '../../system/ranges.ts';
import { liveAddresses } from './abandon.ts';
import { gatherMembership, type MembershipFacts } from './membership.ts';
import { gatherSettings, type SettingsFacts } from './settings.ts';

/** Replaces the refusal of `join`, which advises that command. */
const revokedRefusal: Result<never> = refuse(
  'revoked',
  'An authority revoked this host. To admit it again, remove its containers, run "hedgerow down", and then "hedgerow up TOKEN" with a new token. Nothing was changed.',
);

/** The input of `planUp`. */
export interface UpFacts extends NetworkFacts, DnsFacts {
  readonly hasService: boolean;
  /** True if an earlier `up` has finished for this member, and has set up the same runtimes. */
  readonly isRepeated: boolean;
  readonly missingPrograms: readonly string[];
  /** How to install `missingPrograms` on this host. */
  readonly installAdvice: string;
  readonly missingModules: readonly MissingModule[];
  readonly settings: SettingsFacts;
  readonly membership: MembershipFacts;
  /**
   * The address ranges that the host already uses. It is empty once the member's agent has run, because the host's
   * routes and containers then include Hedgerow's own.
   */
  readonly hostRanges: readonly UsedRange[];
}

/** The facts from which `planDown` plans. Those about the node are documented at the methods of `LocalNode`. */
export interface DownFacts extends NetworkFacts {
  readonly member: LocalMember | undefined;
  readonly hasLostState: boolean;
  readonly containers: readonly string[];
  /** The containers, running or not, on each network that `down` would remove. */
  readonly attached: readonly AttachedContainers[];
  readonly durableCount: number;
  readonly keepsDurable: boolean;
  readonly peerCount: number | undefined;
  /** Success if this node could finish a leave, and otherwise the refusal. Undefined if the agent was not asked. */
  readonly canLeave: Result<unknown> | undefined;
  readonly ownPaths: readonly string[];
}

/** Inspects the host for `planUp`, without calling the runtimes whose ids are in `skip`. */
export async function gatherUpFacts(host: Host, skip: readonly string[]): Promise<Result<UpFacts>> {
  const networks = await gatherNetworks(host, skip);
  const missingPrograms = ['ip', 'nft', 'iptables'].filter((name) => !host.isInstalled(name));
  const settings = gatherSettings(host);
  if (!settings.ok) return settings;
  const membership = await gatherMembership(host, hasDriverNetwork(networks.runtimes));
  if (!membership.ok) return membership.error.code === 'revoked' ? revokedRefusal : membership;
  const needsRanges = !membership.value.hasAgentRun && missingPrograms.length === 0;
  const ranges = needsRanges ? await hostRanges(host) : ok([]);
  if (!ranges.ok) return ranges;
  return ok({
    ...networks,
    hasService: hasService(host),
    isRepeated: membership.value.state === 'member' && wasSetUp(host, networks.runtimes),
    missingPrograms,
    installAdvice: installAdvice(host, missingPrograms),
    ...(await inspectDns(host)),
    missingModules: await missingModules(host),
    settings: settings.value,
    membership: membership.value,
    hostRanges: ranges.value,
  });
}

/** True if `up` has finished on this host, and every usable runtime got its network then. */
function wasSetUp(host: Host, runtimes: readonly Runtime[]): boolean {
  const configured = recordedRuntimes(host, 'configured');
  const hasNewRuntime = runtimes.some(({ id, obstacle }) => !obstacle && !configured.includes(id));
  return host.exists(upDoneFile) && !hasNewRuntime;
}

/** Inspects the host for `planDown`, without calling the runtimes whose ids are in `skip`. */
export async function gatherDownFacts(
  host: Host,
  skip: readonly string[],
  force = false,
): Promise<Result<DownFacts>> {
  const networks = await gatherNetworks(host, skip);
  const member = await memberToRemove(host, force);
  if (!member.ok) return member;
  const containers = await host.node.containers();
  const attached = await attachedContainers(host, networks.runtimes);
  if (!attached.ok) return attached;
  const isIdle = containers.length === 0;
  const mustCheckLeave = isIdle && !force && !member.value?.end && (await host.node.isRunning());
  return ok({
    ...networks,
    member: member.value,
    hasLostState: member.value === undefined && hasLostState(host),
    containers: isIdle && force ? await liveAddresses(host) : containers,
    attached: attached.value,
    canLeave: mustCheckLeave ? await host.node.checkLeave() : undefined,
    durableCount: await host.node.durableCount(),
    keepsDurable: await host.node.keepsDurable(),
    peerCount: await host.node.peerCount(),
    ownPaths: ownPaths(host),
  });
}

/** Returns the member that `down` removes. A member with a damaged database cannot leave, so it needs `force`. */
async function memberToRemove(
  { node }: Host,
  force: boolean,
): Promise<Result<LocalMember | undefined>> {
  const member = await node.lastMember();
  if (member.ok) return member;
  const damaged = node.damagedMember();
  if (damaged === undefined) return member;
  if (force) return ok(damaged);
  const { code, message } = member.error;
  return refuse(code, `${message} To clean up this host alone, run "hedgerow down --force".`);
}
