/**
 * The types of option values. Each has a schema, and may accept other spellings that have only one meaning. These are rewritten for
 * flags, the environment and the file alike. Any other value passes through unchanged, and the schema rejects it.
 */
import { isAbsolute } from 'node:path';
import { formatAddress, parseAddress } from '@hedgerow/core/address';
import { parseDuration } from '@hedgerow/core/internal/pool';
import * as z from 'zod';
import { parseAgentAddress } from '../../member/transport/agentAddress.ts';
import { listenMultiaddrs, multiaddrOf } from '../../support/hostPort.ts';

/** How an option's text becomes a `T`. */
export interface ValueType<T> {
  readonly kind: 'text' | 'list' | 'count' | 'switch';
  /** The placeholder in help texts; a switch has none. */
  readonly value?: string;
  readonly schema: z.ZodType<T>;
  /** Rewrites a string for the schema. Undefined turns the option off. */
  readonly normalize?: (text: string) => string | undefined;
  /** The separator between the entries of a list in an environment variable. Default: a comma. */
  readonly separator?: string;
}

/** How much the agent logs to stderr. */
export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

const agentPort = '4710';

/**
 * The shortest hold-down. Plugins stop allocating when the agent has been silent for half the hold-down, so that half
 * must exceed the 1 s between the agent's heartbeats in the run directory.
 */
const minHoldDownMs = 4_000;

/** The longest path of a run directory. With `/api.sock` and a NUL, it must fit a socket's 108 bytes (unix(7)). */
const maxRunDirBytes = 107 - '/api.sock'.length;

function tooLongText({ input }: { readonly input?: unknown }): string {
  const length = Buffer.byteLength(String(input));
  return `is ${length} bytes long, and the limit is ${maxRunDirBytes} because the run directory contains the agent's Unix socket. Choose a shorter path`;
}

function isMultiaddr(text: string): boolean {
  try {
    parseAgentAddress(text);
    return true;
  } catch {
    return false;
  }
}

const directorySchema = z.string().refine(isAbsolute, 'must be an absolute path');
export const multiaddrSchema: z.ZodType<string> = z
  .string()
  .max(256, 'must have at most 256 characters')
  .refine(
    isMultiaddr,
    'must be HOST:PORT or a multiaddr, such as 192.0.2.1:4710, [2001:db8::1]:4710 or /ip4/192.0.2.1/tcp/4710',
  );
/** The schema of an IP address, which yields its canonical form. */
export const address: z.ZodType<string> = z.string().transform((text, context) => {
  const parsed = parseAddress(text);
  if (parsed.ok) return formatAddress(parsed.value);
  context.addIssue('must be an IP address without a prefix length');
  return z.NEVER;
});
/** The schema of a host and port to listen on. A port without a host means all interfaces. */
const endpointSchema = z
  .string()
  .regex(
    /^(\[[0-9a-f:]+\]|[^\s:]*):\d{1,5}$/i,
    'must be HOST:PORT (such as 127.0.0.1:9470), :PORT for all interfaces, or off',
  )
  .refine((text) => !(Number(text.split(':').at(-1)) > 65_535), 'must have a port from 0 to 65535');
/** The schema of a duration such as `5s`, which yields milliseconds. */
const durationSchema = z.string('must be a duration, such as 5s').transform((text, context) => {
  const ms = parseDuration(text);
  if (ms !== undefined && ms >= 1000) return ms;
  context.addIssue('must be a duration of at least 1s with a unit, such as 90s, 5m or 1h30m');
  return z.NEVER;
});

/** Returns the type of an option that takes one string. `value` is its placeholder in help texts. */
export function singleValueType<T>(value: string, schema: z.ZodType<T>): ValueType<T> {
  return { kind: 'text', value, schema };
}

/** A repeatable option. */
export function listType(value: string, schema: z.ZodType<string[]>): ValueType<string[]> {
  return { kind: 'list', value, schema };
}

/** A whole number from `min` to `max`. */
export function countType(min: number, max: number): ValueType<number> {
  return { kind: 'count', value: 'n', schema: z.int().min(min).max(max) };
}

/** A whole number from 0 to `max`, or `auto`. */
export function countOrAutoType(max: number): ValueType<number | 'auto'> {
  const problem = `must be "auto" or a whole number from 0 to ${max}`;
  const schema = z.union([countType(0, max).schema, z.literal('auto')], problem);
  return { kind: 'count', value: 'n', schema };
}

