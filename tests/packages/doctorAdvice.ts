// Faults of a Docker host, each of which `doctor` must report once, with advice that ends it.

import { expect } from 'vitest';
import type { Diagnosis } from '../../packages/node-agent/src/cli/doctor/diagnose.ts';
import { until } from '../support/until.ts';
import type { BareHost } from './bareHost.ts';

type Finding = Diagnosis['findings'][number];

/** Runs `doctor`, and resolves to its problems and warnings. */
export async function faultsOf(host: BareHost): Promise<readonly Finding[]> {
  const { findings }: Diagnosis = JSON.parse((await host.try('hedgerow doctor --json')).stdout);
  return findings.filter(({ level }) => level === 'problem' || level === 'warning');
}

async function problemsOf(host: BareHost): Promise<readonly Finding[]> {
  return (await faultsOf(host)).filter(({ level }) => level === 'problem');
}

/** Expects exactly one problem, and returns its remedy. */
async function soleRemedy(host: BareHost, cause: string): Promise<string> {
  const problems = await problemsOf(host);
  expect(problems).toMatchObject([{ cause }]);
  return problems[0]?.todo ?? '';
}

/** Runs the commands at the end of the remedy for the only problem. */
async function followAdvice(host: BareHost, cause: string): Promise<void> {
  const remedy = await soleRemedy(host, cause);
  await host.sh(remedy.slice(remedy.indexOf(': ') + 2));
}

/** Leaves the host with its units enabled on disk, so that a following power cut tests the advice. */
export async function checkServiceAdvice(host: BareHost): Promise<void> {
  for (const [fault, cause] of [
    ['systemctl disable --now hedgerow-docker.socket', 'driver-down'],
    ['ip link set hedgerow0 down', 'attach'],
    ['systemctl disable hedgerow; systemctl disable --now hedgerow-dns', 'disabled'],
  ] as const) {
    await host.sh(fault);
    await followAdvice(host, cause);
  }
  await host.sh('docker run --rm --network hedgerow busybox true; sync -f /etc');
  await until('doctor finds no problem', () => host.sh('hedgerow doctor'));
}

const [subnet, grownSubnet] = ['10.81.0.0/24', '10.80.0.0/15'];

/** `careless` omits the driver for a new pool of `founder`. `founder` keeps the network `loose`. */
export async function checkDriverlessNetwork(founder: BareHost, careless: BareHost): Promise<void> {
  await founder.sh(`hedgerow pool add loose=${subnet},cooldown=0s --yes
    docker network create --ipam-driver hedgerow --subnet ${subnet} loose`);
  const taken = await careless.sh(`docker network create --subnet ${subnet} loose >/dev/null
    docker run -d --name store --network loose --network-alias db busybox httpd -f -h /etc >/dev/null
    docker exec store hostname -i`);
  await until('the other host avoids the address', () =>
    founder.sh(`grep -qF ${taken} $(find /run/hedgerow -path '*loose*' -name pool.json)`),
  );
  expect(await founder.sh('docker run --rm --network loose busybox hostname -i')).not.toBe(taken);
  const status = await careless.sh('hedgerow status');
  expect(status).toContain('--ipam-driver');
  expect(status).not.toContain('migration begin');

  await followAdvice(careless, 'no-driver');
  await careless.sh(`docker restart -t 0 store
    docker run --rm --network loose busybox wget -qO- http://db/hostname`);
  const address = await careless.sh('docker exec store hostname -i');
  await until('the other host reaches the container', () =>
    founder.sh(`docker run --rm --network loose busybox ping -c 1 -W 1 ${address}`),
  );
  expect(await problemsOf(careless)).toEqual([]);
  await careless.sh('docker rm -f store; docker network rm loose');
}

/** `careless` omits the driver in a Compose file, for the pool of `checkDriverlessNetwork`. Its service has an anonymous volume. */
export async function checkDriverlessProject(founder: BareHost, careless: BareHost): Promise<void> {
  const service =
    '{image: busybox, init: true, command: httpd -f -h /data, volumes: [/data], networks: [back]}';
  const writeFile = (settings: string): string =>
    `echo '{services: {db: ${service}}, networks: {back: {${settings}}}}' >compose.yaml`;
  await careless.sh(`mkdir crm; cd crm; ${writeFile(`ipam: {config: [{subnet: ${subnet}}]}`)}
    docker compose up -d; docker exec crm-db-1 sh -c 'echo kept >/data/row'`);
  const remedy = await soleRemedy(careless, 'no-driver');
  const [, settings = '', commands] = /network back "(.*?)".*run there: (.*)/.exec(remedy) ?? [];
  await careless.sh(`cd crm; ${writeFile(settings)}; ${commands}`);
  const address = await careless.sh('docker exec crm-db-1 hostname -i');
  const row = await until('the other host reaches the service', () =>
    founder.sh(`docker run --rm --network loose busybox timeout 2 wget -qO- http://${address}/row`),
  );
  expect(row).toBe('kept');
  expect(await problemsOf(careless)).toEqual([]);
  await careless.sh('cd crm; docker compose down --volumes -t 0');
}

/** Grows the pool of the network `loose`, and takes away the addresses of its subnet. */
export async function checkGrownPool(host: BareHost): Promise<void> {
  await host.sh(`hedgerow pool grow loose ${grownSubnet} --yes
    hedgerow pool set loose exclude+=${subnet}`);
  await followAdvice(host, 'attach');
  await host.sh('docker run --rm --network loose busybox true');
  expect(await problemsOf(host)).toEqual([]);
  await host.sh('docker network rm loose');
}
