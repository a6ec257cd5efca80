/** Builds the DNS search list of a container that resolves the names of other containers. */
import { dnsDomain } from '@hedgerow/core/internal/podNames';
import type { Port } from '../port.ts';
import type { JsonObject } from './fields.ts';

/**
 * Returns the host's search domains, followed by the domain of containers. Podman would put the host's domains last,
 * where a container could shadow their names and a stopped dnsmasq would break them.
 */
export function searchList(port: Pick<Port, 'readText'>): readonly string[] {
  const lines = port.readText?.('/etc/resolv.conf').match(/^(search|domain)[ \t][^#;\n]*/gm);
  const domains = lines?.pop()?.trim().split(/\s+/).slice(1) ?? [];
  return [...domains.filter((domain) => domain !== '.' && domain !== dnsDomain), dnsDomain];
}

/** Adds the host's domains to an `ipam.dns` that searches only the domain of containers. */
export function withHostDomains(port: Pick<Port, 'readText'>, dns: JsonObject): JsonObject {
  const { search } = dns;
  const isOnlyOurs = Array.isArray(search) && search.length === 1 && search[0] === dnsDomain;
  return isOnlyOurs ? { ...dns, search: searchList(port) } : dns;
}
