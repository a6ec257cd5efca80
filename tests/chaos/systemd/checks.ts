// What must hold throughout the run, and what must hold again after each fault.

import { run } from '../../support/run.ts';
import { type Container, containersOn, urlOf } from './containers.ts';
import { note, type Server, type Site, settle } from './site.ts';

/** Lists the addresses that are live twice, and the containers that run although their user stopped them. */
export function violations({ installed }: Site): readonly string[] {
  const holders = new Map<string, string>();
  const found: string[] = [];
  for (const server of installed) {
    for (const { name, addresses } of containersOn(server)) {
      if (server.stopped.has(name)) found.push(`${name} runs, although its user stopped it`);
      for (const address of addresses) {
        const other = holders.get(address);
        if (other !== undefined) found.push(`${address} is live twice: in ${other} and ${name}`);
        holders.set(address, name);
      }
    }
  }
  return found;
}

/** Fails the run at a violation. One pass over the hosts is not atomic, so a second pass must confirm it. */
export function checkSafety(site: Site): void {
  const confirmed = violations(site).filter((each) => violations(site).includes(each));
  if (confirmed.length > 0) site.failure.abort(new Error(confirmed.join('; ')));
}

/** Lists the containers of these hosts that do not run, or else the pairs that do not reach each other. */
export async function outages(servers: readonly Server[]): Promise<readonly string[]> {
  const wanted = servers.flatMap((server) => [...server.wanted]);
  const running = servers
    .flatMap(containersOn)
    .filter(({ name, addresses }) => wanted.includes(name) && addresses.length > 0);
  const missing = wanted.filter((name) => !running.some((each) => each.name === name));
  if (missing.length > 0) return missing.map((name) => `${name} does not run with an address`);
  return (await Promise.all(running.map((from) => unreachable(from, running)))).flat();
}

/** Waits until every container of these hosts runs and reaches every other. */
export async function checkService(site: Site, servers: readonly Server[]): Promise<void> {
  await settle(site, () => {
    checkSafety(site);
    return outages(servers);
  });
  note(site, `the containers of ${servers.map(({ name }) => name).join(', ')} reach each other`);
}

async function unreachable(from: Container, all: readonly Container[]): Promise<readonly string[]> {
  const others = all.filter((to) => to !== from);
  const requests = others.map((to) => `echo "${to.name}=$(timeout 3 wget -qO- ${urlOf(to)})" &`);
  const enter = [`--target=${from.pid}`, '--net', '--mount', '--root', '/bin/env', '-i'];
  const { stdout } = await run('nsenter', [
    ...enter,
    '/bin/sh',
    '-c',
    `${requests.join(' ')} wait`,
  ]);
  return others
    .filter(({ name }) => !stdout.split('\n').includes(`${name}=${name}`))
    .map((to) => `${from.name} does not reach ${to.name} at ${urlOf(to)}`);
}
