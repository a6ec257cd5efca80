/** The plan of `hedgerow down`: a pure function of the request and the facts. It stops no container and deletes no key. */
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/internal/claims';
import { stopDns } from '../../../dns/setup/steps.ts';
import { removeFirewalldLeftovers } from '../../../network/setup/firewalldLeftovers.ts';
import { removeScriptRules } from '../../../network/setup/forwarding.ts';
import { warnOfSavedRules } from '../../../network/setup/savedRules.ts';
import { isPluginNeeded } from '../../../runtimes/setup/cni.ts';
import { networkName } from '../../../runtimes/setup/runtime.ts';
import { formatList, plural } from '../../../support/text.ts';
import { defaultStateDir } from '../../config/paths.ts';
import { type Host, hasService, type LocalMember, systemctl } from '../../system/host.ts';
import { removeOwnFiles } from '../../system/ownFiles.ts';
import { recordAbandonedPools } from './abandon.ts';
import type { DownFacts } from './facts.ts';
import type { DownRequest } from './request.ts';
import type { Plan, Step } from './runner.ts';

/**
 * Returns the path of a file which records that this is the cluster's last member. Only a running agent knows that. A
 * second run of `down` needs the file on a host without systemd, where the user stops the agent between the two runs.
 */
function lastMemberMarkerPath({ member }: LocalMember): string {
  // The marker lies outside the run directory, which is removed before the state is archived.
  return `${defaultRunDir}-last-node-${member.slice(-8)}`;
}

/** Returns the directory to which `down` moves the member's state and keys. */
export function archivePath({ member }: LocalMember): string {
  return join(defaultStateDir, `down-${member.slice(-8)}`);
}

/**
 * Plans the steps of `hedgerow down`: none for a host that is already down. Codes: `in-use`, `durable`, `cannot-leave`.
 */
export function planDown(request: DownRequest, facts: DownFacts): Result<Plan> {
  const { member, runtimes, ownPaths, cni } = facts;
  const containerCheck = checkNoContainers(facts.containers);
  if (!containerCheck.ok) return containerCheck;
  const stoppedCheck = checkNoStoppedContainers(facts);
  if (!stoppedCheck.ok) return stoppedCheck;
  const durableCheck = checkDurableRelease(request, facts);
  if (!durableCheck.ok) return durableCheck;
  if (facts.canLeave?.ok === false) return facts.canLeave;
  const notices = runtimes.flatMap(({ name, obstacle, isUnreachable }) =>
    isUnreachable
      ? `warning: a ${name} network may remain: ${obstacle}, and repeat "hedgerow down"`
      : [],
  );
  // Reverse the order to remove Podman's network first. Podman refuses that while a stopped container uses the network,
  // and `down` should then fail before it removes the others.
  const steps: Step[] = runtimes
    .toReversed()
    .flatMap(({ name, remove }) =>
      remove ? { title: `Remove the ${name} network ${networkName}`, run: remove } : [],
    );
  if (member && !member.end) {
    if (!request.force && facts.canLeave === undefined)
      steps.unshift(leaveCheckStep(request, member));
    steps.push(request.force ? abandonClusterStep : leaveStep(request, member, facts));
  }
  if (member) steps.push(stopAndArchiveStep(member));
  if (facts.hasLostState) steps.push(cleanupStep);
  if (ownPaths.length > 0) {
    steps.push(removeFilesStep(ownPaths.filter((path) => !isPluginNeeded(cni, path))));
    for (const { path, why } of cni.unreadable)
      notices.push(
        `warning: the CNI plugins stay, because ${path} may need them and cannot be checked: ${why}`,
      );
  }
  return ok({ notices, steps });
}

function checkNoContainers(names: readonly string[]): Result<void> {
  if (names.length === 0) return ok(undefined);
  return refuse(
    'in-use',
    `Containers on this host still have addresses: ${formatList(names)}. Remove them, and repeat "hedgerow down". "hedgerow addr ls" lists them.`,
  );
}

