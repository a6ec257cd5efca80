// An operator who sets up and replaces hosts with the commands of the manual.

import { together } from '../cluster.ts';
import { startServices } from './containers.ts';
import type { Replacement } from './schedule.ts';
import { attempt, installServer, note, type Server, type Site, settle } from './site.ts';

const withKey = '--authority-key authority.key';

/** Installs the hosts, runs on each the line that the previous one printed, and starts their containers. */
export async function setUp(site: Site, hosts: number): Promise<void> {
  const install = async (name: string, at: number): Promise<void> => {
    site.servers[at] = await installServer(site, name);
  };
  await together(site, ['alder', 'birch', 'cedar'].slice(0, hosts).map(install));
  let words = site.settings === 'small pool' ? '--pool default=10.50.0.0/24' : '';
  for (const server of site.servers) {
    const printed = await up(site, server, words);
    words = /^ {2}hedgerow up (\S+)$/m.exec(printed)?.[1] ?? 'no-token-was-printed';
    site.authorityKey ||= await server.sh('base64 -w0 /var/lib/hedgerow/authority.key');
  }
  await together(site, site.servers.map(startServices));
}

async function up(site: Site, server: Server, words: string): Promise<string> {
  const flags = site.settings === 'no offline blocks' ? '--offline-blocks 0' : '';
  const printed = await server.sh(`hedgerow up ${words} ${flags}`);
  note(site, `${server.name} is up`);
  return printed;
}

/** Puts a new host with new containers in the place of an old one. */
export async function replace(site: Site, { host, joinsFirst }: Replacement): Promise<void> {
  const old = site.servers[host] as Server;
  const sponsor = site.servers.find((server) => server !== old) ?? old;
  await sponsor.sh(`umask 077; echo ${site.authorityKey} | base64 -d >authority.key`);
  const remove = (): Promise<void> =>
    sponsor === old ? takeDown(old) : forget(site, sponsor, old);
  if (sponsor !== old) await old.cutPower();
  const fresh = joinsFirst
    ? await installServer(site, 'dogwood')
    : await installServer(site, old.name, old.network);
  site.servers[host] = fresh;
  if (!joinsFirst) await remove();
  const created = await sponsor.sh(`hedgerow token create --role operator ${withKey} --json`);
  await up(site, fresh, JSON.parse(created).token);
  await startServices(fresh);
  if (joinsFirst) await remove();
}

async function takeDown(server: Server): Promise<void> {
  await server.sh('docker rm -f $(docker ps -aq); podman rm -af; hedgerow down --yes');
  await server.shutDown();
}

/** Repeats the command while guardians cannot tell yet that the host is off, and forces it only if a refusal says so. */
async function forget(site: Site, on: Server, dead: Server): Promise<void> {
  const command = `hedgerow forget ${dead.name} --yes --now`;
  const tryOnce = async (): Promise<readonly string[]> => {
    let ran = await attempt(site, on, command);
    if (ran.code !== 0 && ran.stderr.includes('--unsafe'))
      ran = await attempt(site, on, `${command} --unsafe ${withKey}`);
    return ran.code === 0 ? [] : [`${dead.name} cannot be forgotten: ${ran.stderr}`];
  };
  await settle(site, tryOnce, 10_000);
}
