// The hosts of one run and the router between them.

import { setTimeout as sleep } from 'node:timers/promises';
import { type BareHost, createBareHost, installPackage } from '../../packages/bareHost.ts';
import { builtPackage } from '../../packages/builtPackage.ts';
import type { Cleanup } from '../../support/cleanup.ts';
import type { Host } from '../../support/namespaces.ts';
import type { RunResult } from '../../support/run.ts';
import { createSubnets, type Subnets, shellIn } from '../../support/subnets.ts';
import { createHome } from '../../support/testNode.ts';
import type { Schedule } from './schedule.ts';

/** A host with Docker, Podman and the package. */
export interface Server extends BareHost {
  readonly name: string;
  readonly network: Host;
  /** The names of the containers that must run. */
  readonly wanted: Set<string>;
  /** The names of the containers that their user stopped. */
  readonly stopped: Set<string>;
  /** The first address of each container that must run. Clients keep it, as nginx does. */
  readonly keptAddresses: Map<string, string>;
}

export interface Site {
  /** Tells this run's lines in the log from those of others. */
  readonly label: string;
  readonly cleanup: Cleanup;
  readonly subnets: Subnets;
  readonly settings: Schedule['settings'];
  readonly hasPodmanRestart: boolean;
  /** The current hosts, by position. */
  readonly servers: Server[];
  /** Every host of the run, including the replaced ones. */
  readonly installed: Server[];
  /** A check in the background aborts this with its error. */
  readonly failure: AbortController;
  /** The operator's copy of the key file, in Base64. It outlives the first host. */
  authorityKey: string;
}

/** The last two are for the Compose projects, which share the unpacked root with the seeded run. */
const extraPackages = ['dnsmasq-base', 'libfaketime', 'nginx', 'redis-server'];

/** Recovery may take three heartbeats of a minute each, after which an agent gives up a silent connection. */
const recoveryTimeoutMs = 240_000;

/** A user waits this long before repeating a refused command. */
export const retryDelayMs = 8_000;

/** Creates a site without hosts. */
export async function createSite(
  cleanup: Cleanup,
  label: string,
  { settings, hasPodmanRestart }: Pick<Schedule, 'settings' | 'hasPodmanRestart'>,
): Promise<Site> {
  const subnets = await createSubnets(cleanup);
  await shellIn(
    subnets.router,
    `nft 'add set inet cloud unplugged { type ipv4_addr; }
      insert rule inet cloud forward ip saddr @unplugged drop
      insert rule inet cloud forward ip daddr @unplugged drop'`,
  );
  const failure = new AbortController();
  return {
    cleanup,
    subnets,
    settings,
    hasPodmanRestart,
    failure,
    servers: [],
    installed: [],
    label,
    authorityKey: '',
  };
}

/** Boots a new host and installs the package, or the file `debian`. It gets a new address, unless `reusedNetwork` is the network of a dead host. */
export async function installServer(
  site: Site,
  name: string,
  reusedNetwork?: Host,
  debian?: string,
): Promise<Server> {
  const network = reusedNetwork ?? (await site.subnets.addHost(name));
  const host = await createBareHost(site.cleanup, {
    name,
    on: network,
    home: createHome(site.cleanup),
    runtimes: ['containerd', 'docker', 'podman'],
    debian: debian ?? (await builtPackage()),
    extraPackages,
    hasLossyDisks: true,
  });
  const server: Server = {
    ...host,
    name,
    network,
    wanted: new Set(),
    stopped: new Set(),
    keptAddresses: new Map(),
  };
  site.installed.push(server);
  if (site.hasPodmanRestart) await host.sh('systemctl enable --now podman-restart');
  await host.sh(installPackage);
  logEvent(site, `${name} is installed at ${host.address}`);
  return server;
}

/** Makes the router drop the packets from and to a host. */
export async function unplug({ subnets }: Site, { address }: Server): Promise<void> {
  await shellIn(subnets.router, `nft 'add element inet cloud unplugged { ${address} }'`);
}

/** Undoes `unplug`. */
export async function plugIn({ subnets }: Site, { address }: Server): Promise<void> {
  await shellIn(subnets.router, `nft 'delete element inet cloud unplugged { ${address} }'`);
}

/** Prints a line of the timeline. Its time is in UTC, like that of the journals. */
export function logEvent({ label }: Site, text: string): void {
  process.stderr.write(`${label} ${new Date().toISOString().slice(11, 21)} ${text}\n`);
}

/** Runs a command that may be refused, and notes the result. Rejects if it prints a stack trace. */
export async function tryCommand(site: Site, server: Server, command: string): Promise<RunResult> {
  const ran = await server.try(command);
  const result = ran.code === 0 ? 'done' : `exit ${ran.code}: ${ran.stderr.trim().slice(-600)}`;
  logEvent(
    site,
    `${server.name}$ ${command.slice(0, 70)} (${Math.round(ran.ms / 1000)} s) ${result}`,
  );
  if (/^\s+at .*:\d+:\d+/m.test(ran.stderr)) throw new Error(`${command} crashed: ${ran.stderr}`);
  return ran;
}

/** Attempts a command, and returns its refusal as a problem for `untilNoProblems`. */
export async function commandProblems(
  site: Site,
  server: Server,
  command: string,
): Promise<readonly string[]> {
  const { code, stderr } = await tryCommand(site, server, command);
  return code === 0 ? [] : [`${server.name} refuses "${command}": ${stderr}`];
}

/** Repeats `findProblems`, ever less often, until it returns no problem. Rejects with those that remain. */
export async function untilNoProblems(
  site: Site,
  findProblems: () => readonly string[] | Promise<readonly string[]>,
  minPauseMs = 500,
): Promise<void> {
  const beganMs = performance.now();
  for (;;) {
    const problems = await findProblems();
    site.failure.signal.throwIfAborted();
    if (problems.length === 0) return;
    const waitedMs = performance.now() - beganMs;
    if (waitedMs > recoveryTimeoutMs) throw new Error(problems.join('; '));
    await sleep(Math.max(minPauseMs, waitedMs / 10));
  }
}