/** Refuses while a network has stopped containers, which could not start again without it. */
function checkNoStoppedContainers({ attached }: DownFacts): Result<void> {
  if (attached.length === 0) return ok(undefined);
  const lines = attached.map(
    ({ program, names }) =>
      `  ${formatList(names)}: run "${program} rm NAME", or keep one with "${program} network disconnect ${networkName} NAME"`,
  );
  const reason = `Stopped containers still use the network ${networkName}, and could not start without it:`;
  return refuse(
    'in-use',
    [reason, ...lines, 'Then repeat "hedgerow down". Nothing was changed.'].join('\n'),
  );
}

/**
 * Refuses `down`, before any network is removed, if it would release durable allocations without confirmation.
 * If the agent does not answer now, `leaveCheckStep` makes this check later.
 */
function checkDurableRelease(
  { releaseDurable, force }: DownRequest,
  {
    member,
    durableCount: count,
    keepsDurable,
  }: Pick<DownFacts, 'member' | 'durableCount' | 'keepsDurable'>,
): Result<void> {
  if (member?.end) return ok(undefined);
  if (keepsDurable && !force && !releaseDurable) return ok(undefined);
  if (count === 0 || releaseDurable === count) return ok(undefined);
  return refuse(
    'durable',
    `This host has ${plural(count, 'durable address')}. Nothing was changed. Once their holders no longer use them, run "hedgerow down ${force ? '--force ' : ''}--release-durable ${count}".`,
  );
}

function leaveStep(
  request: DownRequest,
  member: LocalMember,
  { peerCount, keepsDurable, durableCount }: DownFacts,
): Step {
  const { releaseDurable: count = 0 } = request;
  const handoverText = keepsDurable
    ? `, and pass ${plural(durableCount, 'durable address')} to another host`
    : '';
  const releaseText =
    count > 0 ? `, and release ${plural(count, 'durable address')}` : handoverText;
  const run: Step['run'] = (host) => leave(host, member, request);
  if (peerCount !== undefined && peerCount < 1)
    return {
      title: 'End the cluster',
      detail: `, because this is its last host${releaseText}`,
      run,
    };
  const outcomeText =
    peerCount === undefined
      ? 'If the stopped agent knows no other host, the cluster ends'
      : `The cluster continues with ${plural(peerCount, 'host')}`;
  return {
    title: 'Leave the cluster permanently',
    detail: `${releaseText}, after the address cooldown (30 s by default). ${outcomeText}`,
    run,
  };
}

/**
 * True if an earlier `down` found this member to be the last, and its agent has stopped since. That happens only
 * without systemd, where the user stops the agent.
 */
async function hasClusterEnded(host: Host, member: LocalMember): Promise<boolean> {
  return host.exists(lastMemberMarkerPath(member)) && !(await host.node.isRunning());
}

/** Makes the checks that the plan could not make, because the agent was stopped. */
function leaveCheckStep(request: DownRequest, member: LocalMember): Step {
  return {
    title: 'Check that this host can leave',
    explanation: ', which needs its agent to run',
    async run(host) {
      if (await hasClusterEnded(host, member)) return ok(undefined);
      const started = await systemctl(host, 'start', 'hedgerow');
      if (started.ok && hasService(host)) await host.node.waitUntilRunning();
      if (!(await host.node.isRunning()))
        return refuse(
          'agent-down',
          'This host cannot leave, because its agent does not run. Nothing was changed. Start the agent, or clean up this host alone with "hedgerow down --force".',
        );
      const leaveCheck = await host.node.checkLeave();
      if (!leaveCheck.ok) return leaveCheck;
      return checkDurableRelease(request, {
        member,
        durableCount: await host.node.durableCount(),
        keepsDurable: await host.node.keepsDurable(),
      });
    },
  };
}

const abandonClusterStep: Step = {
  title: 'Abandon the cluster without telling the other hosts',
  detail: ". They cannot use this host's address space until they forget it",
  run: recordAbandonedPools,
};

