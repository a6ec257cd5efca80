// What must hold throughout the run, and what must hold again after each fault.

import { containersOn } from './containers.ts';
import { type Reply, requestFromAll } from './requests.ts';
import { logEvent, type Server, type Site, untilNoProblems } from './site.ts';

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

/** The result of one round of requests between the containers of some hosts. */
export interface ConnectivityReport {
  /** The requests that another container answered. None may occur, even during a recovery. */
  readonly wrongAnswers: readonly string[];
  /** The containers that do not run, or else the requests that need an answer and got none. */
  readonly outages: readonly string[];
}

/** Lets each running container of these hosts ask every other, by name and at the address that its clients kept. */
export async function probeConnectivity(servers: readonly Server[]): Promise<ConnectivityReport> {
  const wanted = servers.flatMap((server) => [...server.wanted]);
  const running = servers
    .flatMap(containersOn)
    .filter(({ name, addresses }) => wanted.includes(name) && addresses.length > 0);
  const missing = wanted.filter((name) => !running.some((each) => each.name === name));
  const replies = await requestFromAll(servers, running);
  const wrongAnswers = replies
    .filter(({ to, answer }) => answer !== '' && answer !== to)
    .map(({ from, to, at, answer }) => `${from} asked ${to} at ${at}, and ${answer} answered`);
  if (missing.length > 0)
    return { wrongAnswers, outages: missing.map((name) => `${name} does not run with an address`) };
  const outages = replies
    .filter((reply) => reply.answer === '' && needsAnswer(reply))
    .map(({ from, to, at }) => `${from} does not reach ${to} at ${at}`);
  return { wrongAnswers, outages };
}

/** Docker 28 does not tell the driver which container asks for an address, so its containers may return with another one. */
function needsAnswer({ to, isKeptAddress }: Reply): boolean {
  return !isKeptAddress || to.includes('-podman-');
}

/** Waits until every container of these hosts runs and reaches every other. Rejects at the first wrong answer. */
export async function checkService(site: Site, servers: readonly Server[]): Promise<void> {
  await untilNoProblems(site, async () => {
    checkSafety(site);
    const { wrongAnswers, outages } = await probeConnectivity(servers);
    site.failure.signal.throwIfAborted();
    if (wrongAnswers.length > 0) throw new Error(wrongAnswers.join('; '));
    return outages;
  });
  for (const server of servers) recordNewAddresses(server);
  logEvent(
    site,
    `the containers of ${servers.map(({ name }) => name).join(', ')} reach each other`,
  );
}

function recordNewAddresses(server: Server): void {
  const { wanted, keptAddresses } = server;
  for (const { name, addresses } of containersOn(server)) {
    const [address] = addresses;
    if (address && wanted.has(name) && !keptAddresses.has(name)) keptAddresses.set(name, address);
  }
}
