/** Reads host-local's `ipam.subnet` and `ipam.ranges`, with which a network names its pools by their prefixes. */
import { ok } from '@hedgerow/core';
import {
  type Address,
  contains,
  covers,
  enclosingPrefix,
  formatPrefix,
  lastAddress,
  type Prefix,
  parseAddress,
  parsePrefix,
} from '@hedgerow/core/address';
import { prefixesOf, type Span, spanOf } from '@hedgerow/core/internal/spans';
import { type CniResult, cniError } from './errors.ts';
import { badField, isObject, type JsonObject, readText } from './fields.ts';

/** A subnet, and the part of it in which the network allocates. */
export interface Range {
  /** Where the range is written, such as `ipam.ranges[0][1]`. */
  readonly field: string;
  readonly subnet: Prefix;
  /** The addresses from `rangeStart` to `rangeEnd`, or those of `ipRange`. Undefined for the whole subnet. */
  readonly bounds: Span | undefined;
  /** The keys that set `bounds`, for messages. */
  readonly boundKeys: string;
  /** The same addresses as prefixes, or the whole subnet. */
  readonly allowed: readonly Prefix[];
  readonly gateway: Address | undefined;
}

/** A container gets one address from each set, out of any of its ranges. */
export type RangeSets = readonly (readonly Range[])[];

const rangeKeys: readonly string[] = ['subnet', 'rangeStart', 'rangeEnd', 'ipRange', 'gateway'];

/** True if `ipam` names its pools as host-local does. */
export function hasRanges({ subnet, ranges }: JsonObject): boolean {
  return subnet !== undefined || ranges !== undefined;
}

/** Reads the sets in host-local's order, `subnet` first. Returns undefined if the network has neither key. */
export function readRangeSets(ipam: JsonObject): CniResult<RangeSets | undefined> {
  if (!hasRanges(ipam)) return ok(undefined);
  const keysCheck = checkKeysBesideRanges(ipam);
  if (!keysCheck.ok) return keysCheck;
  const listedRangeSets = readRangesField(ipam.ranges ?? []);
  if (!listedRangeSets.ok) return listedRangeSets;
  if (ipam.subnet === undefined)
    return listedRangeSets.value.length > 0
      ? listedRangeSets
      : badField('ipam.ranges', rangeSetsRule);
  const gateway = ipam.gateway === 'none' ? undefined : ipam.gateway;
  const first = readRange({ ...ipam, gateway }, 'ipam');
  return first.ok ? ok([[first.value], ...listedRangeSets.value]) : first;
}

function checkKeysBesideRanges(ipam: JsonObject): CniResult<undefined> {
  const rangeKey = ipam.subnet === undefined ? 'ranges' : 'subnet';
  const conflictingKey = ['pools', 'fallbackPools', 'subnets'].find((key) => ipam[key]);
  if (conflictingKey !== undefined)
    return cniError(
      'config',
      `ipam.${rangeKey} conflicts with ipam.${conflictingKey}`,
      'keep one of them',
    );
  const misplacedKey = rangeKeys.find((key) => ipam[key] && ipam[key] !== 'none');
  if (rangeKey === 'ranges' && misplacedKey !== undefined)
    return cniError(
      'config',
      `ipam.${misplacedKey} is outside ipam.ranges`,
      'move it into its range',
    );
  if (!ipam.resolvConf) return ok(undefined);
  const advice = 'write its settings into `ipam.dns`, as in {"nameservers": ["192.0.2.53"]}';
  return cniError('config', 'hedgerow-ipam does not support ipam.resolvConf', advice);
}

const rangeSetsRule = 'a list of lists of ranges, as in [[{"subnet": "10.244.0.0/16"}]]';

function readRangesField(value: unknown): CniResult<RangeSets> {
  const isRangeSet = (set: unknown): set is JsonObject[] =>
    Array.isArray(set) && set.length > 0 && set.every(isObject);
  if (!Array.isArray(value) || !value.every(isRangeSet))
    return badField('ipam.ranges', rangeSetsRule);
  const sets: (readonly Range[])[] = [];
  for (const [at, rawRanges] of value.entries()) {
    const set = readRangeSet(rawRanges, `ipam.ranges[${at}]`);
    if (!set.ok) return set;
    sets.push(set.value);
  }
  return ok(sets);
}

