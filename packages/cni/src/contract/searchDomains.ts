/** Builds the DNS search list of a container that resolves the names of other containers. */
import { dnsDomain } from '@hedgerow/core/internal/claims';
import type { Port } from '../port.ts';
import { readPodName } from './cniArgs.ts';
import { isObject, type JsonObject } from './fields.ts';
import { networkFiles } from './networkFiles.ts';

/**
 * Returns the host's search domains, followed by the domain of containers. Podman would put the host's domains last,
 * where a container could shadow their names and a stopped dnsmasq would break them.
 */
export function searchList(port: Pick<Port, 'readText'>): readonly string[] {
  const lines = port.readText?.('/etc/resolv.conf').match(/^(search|domain)[ \t][^#;\n]*/gm);
  const domains = lines?.pop()?.trim().split(/\s+/).slice(1) ?? [];
  return [...domains.filter((domain) => domain !== '.' && domain !== dnsDomain), dnsDomain];
}

/**
 * Returns the domains in which the plugin `dnsname` resolves the containers of Podman's own networks. Podman attaches a
 * container's networks and joins their search lists in random order. So our list must begin with these domains, although
 * the container may turn out to have no such network.
 */
function podmanDomains(port: Port): readonly string[] {
  // Podman passes a name without a namespace.
  const name = readPodName(port.env('CNI_ARGS') ?? '');
  if (name === undefined || name.includes('/')) return [];
  return networkFiles(port.files)
    .flatMap(({ config }) => config.plugins)
    .filter(isObject)
    .flatMap(({ type, domainName }) =>
      type === 'dnsname' && typeof domainName === 'string' && domainName !== '' ? domainName : [],
    );
}

/** Adds the domains of Podman and the host to an `ipam.dns` that searches only the domain of containers. */
export function withHostDomains(port: Port, dns: JsonObject): JsonObject {
  const { search } = dns;
  const hasOnlyOwnDomain = Array.isArray(search) && search.length === 1 && search[0] === dnsDomain;
  if (!hasOnlyOwnDomain) return dns;
  return { ...dns, search: [...new Set([...podmanDomains(port), ...searchList(port)])] };
}
