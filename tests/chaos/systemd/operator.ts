// An operator who sets up and replaces hosts with the commands that `up` prints.

import { awaitAll } from '../cluster.ts';
import { startServices } from './containers.ts';
import type { Replacement } from './schedule.ts';
import {
  commandProblems,
  installServer,
  logEvent,
  retryDelayMs,
  type Server,
  type Site,
  tryCommand,
  untilNoProblems,
} from './site.ts';

/** What `hedgerow up --json` tells the operator to run next. */
interface Advice {
  readonly token: string;
  readonly forget?: readonly string[];
}

/** Creates the cluster, and starts the containers of each host. */
export async function setUp(site: Site, hosts: number): Promise<void> {
  await createCluster(site, hosts);
  await awaitAll(site, site.servers.map(startServices));
}

/** Installs the hosts, and joins them with one token of the first, as a script does. */
export async function createCluster(site: Site, hosts: number): Promise<void> {
  const install = async (name: string, at: number): Promise<void> => {
    site.servers[at] = await installServer(site, name);
  };
  await awaitAll(site, ['alder', 'birch', 'cedar'].slice(0, hosts).map(install));
  const [first, ...others] = site.servers as [Server, ...Server[]];
  const pool = site.settings === 'small pool' ? '--pool default=10.50.0.0/24' : '';
  const { token }: Advice = JSON.parse(await up(site, first, `--json ${pool}`));
  site.authorityKey ||= await first.sh('base64 -w0 /var/lib/hedgerow/authority.key');
  for (const server of others) await up(site, server, token);
}

async function up(site: Site, server: Server, args: string): Promise<string> {
  const flags = site.settings === 'no offline blocks' ? '--offline-blocks 0' : '';
  const printed = await server.sh(`hedgerow up ${args} ${flags}`);
  logEvent(site, `${server.name} is up`);
  return printed;
}

/** Puts a new host with new containers in the place of an old one. */
export async function replace(site: Site, { host, joinsFirst }: Replacement): Promise<void> {
  const old = site.servers[host] as Server;
  const sponsor = site.servers.find((server) => server !== old) ?? old;
  await sponsor.sh(`umask 077; echo ${site.authorityKey} | base64 -d >authority.key`);
  if (sponsor !== old) await old.cutPower();
  const newServer = joinsFirst
    ? await installServer(site, 'dogwood')
    : await installServer(site, old.name, old.network);
  site.servers[host] = newServer;
  const { token, forget: commands = [] } = await waitForAdvice(site, sponsor, sponsor !== old);
  // A new disk in the old machine lets the operator confirm that the old one never boots again. Its addresses then return at once.
  const lines = commands.map((command) => (joinsFirst ? command : `${command} --now`));
  const remove = (): Promise<void> =>
    sponsor === old ? takeDown(old) : forget(site, sponsor, lines);
  if (!joinsFirst) await remove();
  await up(site, newServer, token);
  await startServices(newServer);
  if (joinsFirst) await remove();
}

async function takeDown(server: Server): Promise<void> {
  await server.sh('docker rm -f $(docker ps -aq); podman rm -af; hedgerow down --yes');
  await server.shutDown();
}

/** Repeats `up` until it prints a token and, if a host is dead, the command that forgets it. */
async function waitForAdvice(site: Site, server: Server, hasDeadHost: boolean): Promise<Advice> {
  let printed: Partial<Advice> = {};
  const pollUp = async (): Promise<readonly string[]> => {
    printed = JSON.parse((await tryCommand(site, server, 'hedgerow up --json')).stdout || '{}');
    if (!printed.token) return [`up prints no token on ${server.name}`];
    return hasDeadHost && !printed.forget?.length
      ? [`up names no dead host on ${server.name}`]
      : [];
  };
  await untilNoProblems(site, pollUp, retryDelayMs);
  return printed as Advice;
}

/** Repeats each command while the guardians cannot tell yet that the host is off. */
async function forget(site: Site, server: Server, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const line = `${command.replace('FILE', 'authority.key')} --yes`;
    await untilNoProblems(site, () => commandProblems(site, server, line), retryDelayMs);
  }
}
