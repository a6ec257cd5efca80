/**
 * Computes the configuration that flannel's CNI plugin passes to its delegate plugin. flannel builds it at each call,
 * and always inserts host-local's `ranges`, so an import must replace flannel's file with the delegate's configuration.
 * See https://github.com/flannel-io/cni-plugin#operation
 */
import { existsSync } from 'node:fs';
import { ok, type Result } from '@hedgerow/core';
import { formatPrefix, type Prefix, sizeOf } from '@hedgerow/core/address';
import * as z from 'zod';
import { readText } from './documents.ts';
import {
  cidrSchema,
  type Fields,
  goObjectSchema,
  normalizeKeys,
  parseGoCidr,
  parseWithSchema,
  refuseBadFile,
  stringSchema,
} from './goJson.ts';
import type { NetworkFile } from './networkFile.ts';

const flannelPluginSchema = goObjectSchema({
  type: z.string(),
  name: z.string().optional(),
  cniVersion: z.string().optional(),
  subnetFile: z.string().default('/run/flannel/subnet.env'),
  dataDir: z.string().optional(),
  delegate: z.record(z.string(), z.unknown()).default({}),
  ipam: z.unknown().optional(),
  capabilities: z.unknown().optional(),
  runtimeConfig: z.unknown().optional(),
});

const cidrListSchema = z
  .preprocess(
    (text) => String(text).split(','),
    z.array(stringSchema((text) => parseGoCidr(text)?.prefix, 'a CIDR')),
  )
  .default([]);

const envSchema = z.object({
  FLANNEL_NETWORK: cidrListSchema,
  FLANNEL_IPV6_NETWORK: cidrListSchema,
  FLANNEL_SUBNET: cidrSchema.optional(),
  FLANNEL_IPV6_SUBNET: cidrSchema.optional(),
  FLANNEL_MTU: stringSchema(
    (text) => (/^\d+$/.test(text) ? Number(text) : undefined),
    'a number',
  ).optional(),
  FLANNEL_IPMASQ: z.enum(['true', 'false'], 'must be true or false').optional(),
});

/** A flannel network as the plugin that flannel delegates to sees it. */
export interface DelegateConfig {
  readonly file: NetworkFile;
  /** The subnets that flannel divides among all nodes. Empty if flannel's subnet file is missing. */
  readonly clusterSubnets: readonly Prefix[];
  readonly notes: readonly string[];
}

/**
 * Builds the configuration that flannel passes to its delegate plugin. `nodeSubnets` supplies this node's subnets if
 * flannel's subnet file is missing. Code: `input`.
 */
export function buildDelegateConfig(
  file: NetworkFile,
  nodeSubnets: readonly Prefix[],
): Result<DelegateConfig> {
  const { path } = file;
  const parsedPlugin = parseWithSchema(flannelPluginSchema, file.main, path, 'flannel');
  if (!parsedPlugin.ok) return parsedPlugin;
  const { subnetFile, delegate, capabilities, runtimeConfig } = parsedPlugin.value;
  if ('ipam' in delegate)
    return refuseBadFile(path, 'flannel rejects delegate.ipam: write it beside delegate');
  const hasFile = existsSync(subnetFile);
  const env = readEnvironment(subnetFile, hasFile);
  if (!env.ok) return env;
  const { FLANNEL_SUBNET, FLANNEL_IPV6_SUBNET, FLANNEL_MTU: mtu, FLANNEL_IPMASQ } = env.value;
  const subnets = hasFile
    ? [FLANNEL_SUBNET, FLANNEL_IPV6_SUBNET].flatMap((each) => each?.prefix ?? [])
    : nodeSubnets;
  if (subnets.length === 0)
    return refuseBadFile(
      path,
      hasFile
        ? `flannel's ${subnetFile} has no FLANNEL_SUBNET`
        : `flannel takes the subnet from ${subnetFile}, which does not exist: pass this host's subnet with --subnet`,
    );
  const tooSmallSubnet = hasFile ? subnets.find((each) => sizeOf(each) < 4n) : undefined;
  if (tooSmallSubnet !== undefined)
    return refuseBadFile(
      subnetFile,
      `subnet ${formatPrefix(tooSmallSubnet)} is too small for host-local`,
    );
  if (hasFile && (mtu === undefined || FLANNEL_IPMASQ === undefined))
    return refuseBadFile(path, `flannel's ${subnetFile} must have FLANNEL_MTU and FLANNEL_IPMASQ`);
  const clusterSubnets = [...env.value.FLANNEL_NETWORK, ...env.value.FLANNEL_IPV6_NETWORK];
  const ipamFields = normalizeKeys(file.ipam, ['routes', 'ranges']);
  if (!ipamFields.ok) return refuseBadFile(path, `ipam ${ipamFields.error.message}`);
  const routes = ipamFields.value['routes'] ?? [];
  const clusterRoutes = clusterSubnets.map((each) => ({ dst: formatPrefix(each) }));
  const ipam = {
    ...ipamFields.value,
    ranges: subnets.map((each) => [{ subnet: formatPrefix(each) }]),
    routes: Array.isArray(routes) ? [...routes, ...clusterRoutes] : routes,
  };
  const type = delegate['type'] ?? 'bridge';
  const ipMasq = FLANNEL_IPMASQ === undefined ? undefined : FLANNEL_IPMASQ !== 'true';
  const isGateway = type === 'bridge' ? true : undefined;
  const main: Fields = { type, mtu, ipMasq, isGateway, ...delegate, capabilities, runtimeConfig };
  const notes = [
    ...replacementNotes(String(type), FLANNEL_IPMASQ !== 'false'),
    ...(hasFile
      ? []
      : [
          `${subnetFile} does not exist, so the mtu, ipMasq and cluster route that flannel takes from it are not carried over: add them to the new file`,
        ]),
  ];
  return ok({ file: { ...file, main, ipam }, clusterSubnets, notes });
}

/** Says what replaces flannel. If flanneld masquerades, the network's own `ipMasq` is off, and the agent must take that over. */
function replacementNotes(delegate: string, isMasquerading: boolean): readonly string[] {
  const successor = isMasquerading
    ? '--routes and --forwarding on, which replace its routes and its masquerading'
    : '--routes, which replaces its routes';
  return [
    `the flannel plugin is replaced by the ${delegate} plugin that it calls. Stop flannel's installer (or k3s) from writing this file again`,
    `keep flanneld until the migration has ended and every agent runs with ${successor}`,
  ];
}

function readEnvironment(path: string, exists: boolean): Result<z.output<typeof envSchema>> {
  const text = exists ? readText(path, 'configuration file') : ok('');
  if (!text.ok) return text;
  const pairs = text.value.split(/[\r\n]/).map((line) => line.trim().split(/=(.*)/, 2));
  return parseWithSchema(envSchema, Object.fromEntries(pairs), path, '');
}
