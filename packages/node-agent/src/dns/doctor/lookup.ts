/** Looks up a name in the domain of containers. The firewall rules divert the query, so it never leaves the host. */
import { existsSync } from 'node:fs';
import { dnsDomain, dnsProbePath } from '@hedgerow/core/internal/claims';
import { hostNamespace, type ProbeOrigin } from '../../network/doctor/packets/namespace.ts';
import type { DnsLookupResult } from '../../network/doctor/packets/types.ts';
import { familyOf } from '../../support/addresses.ts';
import { type NameRecord, probeRecord } from '../names.ts';

const lookupScript = `
const [name, type, ...servers] = process.argv.slice(1);
const resolver = new (require('node:dns').Resolver)({ timeout: 1500, tries: 2 });
resolver.setServers(servers);
resolver.resolve(name, type, (error, addresses) => console.log(error?.code ?? addresses.join()));`;

/**
 * Asks `servers` for a record, by default the one that every host serves. It succeeds only if the firewall rules divert
 * the query to dnsmasq, and dnsmasq answers with the record's address.
 */
export async function lookUp(
  origin: Pick<ProbeOrigin, 'exec'>,
  servers: readonly string[],
  [name, address]: NameRecord = probeRecord,
): Promise<DnsLookupResult> {
  const question = [`${name}.${dnsDomain}`, familyOf(address) === 4 ? 'A' : 'AAAA'];
  const result = await origin.exec([process.execPath, '-e', lookupScript, ...question, ...servers]);
  const answer = result.ok ? result.value.trim() : result.error.message;
  return answer.split(',').includes(address) ? {} : { failure: answer };
}

/** Sends the query from the host itself. It returns undefined while the option `dns` is off. */
export async function lookUpOnHost(runDir: string): Promise<DnsLookupResult | undefined> {
  return existsSync(dnsProbePath(runDir)) ? lookUp(hostNamespace, ['127.0.0.1']) : undefined;
}

/** Sends the query to a namespace's default gateway. It returns undefined if there is none, or only a link-local one. */
export async function lookUpAtGateway(origin: ProbeOrigin): Promise<DnsLookupResult | undefined> {
  for (const family of ['-4', '-6']) {
    const routes = await origin.exec(['ip', family, 'route', 'show', 'default']);
    const gateway = routes.ok ? /via (?!fe80)(\S+)/.exec(routes.value)?.[1] : undefined;
    if (gateway !== undefined) return lookUp(origin, [gateway]);
  }
  return undefined;
}