async function leave(
  host: Host,
  member: LocalMember,
  { releaseDurable }: DownRequest,
): Promise<Result<unknown>> {
  const { node } = host;
  if (await hasClusterEnded(host, member)) return ok(undefined);
  // Read the membership again, because an agent that started after the plan may have learned that its node was removed.
  const current = await node.lastMember();
  if (current.ok && current.value?.end) return ok(undefined);
  const request = releaseDurable === undefined ? {} : { releaseDurable };
  const firstAttempt = await node.leave(request);
  if (!isLastMemberRefusal(firstAttempt)) return firstAttempt;
  // Wait and try again before concluding that this node is the last: a new member knows no others until it is ready.
  const ready = await node.waitUntilReady();
  if (!ready.ok) return ready;
  const secondAttempt = await node.leave(request);
  if (!isLastMemberRefusal(secondAttempt)) return secondAttempt;
  return hasService(host) ? ok(undefined) : host.write(lastMemberMarkerPath(member), '');
}

function isLastMemberRefusal(left: Result<unknown>): boolean {
  return !left.ok && left.error.code === 'alone';
}

const unknownClusterWarning =
  'warning: the cluster id was lost with the database, so a tunnel and its rules may stay until the next boot. If firewalld has a policy or a zone whose name begins with "hedgerow", delete it.';

function stopAndArchiveStep(member: LocalMember): Step {
  const archive = archivePath(member);
  return {
    title: 'Stop the agent',
    detail: ` and hedgerow-dns if it runs, remove the routes and firewall rules, and move the state and keys to ${archive}`,
    async run(host) {
      const stopped = await systemctl(host, 'stop', 'hedgerow', 'hedgerow-docker.service');
      if (!stopped.ok) return stopped;
      if (await host.node.isRunning())
        return refuse('agent-runs', 'Stop "hedgerow agent", and repeat "hedgerow down" to finish.');
      // Check for containers again, because one may have started since the plan was made.
      const containerCheck = checkNoContainers(await host.node.containers());
      if (!containerCheck.ok) return containerCheck;
      const dnsStopped = await stopDns(host);
      if (!dnsStopped.ok) return dnsStopped;
      if (member.network === '') host.notify(unknownClusterWarning);
      else await host.node.removeRouting(member.network);
      removeFirewalldLeftovers(host, member.network);
      warnOfSavedRules(host, member.network);
      // Check for containers once more: the plugin allocates without an agent while the run directory has open blocks.
      const containerRecheck = checkNoContainers(await host.node.containers());
      if (!containerRecheck.ok) return containerRecheck;
      const archived = host.node.archive(archive);
      if (archived.ok && host.exists(lastMemberMarkerPath(member)))
        host.remove(lastMemberMarkerPath(member));
      return archived;
    },
  };
}

/** Takes the place of `stopAndArchiveStep` on a host that has lost its state. */
const cleanupStep: Step = {
  title: 'Clean up after the former member',
  detail: ', whose state is missing. Unless it has left, the other hosts must forget it',
  async run(host) {
    const dnsStopped = await stopDns(host);
    if (!dnsStopped.ok) return dnsStopped;
    const cluster = host.node.lastCluster();
    if (cluster === undefined) return ok(undefined);
    await host.node.removeRouting(cluster);
    removeFirewalldLeftovers(host, cluster);
    warnOfSavedRules(host, cluster);
    const containerCheck = checkNoContainers(await host.node.containers());
    if (containerCheck.ok) host.node.removeRunDirectory();
    return containerCheck;
  },
};

function removeFilesStep(paths: readonly string[]): Step {
  return {
    title: 'Remove the files of "up"',
    detail: ', unless you edited them',
    explanation: [':', ...paths].join('\n       '),
    async run(host) {
      const stopped = await removeScriptRules(host);
      if (!stopped.ok) return stopped;
      removeOwnFiles(host, paths);
      return systemctl(host, 'daemon-reload');
    },
  };
}