/** A name of at most `max` characters. */
export function labelType(value: string, max: number): ValueType<string> {
  const problem = `must be at most ${max} letters, digits, ".", "_" or "-"`;
  return singleValueType(value, z.string().regex(new RegExp(`^[\\w.-]{0,${max}}$`), problem));
}

/** A list that this node announces. Other members reject one with more than 64 entries. */
export function announcedListType(value: string, entry: z.ZodType<string>): ValueType<string[]> {
  return listType(value, z.array(entry).max(64, 'must have at most 64 entries'));
}

export const stateDirType: ValueType<string> = singleValueType('dir', directorySchema);
export const runDirType: ValueType<string> = singleValueType(
  'dir',
  directorySchema.refine((path) => Buffer.byteLength(path) <= maxRunDirBytes, {
    error: tooLongText,
  }),
);
export const durationType: ValueType<number> = singleValueType('time', durationSchema);
export const holdDownType: ValueType<number> = singleValueType(
  'time',
  durationSchema.refine(
    (ms) => ms >= minHoldDownMs,
    `must be at least ${minHoldDownMs / 1000}s: the plugin stops allocating when the agent has been silent for half of the hold-down`,
  ),
);
export const listenEndpointType: ValueType<string> = {
  ...singleValueType('host:port', endpointSchema),
  normalize: normalizeEndpoint,
};
export const onOffType: ValueType<'on' | 'off'> = {
  ...singleValueType('mode', z.enum(['on', 'off'])),
  normalize: normalizeOnOff,
};
export const forwardingType: ValueType<'on' | 'accept' | 'off'> = {
  ...singleValueType('mode', z.enum(['on', 'accept', 'off'])),
  normalize: normalizeOnOff,
};
export const logLevelType: ValueType<LogLevel> = {
  ...singleValueType('level', z.enum(['debug', 'info', 'warn', 'error', 'silent'])),
  normalize: (text) =>
    undefinedIfOff(text)
      ?.toLowerCase()
      .replace(/(?<=^warn)ing$/, '') ?? 'silent',
};

/** True for `true`, `yes`, `on` and the like, false for their opposites, undefined for anything else. */
export function parseBoolean(value: unknown): boolean | undefined {
  const text = typeof value === 'object' ? '' : String(value).trim();
  if (/^(1|true|yes|on|enabled?)$/i.test(text)) return true;
  return /^(0|false|no|off|none|disabled?)$/i.test(text) ? false : undefined;
}

function normalizeOnOff(text: string): string {
  const isOn = parseBoolean(text);
  return isOn === undefined ? text : isOn ? 'on' : 'off';
}

/** Returns the text, or undefined if it is a word such as `off`, which turns the option off. */
export function undefinedIfOff(text: string): string | undefined {
  return parseBoolean(text) === false && text !== '0' ? undefined : text;
}

type KeyedValueType = ValueType<unknown> & { readonly key: string };

/**
 * Converts an option's value to its canonical form. `listen` is the canonical value of the option `listen`, which
 * supplies the default port for `advertise`.
 */
export function canonicalValue(option: KeyedValueType, value: unknown, listen: unknown): unknown {
  const { kind, normalize } = option;
  if (kind === 'switch') return parseBoolean(value) ?? value;
  if (kind === 'list') return Array.isArray(value) ? canonicalList(option, value, listen) : value;
  if (typeof value !== 'string') return value;
  if (kind === 'count') return /^\s*\d+\s*$/.test(value) ? Number(value) : value;
  return normalize === undefined ? value : normalize(value.trim());
}

function canonicalList(
  { key, separator }: KeyedValueType,
  entries: readonly unknown[],
  listen: unknown,
): readonly unknown[] {
  return entries.flatMap((entry) => {
    if (typeof entry !== 'string' || separator !== undefined) return [entry];
    const texts = entry.split(/[\s,]+/).filter((text) => text !== '');
    // Keep an empty argument, so that the schema rejects it. It is usually an unset shell variable.
    if (texts.length === 0) return [entry];
    if (key === 'listen') return texts.flatMap((text) => listenMultiaddrs(text, agentPort));
    if (key === 'peer') return texts.map((text) => multiaddrOf(text, agentPort));
    if (key !== 'advertise') return texts;
    const port = /\/tcp\/(\d+)/.exec(String(listen))?.[1] ?? agentPort;
    return texts.map((text) => multiaddrOf(text, port));
  });
}

function normalizeEndpoint(text: string): string | undefined {
  if (text === '' || undefinedIfOff(text) === undefined) return undefined;
  return text.replace(/^http:\/\/(.*?)\/?$/i, '$1');
}
