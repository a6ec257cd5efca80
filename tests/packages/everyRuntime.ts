// A web server in each runtime of a host, on the network of `up`, and a check that they all reach each other.

import { expect } from 'vitest';
import { containerdExec } from '../support/containerdExec.ts';
import { until } from '../support/until.ts';
import type { BareHost } from './bareHost.ts';

/** A container that serves its own name at `/name`. */
export interface Server {
  readonly host: BareHost;
  readonly runtime: 'docker' | 'podman' | 'containerd';
  readonly name: string;
}

/** Starts the container. Docker and Podman start theirs again after a boot. */
export async function startServer({ host, runtime, name }: Server): Promise<void> {
  const serve = `sh -c 'echo ${name} >/tmp/name; trap exit TERM; httpd -h /tmp; sleep 100000 & wait'`;
  if (runtime !== 'containerd') {
    const flags = `--name ${name} --restart always --network hedgerow`;
    await host.sh(`${runtime} run -d ${flags} busybox ${serve}`);
    return;
  }
  const resolver = 'type=bind,src=/etc/resolv.conf,dst=/etc/resolv.conf,options=rbind:ro';
  await host.sh(`ctr container rm ${name} 2>/dev/null || true
    systemd-run ctr run --rm --cni --env PATH=/bin --mount ${resolver} --rootfs /srv/busybox ${name} ${serve}`);
}

function shellOf({ host, runtime, name }: Server, script: string): Promise<string> {
  const exec = runtime === 'containerd' ? containerdExec(name) : `${runtime} exec ${name}`;
  return host.sh(`${exec} sh -ec '${script}'`);
}

/** Checks the container's MTU, and that its subnet is its host's range. Returns its address. */
async function addressOf(server: Server): Promise<string> {
  const link = await until(`${server.name} runs`, () => shellOf(server, 'ip -4 address show eth0'));
  const address = /inet (\S+)\/24/.exec(link)?.[1] ?? '';
  const { pools } = JSON.parse(await server.host.sh('hedgerow status --json'));
  expect(pools.find(({ name }: { name: string }) => name === 'default').ranges).toEqual([
    address.replace(/\d+$/, '0/24'),
  ]);
  expect(link).toContain('mtu 1450');
  return address;
}

/** Every container fetches from every other by its address, and by its name unless `ctr` started it, which passes none. */
export async function expectAllConnected(servers: readonly Server[]): Promise<void> {
  const addresses = await Promise.all(servers.map(addressOf));
  expect(new Set(addresses).size).toBe(servers.length);
  const named = servers.filter(({ runtime }) => runtime !== 'containerd');
  const targets = [...addresses, ...named.map(({ name }) => `${name}.hedgerow.internal`)];
  const script = targets.map((to) => `timeout 5 wget -qO- http://${to}/name`).join(';');
  for (const server of servers) {
    const answers = await until(`${server.name} reaches all`, () => shellOf(server, script));
    expect(answers.split('\n')).toEqual([...servers, ...named].map(({ name }) => name));
  }
}
