// Sets up one row as a user would: two hosts with the package, `hedgerow up` and a container each, and a server outside.

import { spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import {
  type BareHost,
  createBareHost,
  installPackage,
  networkPackages,
} from '../packages/bareHost.ts';
import { firewalls } from '../packages/firewalls.ts';
import { upCluster } from '../packages/upCluster.ts';
import type { Cleanup } from '../support/cleanup.ts';
import type { Host } from '../support/namespaces.ts';
import { createHome } from '../support/testNode.ts';
import { until } from '../support/until.ts';
import { createNetwork } from './network.ts';
import type { Row } from './rows.ts';
import { connectDockerIpv6, runtimes } from './runtimes.ts';
import { underlays } from './underlays.ts';

/** A web server with a file of random bytes. */
export interface DownloadSource {
  /** The file has one URL for each way of addressing the server. */
  readonly urls: readonly string[];
  readonly md5: string;
}

/** A host and the web server in its container. */
export interface Member extends DownloadSource {
  readonly name: string;
  readonly host: BareHost;
  inContainer(script: string): Promise<string>;
}

/** The machines of one row. */
export interface Site {
  readonly members: readonly [Member, Member];
  readonly server: DownloadSource;
}

const fileBytes = 5_000_000;

const dnsNameOf = (member: string): string => `web-${member}.hedgerow.internal`;
const urlOf = (host: string): string => `http://${isIPv6(host) ? `[${host}]` : host}/file`;

/** Returns the addresses of a container. */
async function addressesOf(inContainer: Member['inContainer']): Promise<readonly string[]> {
  const listed = await inContainer('ip address show eth0');
  const addresses = listed.match(/(?<=inet6? )[^/]+(?=.*scope global)/g);
  if (addresses === null) throw new Error(`the container has no address:\n${listed}`);
  return addresses;
}

async function startContainer(row: Row, name: string, host: BareHost): Promise<Member> {
  const { start, exec } = runtimes[row.runtime];
  await host.sh(start);
  if (row.runtime === 'docker' && row.underlay === 'ipv6-only') await host.sh(connectDockerIpv6);
  const inContainer = (script: string): Promise<string> => host.sh(`${exec} sh -ec '${script}'`);
  const sum = await inContainer(
    `head -c ${fileBytes} /dev/urandom >/tmp/file; httpd -h /tmp; md5sum /tmp/file`,
  );
  const urls = [...(await addressesOf(inContainer)), dnsNameOf(name)].map(urlOf);
  return { name, host, inContainer, urls, md5: sum.slice(0, 32) };
}

function startServer(cleanup: Cleanup, lanHost: Host): DownloadSource {
  const folder = createHome(cleanup);
  const file = randomBytes(fileBytes);
  writeFileSync(join(folder, 'file'), file);
  // The PID namespace also ends the children that still serve a stalled download.
  const httpd = ['unshare', '--pid', '--kill-child', 'busybox', 'httpd', '-f', '-h', folder];
  const server = spawn('env', [...lanHost.enter, ...httpd], { stdio: 'ignore' });
  cleanup.add('the web server', () => server.kill('SIGKILL'));
  return { urls: [urlOf(lanHost.address)], md5: createHash('md5').update(file).digest('hex') };
}

/** `debian` is the path of the package. Rejects if any command fails, including `up`. */
export async function createSite(cleanup: Cleanup, row: Row, debian: string): Promise<Site> {
  const underlay = underlays[row.underlay];
  const home = createHome(cleanup);
  const [first, second, outside] = await createNetwork(cleanup, underlay);
  const server = startServer(cleanup, outside);

  async function boot(name: string, lanHost: Host): Promise<BareHost> {
    const options = { name, on: lanHost, home, debian, extraPackages: networkPackages };
    return createBareHost(cleanup, { ...options, runtimes: runtimes[row.runtime].installed });
  }

  async function install(host: BareHost): Promise<void> {
    await host.sh(
      firewalls[row.firewall].start(['4710/tcp', '4710/udp', ...(underlay.ports ?? [])]),
    );
    // At boot, Docker starts after the firewall.
    if (row.runtime === 'docker' && row.firewall !== 'none')
      await host.sh('systemctl restart docker');
    await host.sh(installPackage);
  }

  const [alder, birch] = await Promise.all([boot('alder', first), boot('birch', second)]);
  await underlay.prepare?.([alder, birch]);
  await Promise.all([install(alder), install(birch)]);
  await upCluster(alder, birch, underlay.upOptions);
  const members = await Promise.all([
    startContainer(row, 'alder', alder),
    startContainer(row, 'birch', birch),
  ]);
  for (const { host } of members)
    for (const { name } of members)
      await until(
        `${dnsNameOf(name)} resolves`,
        () => host.sh(`getent hosts ${dnsNameOf(name)}`),
        60_000,
      );
  return { members, server };
}
