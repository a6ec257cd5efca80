/** The plan of `hedgerow down`: a pure function of the request and the facts. It stops no container and deletes no key. */
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { defaultRunDir } from '@hedgerow/core/claims';
import { listed, plural } from '../../../support/text.ts';
import { defaultStateDir } from '../../config/places.ts';
import { isNeeded } from './cni.ts';
import type { DownFacts } from './facts.ts';
import { removeScriptRules } from './forwarding.ts';
import { type Host, hasService, type Member, systemctl } from './host.ts';
import { removeOwn } from './ownFiles.ts';
import type { DownRequest } from './request.ts';
import type { Plan, Step } from './runner.ts';
import { networkName } from './runtime.ts';

/** Only a running agent knows that it is the last. Without systemd, the user stops it between two runs. */
const lastMarker = join(defaultRunDir, 'last-node');

/** Has no steps for a host that is down. Codes: `in-use`, `durable`. */
export function planDown(request: DownRequest, facts: DownFacts): Result<Plan> {
  const { member, runtimes, ownPaths, cni } = facts;
  const idle = checkIdle(facts.containers);
  if (!idle.ok) return idle;
  const confirmed = checkDurable(request, facts);
  if (!confirmed.ok) return confirmed;
  const notices = runtimes.flatMap(({ name, obstacle }) =>
    obstacle
      ? `warning: a ${name} network may remain: ${obstacle}, and repeat "hedgerow down"`
      : [],
  );
  const steps: Step[] = runtimes.flatMap(({ name, remove }) =>
    remove ? { title: `Remove the ${name} network ${networkName}`, run: remove } : [],
  );
  if (member && !member.end) steps.push(leaveStep(request, facts.peerCount));
  if (member) steps.push(retireStep(member));
  if (ownPaths.length > 0) {
    steps.push(filesStep(ownPaths.filter((path) => !isNeeded(cni, path))));
    for (const { path, why } of cni.unreadable)
      notices.push(
        `warning: the CNI plugins stay, because ${path} may need them and cannot be checked: ${why}`,
      );
  }
  return ok({ notices, steps });
}

function checkIdle(names: readonly string[]): Result<void> {
  if (names.length === 0) return ok(undefined);
  return refuse(
    'in-use',
    `Containers on this host still have addresses: ${listed(names)}. Remove them, and repeat "hedgerow down". "hedgerow addr ls" lists them.`,
  );
}

/** Refuses before any network is removed. If the agent does not answer now, `leave` refuses later. */
function checkDurable(
  { releaseDurable }: DownRequest,
  { member, durableCount: count }: DownFacts,
): Result<void> {
  if (member?.end) return ok(undefined);
  if (count === 0 || releaseDurable === count) return ok(undefined);
  return refuse(
    'durable',
    `This host has ${plural(count, 'durable address')}. Nothing was changed. Once their holders no longer use them, run "hedgerow down --release-durable ${count}".`,
  );
}

function leaveStep(request: DownRequest, peerCount: number | undefined): Step {
  const { releaseDurable: count = 0 } = request;
  const release = count > 0 ? `, and release ${plural(count, 'durable address')}` : '';
  const run: Step['run'] = (host) => leave(host, request);
  if (peerCount !== undefined && peerCount < 1)
    return { title: 'End the cluster', detail: `, because this is its last node${release}`, run };
  const outcome =
    peerCount === undefined
      ? 'If the stopped agent knows no other node, the cluster ends'
      : `The cluster continues with ${plural(peerCount, 'node')}`;
  return {
    title: 'Leave the cluster permanently',
    detail: `${release}, after the address cooldown (30 s by default). ${outcome}`,
    run,
  };
}

async function leave(host: Host, request: DownRequest): Promise<Result<unknown>> {
  const { node } = host;
  if (hasService(host)) {
    const started = await host.exec('systemctl', 'start', 'hedgerow');
    if (!started.ok) return started;
    await node.waitUntilRunning();
  } else if (host.exists(lastMarker) && !(await node.isRunning())) {
    return ok(undefined);
  }
  const first = await node.leave(request);
  if (!isAlone(first)) return first;
  // A node that has only just joined knows no other member either, until it is ready.
  const ready = await node.waitUntilReady();
  if (!ready.ok) return ready;
  const second = await node.leave(request);
  if (!isAlone(second)) return second;
  return host.write(lastMarker, '');
}

function isAlone(left: Result<unknown>): boolean {
  return !left.ok && left.error.code === 'alone';
}

function retireStep({ member, network }: Member): Step {
  const archive = join(defaultStateDir, `down-${member.slice(-8)}`);
  return {
    title: 'Stop the agent',
    detail: `, remove its routes and firewall rules, and move its state and keys to ${archive}`,
    async run(host) {
      const stopped = await systemctl(host, 'stop', 'hedgerow', 'hedgerow-docker.service');
      if (!stopped.ok) return stopped;
      if (await host.node.isRunning())
        return refuse('agent-runs', 'Stop "hedgerow agent", and repeat "hedgerow down" to finish.');
      // A container may have started since the plan was made.
      const idle = checkIdle(await host.node.containers());
      if (!idle.ok) return idle;
      await host.node.removeRouting(network);
      return host.node.archive(archive);
    },
  };
}

function filesStep(paths: readonly string[]): Step {
  return {
    title: 'Remove the files of "up"',
    detail: [', unless you edited them:', ...paths].join('\n       '),
    async run(host) {
      const stopped = await removeScriptRules(host);
      if (!stopped.ok) return stopped;
      removeOwn(host, paths);
      return systemctl(host, 'daemon-reload');
    },
  };
}
