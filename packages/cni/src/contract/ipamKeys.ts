/**
 * Rejects keys about addressing that belong to other plugins, are misspelled or are misplaced. Ignoring them could give
 * a container an address of the wrong network.
 */
import { ok } from '@hedgerow/core';
import { type CniResult, cniError } from './errors.ts';
import { isObject, isWithinOneTypo, type JsonObject, normalizeKey, readObject } from './fields.ts';
import { hasRanges } from './ranges.ts';

const knownKeys: readonly string[] = [
  'type',
  'pools',
  'poolsByNamespace',
  'allowedPools',
  'stickyName',
  'previousAddress',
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
];

const usePoolsAdvice = 'addresses come from the pools in `ipam.pools`';
const useIpsAdvice = 'request an address with the `ips` capability or `args.cni.ips`';

/**
 * Patterns for the keys of host-local, whereabouts, static, Calico and Spiderpool, each with what to write instead.
 * They match keys normalized by `normalizeKey`, because Go plugins ignore case. The first match counts. Keys that begin like
 * `pools` or `allowedPools` are left to the check for typos.
 */
const foreignKeyAdvice: readonly (readonly [RegExp, string])[] = [
  [/^(exclud|omit)/, 'write `exclude`'],
  [/^((ip)?address(es)?|ips?)$/, useIpsAdvice],
  [/^fall(back|over)/, 'write `fallbackPools`, as in {"POOL": ["NEXT"]}'],
  [
    /^(ip)?range/,
    `${usePoolsAdvice}; limit a pool with \`hedgerow pool set NAME range=FIRST-LAST\`, or this network with \`exclude\``,
  ],
  [/^(?!pools|allowed).*(range|subnet|cidr|pool)/, usePoolsAdvice],
];

/** Keys of `ipam` that no main plugin has, so they would be ignored outside `ipam`. */
const ipamOnlyKeys = [
  'pools',
  'poolsByNamespace',
  'allowedPools',
  'exclude',
  'staticAddresses',
  'fallbackPools',
] as const;

/** Refuses the first key that it would be harmful to ignore. */
export function checkIpamKeys(config: JsonObject): CniResult<undefined> {
  // Refuse `ipam` in another letter case. A Go main plugin accepts `IPAM`, but this plugin would see no settings.
  const miscasedKey = Object.keys(config).find(
    (key) => key !== 'ipam' && normalizeKey(key) === 'ipam',
  );
  if (miscasedKey !== undefined)
    return cniError('config', `hedgerow-ipam does not read ${miscasedKey}`, 'write `ipam`');
  const ipam = readObject(config.ipam, 'ipam');
  if (!ipam.ok) return ipam;
  const misplacedKey = ipamOnlyKeys.find((key) => config[key] !== undefined);
  if (misplacedKey !== undefined)
    return cniError('config', `${misplacedKey} is outside ipam`, `move it into \`ipam\``);
  // Refuse `ipRanges`, which a runtime passes for host-local if the network has that capability.
  if (isObject(config.runtimeConfig) && config.runtimeConfig.ipRanges !== undefined)
    return cniError(
      'config',
      'hedgerow-ipam does not support runtimeConfig.ipRanges',
      usePoolsAdvice,
    );
  // host-local's bounds have a meaning only together with a subnet.
  const hostLocalKeys = [
    'subnet',
    'ranges',
    ...(hasRanges(ipam.value) ? ['rangeStart', 'rangeEnd', 'ipRange'] : []),
  ];
  for (const key of Object.keys(ipam.value)) {
    if (knownKeys.includes(key) || hostLocalKeys.includes(key)) continue;
    const intendedKey = hostLocalKeys.find((known) => normalizeKey(key) === normalizeKey(known));
    if (intendedKey !== undefined) return unknownKeyError(key, `write \`${intendedKey}\``);
    const similarKey = [...hostLocalKeys, ...knownKeys].find((known) =>
      isWithinOneTypo(normalizeKey(key), normalizeKey(known)),
    );
    const foreignKeyMatch = foreignKeyAdvice.find(([keys]) => keys.test(normalizeKey(key)));
    const advice =
      foreignKeyMatch?.[1] ??
      (similarKey && `write \`${similarKey}\``) ??
      routingAdvice(key, ipam.value[key], config);
    if (advice !== undefined) return unknownKeyError(key, advice);
  }
  return ok(undefined);
}

function unknownKeyError(key: string, advice: string): CniResult<never> {
  return cniError('config', `ipam.${key} is not a key of hedgerow-ipam`, advice);
}

/**
 * Returns advice for an unknown key of `ipam` that seems to concern routing. Returns undefined if the key is a comment,
 * is empty or false, or has the same value outside `ipam`.
 */
function routingAdvice(key: string, value: unknown, config: JsonObject): string | undefined {
  const isRouting = /^(?!.*(comment|note))(?=[a-z]).*(gateway|gw$|route|masq)/i.test(key);
  if (!isRouting || !value || String(value) === '' || config[key] === value) return undefined;
  if (/^(is|ipmasq)/i.test(key)) return 'the main plugin reads it: move it out of `ipam`';
  return 'write `gateway`, or `routes` with `dst` and `gw`';
}
