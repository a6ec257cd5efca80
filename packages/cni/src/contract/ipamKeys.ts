/**
 * Keys that are not ours, or not in their place, and say where addresses come from: in the words of other plugins, or by a slip
 * of the pen. Were they ignored, a container would come up with an address of another network.
 */
import { ok } from '@hedgerow/core';
import { type CniResult, cniError } from './errors.ts';
import { isObject, isSlip, type JsonObject, plain, readObject } from './fields.ts';

const ours = [
  'type',
  'pools',
  'poolsByNamespace',
  'allowedPools',
  'stickyName',
  'routes',
  'dns',
  'gateway',
  'subnets',
  'staticAddresses',
  'fallbackPools',
  'exclude',
  'waitMs',
  'notReadyWhenFull',
  'runDir',
] as const;

const poolsInstead = 'addresses come from the pools in `ipam.pools`';
const requestInstead = 'request an address with the `ips` capability or `args.cni.ips`';

/**
 * Keys of host-local, whereabouts, static, Calico and Spiderpool, as `plain` has them; what to write instead. Plugins in Go take
 * keys in any case. The first that fits counts; slips in our own keys that begin like `pools` or `allowedPools` are told as such.
 */
const others: readonly (readonly [RegExp, string])[] = [
  [/^(exclud|omit)/, 'write `exclude`'],
  [/^((ip)?address(es)?|ips?)$/, requestInstead],
  [/^fall(back|over)/, 'write `fallbackPools`, as in {"POOL": ["NEXT"]}'],
  [
    /^(ip)?range/,
    `${poolsInstead}; limit a pool with \`hedgerow pool set NAME range=FIRST-LAST\`, or this network with \`exclude\``,
  ],
  [/^(?!pools|allowed).*(range|subnet|cidr|pool)/, poolsInstead],
];

/** Of our keys those that no main plugin has: beside `ipam` nobody reads them. */
const onlyInside = [
  'pools',
  'poolsByNamespace',
  'allowedPools',
  'exclude',
  'staticAddresses',
  'fallbackPools',
] as const;

/** Refuses the first key that would be ignored to the harm of whoever wrote it. */
export function checkIpamKeys(config: JsonObject): CniResult<undefined> {
  // The main plugin reads it, whatever its letters, and so runs this one: with nothing of what stands there.
  const shouted = Object.keys(config).find((key) => key !== 'ipam' && plain(key) === 'ipam');
  if (shouted !== undefined)
    return cniError('config', `hedgerow-ipam does not read ${shouted}`, 'write `ipam`');
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const outside = onlyInside.find((key) => config[key] !== undefined);
  if (outside !== undefined)
    return cniError('config', `${outside} is outside ipam`, `move it into \`ipam\``);
  // CNI conventions: for host-local, where the network has this capability.
  if (isObject(config.runtimeConfig) && config.runtimeConfig.ipRanges !== undefined)
    return cniError(
      'config',
      'hedgerow-ipam does not support runtimeConfig.ipRanges',
      poolsInstead,
    );
  for (const key of Object.keys(ipam.value)) {
    if (ours.some((known) => known === key)) continue;
    const near = ours.find((known) => isSlip(plain(key), plain(known)));
    const other = others.find(([keys]) => keys.test(plain(key)));
    const instead =
      other?.[1] ?? (near && `write \`${near}\``) ?? routingAdvice(key, ipam.value[key], config);
    if (instead !== undefined)
      return cniError('config', `ipam.${key} is not a key of hedgerow-ipam`, instead);
  }
  return ok(undefined);
}

/** Any other key about routing, unless it is off, a comment, or also stands beside `ipam` for the main plugin. */
function routingAdvice(key: string, value: unknown, config: JsonObject): string | undefined {
  const isRouting = /^(?!.*(comment|note))(?=[a-z]).*(gateway|gw$|route|masq)/i.test(key);
  if (!isRouting || !value || String(value) === '' || config[key] === value) return undefined;
  if (/^(is|ipmasq)/i.test(key)) return 'the main plugin reads it: move it out of `ipam`';
  return 'write `gateway`, or `routes` with `dst` and `gw`';
}
