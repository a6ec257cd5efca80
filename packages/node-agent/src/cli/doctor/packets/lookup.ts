/** Looks up a name in the domain of containers. The query goes to port 53 of this host, so it never leaves the host. */
import { dnsDomain } from '@hedgerow/core/internal/podNames';
import { probeRecord } from '../../../host/dns/names.ts';
import type { Origin } from './namespace.ts';
import type { Lookup } from './types.ts';

const program = `
const [server, name] = process.argv.slice(1);
const resolver = new (require('node:dns').Resolver)({ timeout: 1500, tries: 2 });
resolver.setServers([server]);
resolver.resolve4(name, (error, addresses) => console.log(error?.code ?? addresses.join()));`;

/**
 * Sends a test DNS query to `server`. It succeeds only if the firewall rules divert it to dnsmasq, and dnsmasq answers.
 */
export async function lookUp(origin: Origin, server: string): Promise<Lookup> {
  const [name, address] = probeRecord;
  const ran = await origin.exec([process.execPath, '-e', program, server, `${name}.${dnsDomain}`]);
  const answer = ran.ok ? ran.value.trim() : ran.error.message;
  return answer === address ? {} : { failure: answer };
}

/** Sends the query to a namespace's default gateway. It returns undefined if there is none, or only a link-local one. */
export async function lookUpAtGateway(origin: Origin): Promise<Lookup | undefined> {
  for (const family of ['-4', '-6']) {
    const routes = await origin.exec(['ip', family, 'route', 'show', 'default']);
    const gateway = routes.ok ? /via (?!fe80)(\S+)/.exec(routes.value)?.[1] : undefined;
    if (gateway !== undefined) return lookUp(origin, gateway);
  }
  return undefined;
}
