/**
 * Starts Podman's containers on Hedgerow networks after a boot. Podman has no daemon that would retry.
 *
 * A container is started if it has a restart policy and the shutdown interrupted it, or if podman-restart.service failed to start it.
 * It is left alone once its user has started, stopped or removed it.
 */
import { ok, type Result } from '@hedgerow/core';
import { parseJsonRows } from '../../support/runIp.ts';
import type { StartLog } from './startLog.ts';

/** Runs a program, and returns its output. The message of a refusal has its error output. */
export type Exec = (program: string, ...args: string[]) => Promise<Result<string>>;

/** The fields of `podman inspect` that decide about a start. */
export interface PodmanContainer {
  readonly Id: string;
  readonly Name: string;
  readonly State: {
    readonly Status: string;
    readonly StartedAt: string;
    readonly FinishedAt: string;
    /**
     * True if the user stopped the container. Podman 5.4 clears the flag at each boot, and sets it even if the
     * container was not running.
     */
    readonly StoppedByUser?: boolean;
  };
  readonly HostConfig: { readonly RestartPolicy?: { readonly Name: string } };
  readonly NetworkSettings?: { readonly Networks?: object };
}

interface Network {
  readonly name: string;
  readonly driver: string;
  readonly ipam_options?: { readonly driver?: string };
}

/** Podman's errors for a failed network set-up, with netavark and with its CNI backend. */
const networkFailurePattern = /plugin "hedgerow"|plugin type=/;
/** The errors of Podman and its database for a full disk. */
const diskFullPattern = /no space left on device|disk is full|disk quota exceeded/i;
/** The text that Podman and netavark put before the plugin's own message. */
const netavarkPreamble = /^.*plugin "hedgerow" failed: exit code \d+, message: /s;

/** Returns the containers that should run after this boot, and do not. `recorded` is the last result of `containerRunsToResume`. */
export async function findWaitingContainers(
  exec: Exec,
  recorded: readonly string[],
): Promise<Result<readonly PodmanContainer[]>> {
  const containers = await inspectHedgerowContainers(exec);
  if (!containers.ok) return containers;
  const { ok: hasFailed } = await exec('systemctl', 'is-failed', 'podman-restart.service');
  const isDue = (each: PodmanContainer): boolean =>
    wasInterrupted(each) ||
    recorded.includes(lastRunId(each)) ||
    (hasFailed && policyOf(each) === 'always');
  return ok(containers.value.filter(shouldRestart).filter(isDue));
}

/**
 * Lists the container runs to resume after the next boot. The list has the last run of each container that is running,
 * or is still waiting to start since this boot. If the host is not shutting down, the user could still stop a
 * container, so the previous list, `recorded`, is returned unchanged.
 */
export async function containerRunsToResume(
  exec: Exec,
  recorded: readonly string[],
): Promise<Result<readonly string[]>> {
  const system = await exec('systemctl', 'show', '--property=SystemState', '--value');
  if (!system.ok) return system;
  if (system.value.trim() !== 'stopping') return ok(recorded);
  const containers = await inspectHedgerowContainers(exec);
  if (!containers.ok) return containers;
  const isDue = (each: PodmanContainer): boolean =>
    ['running', 'paused'].includes(each.State.Status) ||
    (shouldRestart(each) && recorded.includes(lastRunId(each)));
  return ok(containers.value.filter(isDue).map(lastRunId));
}

/** Identifies the container's last run, so that a record stops applying once the container has started again. */
function lastRunId({ Id, State }: PodmanContainer): string {
  return `${Id} ${Date.parse(State.StartedAt)}`;
}

/** Tries once to start each container, and returns those that need another attempt. */
export async function startWaitingContainers(
  exec: Exec,
  waiting: readonly PodmanContainer[],
  log: StartLog,
): Promise<readonly PodmanContainer[]> {
  const remaining: PodmanContainer[] = [];
  for (const container of waiting)
    if (!(await tryStart(exec, container, log))) remaining.push(container);
  return remaining;
}

/** Starts the container unless its user has changed it. Returns false if it needs a later attempt. */
async function tryStart(
  exec: Exec,
  { Id, Name, State }: PodmanContainer,
  log: StartLog,
): Promise<boolean> {
  const inspected = await exec('podman', 'container', 'inspect', Id);
  if (!inspected.ok) return inspected.error.message.includes('no such container');
  const [current] = parseJsonRows<PodmanContainer>(inspected.value);
  if (!current || !shouldRestart(current) || current.State.StartedAt !== State.StartedAt)
    return true;
  const started = await exec('podman', 'start', Id);
  if (started.ok) {
    log.logStarted(Name);
    return true;
  }
  const { message } = started.error;
  if (networkFailurePattern.test(message) || diskFullPattern.test(message)) {
    log.logWaiting(Name, message.replace(netavarkPreamble, ''));
    return false;
  }
  log.logFailed(Name, message);
  return true;
}

/** Inspects the containers that are on a Hedgerow network. */
async function inspectHedgerowContainers(exec: Exec): Promise<Result<readonly PodmanContainer[]>> {
  const networks = await exec('podman', 'network', 'ls', '--format=json');
  if (!networks.ok) return networks;
  const ownNetworks = parseJsonRows<Network>(networks.value).filter(usesHedgerow);
  if (ownNetworks.length === 0) return ok([]);
  const all = await inspectAll(exec);
  if (!all.ok) return all;
  const isOurs = ({ NetworkSettings }: PodmanContainer): boolean =>
    ownNetworks.some(({ name }) => Object.hasOwn(NetworkSettings?.Networks ?? {}, name));
  return ok(all.value.filter(isOurs));
}

async function inspectAll(exec: Exec): Promise<Result<readonly PodmanContainer[]>> {
  const listed = await exec('podman', 'ps', '--all', '--quiet');
  if (!listed.ok) return listed;
  const ids = listed.value.match(/\S+/g);
  if (ids === null) return ok([]);
  const inspected = await exec('podman', 'container', 'inspect', ...ids);
  if (inspected.ok) return ok(parseJsonRows<PodmanContainer>(inspected.value));
  // One damaged or just removed container fails the whole command, and must not keep the others from starting.
  const readable: PodmanContainer[] = [];
  for (const id of ids) {
    const one = await exec('podman', 'container', 'inspect', id);
    if (one.ok) readable.push(...parseJsonRows<PodmanContainer>(one.value));
  }
  return readable.length > 0 ? ok(readable) : inspected;
}

function usesHedgerow({ name, driver, ipam_options: ipam }: Network): boolean {
  // Recognize the ptp network of `up` by its name, because Podman's CNI backend does not report its allocator.
  if (driver === 'ptp' && name === 'hedgerow') return true;
  return driver === 'hedgerow' || ipam?.driver === 'hedgerow-ipam';
}

function policyOf({ HostConfig }: PodmanContainer): string {
  return HostConfig.RestartPolicy?.Name || 'no';
}

function shouldRestart(container: PodmanContainer): boolean {
  const { Status, StoppedByUser } = container.State;
  const isIdle = ['created', 'configured', 'exited', 'stopped'].includes(Status);
  return isIdle && !StoppedByUser && policyOf(container) !== 'no';
}

/** True if Podman never saw the container's last run end. */
function wasInterrupted({ State }: PodmanContainer): boolean {
  return Date.parse(State.StartedAt) > Date.parse(State.FinishedAt);
}