function readRangeSet(
  rawRanges: readonly JsonObject[],
  field: string,
): CniResult<readonly Range[]> {
  const set: Range[] = [];
  for (const [at, fields] of rawRanges.entries()) {
    const unknownKey = Object.keys(fields).find(
      (key) => !rangeKeys.includes(key) && !isComment(key),
    );
    if (unknownKey !== undefined) {
      const msg = `${field}[${at}].${unknownKey} is not a key of a range`;
      return cniError('config', msg, `write only ${rangeKeys.join(', ')}`);
    }
    const range = readRange(fields, `${field}[${at}]`);
    if (!range.ok) return range;
    set.push(range.value);
  }
  if (set.every(({ subnet }) => subnet.family === set[0]?.subnet.family)) return ok(set);
  return cniError('config', `${field} mixes IPv4 and IPv6`, 'give each family a list of its own');
}

function isComment(key: string): boolean {
  return /^[^a-z]|comment|note|description/i.test(key);
}

function readRange(fields: JsonObject, field: string): CniResult<Range> {
  if (typeof fields.subnet !== 'string') return badField(`${field}.subnet`, "a pool's prefix");
  const parsed = parsePrefix(fields.subnet);
  if (!parsed.ok) return cniError('config', `${field}.subnet is not valid`, parsed.error.message);
  const subnet = parsed.value;
  const { family } = subnet;
  const bounds = readBounds(fields, field, subnet);
  if (!bounds.ok) return bounds;
  const gateway = readAddress(fields.gateway, `${field}.gateway`);
  if (!gateway.ok) return gateway;
  if (gateway.value && gateway.value.family !== family)
    return badField(`${field}.gateway`, `an IPv${family} address`);
  const allowed = bounds.value ? prefixesOf(bounds.value) : [subnet];
  const boundKeys = fields.rangeStart || fields.rangeEnd ? 'rangeStart and rangeEnd' : 'ipRange';
  return ok({ field, subnet, bounds: bounds.value, boundKeys, allowed, gateway: gateway.value });
}

/** `rangeStart` and `rangeEnd` take precedence over `ipRange`, because host-local reads only them. */
function readBounds(
  fields: JsonObject,
  field: string,
  subnet: Prefix,
): CniResult<Span | undefined> {
  const ipRange = readIpRange(fields.ipRange, `${field}.ipRange`, subnet);
  if (!ipRange.ok) return ipRange;
  const start = readRangeBound(fields.rangeStart, `${field}.rangeStart`, subnet);
  if (!start.ok) return start;
  const end = readRangeBound(fields.rangeEnd, `${field}.rangeEnd`, subnet);
  if (!end.ok) return end;
  if (start.value === undefined && end.value === undefined)
    return ok(ipRange.value && spanOf(ipRange.value));
  const first = (start.value ?? subnet).value;
  const last = (end.value ?? lastAddress(subnet)).value;
  if (first > last) return badField(`${field}.rangeEnd`, 'at or after rangeStart');
  return ok({ family: subnet.family, first, last });
}

/** nerdctl stores its `--ip-range` here as it was typed, so the prefix may have host bits. */
function readIpRange(value: unknown, field: string, subnet: Prefix): CniResult<Prefix | undefined> {
  const text = readText(value, field);
  if (!text.ok) return text;
  if (text.value === undefined) return ok(undefined);
  const [, first = '', length] = /^(.+)\/(\d{1,3})$/.exec(text.value.trim()) ?? [];
  const address = parseAddress(first);
  const prefix = address.ok ? enclosingPrefix(address.value, Number(length)) : undefined;
  if (prefix?.length === Number(length) && covers(subnet, prefix)) return ok(prefix);
  return badField(field, `a prefix inside ${formatPrefix(subnet)}`);
}

function readRangeBound(
  value: unknown,
  field: string,
  subnet: Prefix,
): CniResult<Address | undefined> {
  const bound = readAddress(value, field);
  if (!bound.ok || bound.value === undefined || contains(subnet, bound.value)) return bound;
  return badField(field, `inside ${formatPrefix(subnet)}`);
}

function readAddress(value: unknown, field: string): CniResult<Address | undefined> {
  const text = readText(value, field);
  if (!text.ok) return text;
  if (text.value === undefined) return ok(undefined);
  const parsed = parseAddress(text.value);
  return parsed.ok ? parsed : cniError('config', `${field} is not valid`, parsed.error.message);
}
