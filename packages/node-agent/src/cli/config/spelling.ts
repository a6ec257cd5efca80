/**
 * Rewrites a value that has only one meaning into the form that the schema expects, whether it comes from a flag, the
 * environment or the file. Any other value passes through unchanged, and the schema rejects it.
 */
import { parseAddress } from '@hedgerow/core/address';
import type { OptionSpec } from './options.ts';

const agentPort = '4710';

/** True for `true`, `yes`, `on` and the like, false for their opposites, undefined for anything else. */
export function truthOf(value: unknown): boolean | undefined {
  const text = typeof value === 'object' ? '' : String(value).trim();
  if (/^(1|true|yes|on|enabled?)$/i.test(text)) return true;
  return /^(0|false|no|off|none|disabled?)$/i.test(text) ? false : undefined;
}

function onOrOff(text: string): string {
  const isOn = truthOf(text);
  return isOn === undefined ? text : isOn ? 'on' : 'off';
}

/** Spellings of single options, by key. Undefined turns the option off. */
const spellings: Readonly<Record<string, (text: string) => string | undefined>> = {
  'log-level': (text) =>
    truthOf(text) === false && text !== '0'
      ? 'silent'
      : text.toLowerCase().replace(/(?<=^warn)ing$/, ''),
  routes: (text) => (truthOf(text) === false ? 'none' : text.toLowerCase()),
  'preserve-source': onOrOff,
  'leak-collection': onOrOff,
  'probe-addresses': onOrOff,
  'hold-down-probe': onOrOff,
  http: endpointOf,
  // The live map prints its URL, which needs a host.
  ui: (text) => endpointOf(text)?.replace(/^:(?=\d+$)/, '0.0.0.0:'),
  rejoin: unlessOff,
  'forget-after': unlessOff,
};

function unlessOff(text: string): string | undefined {
  return truthOf(text) === false && text !== '0' ? undefined : text;
}

/** The canonical form of a value. `listen`: the canonical listen addresses, whose port `advertise` defaults to. */
export function canonicalValue(option: OptionSpec, value: unknown, listen: unknown): unknown {
  const { key, kind } = option;
  if (kind === 'switch') return truthOf(value) ?? value;
  if (kind === 'list') return Array.isArray(value) ? canonicalList(option, value, listen) : value;
  if (typeof value !== 'string') return value;
  if (kind === 'count') return /^\s*\d+\s*$/.test(value) ? Number(value) : value;
  const spelling = spellings[key];
  return spelling === undefined ? value : spelling(value.trim());
}

function canonicalList(
  { key, separator }: OptionSpec,
  entries: readonly unknown[],
  listen: unknown,
): readonly unknown[] {
  return entries.flatMap((entry) => {
    if (typeof entry !== 'string' || separator !== undefined) return [entry];
    const texts = entry.split(/[\s,]+/).filter((text) => text !== '');
    // An empty argument is usually an unset shell variable: the schema rejects it.
    if (texts.length === 0) return [entry];
    if (key === 'listen') return texts.flatMap(listenAddresses);
    if (key === 'peer') return texts.map((text) => multiaddrOf(text, agentPort));
    if (key !== 'advertise') return texts;
    const port = /\/tcp\/(\d+)/.exec(String(listen))?.[1] ?? agentPort;
    return texts.map((text) => multiaddrOf(text, port));
  });
}

function endpointOf(text: string): string | undefined {
  if (text === '' || (truthOf(text) === false && text !== '0')) return undefined;
  return text.replace(/^http:\/\/(.*?)\/?$/i, '$1');
}

/** A port without a host means all interfaces. */
function listenAddresses(text: string): readonly string[] {
  const port = /^:?(\d+)$/.exec(text)?.[1];
  if (port !== undefined) return [`/ip4/0.0.0.0/tcp/${port}`, `/ip6/::/tcp/${port}`];
  return [multiaddrOf(text.replace(/^localhost(?=:)/, '127.0.0.1'), agentPort)];
}

/** `HOST:PORT`, or an IP address alone. IPv6 needs brackets: the end of `fd00::1:4710` may or may not be a port. */
function multiaddrOf(text: string, defaultPort: string): string {
  const [, inBrackets, bare, port] =
    /^(?:tcp:\/\/)?(?:\[([^\]]+)\]|([\w.-]+))(?::(\d+))?$/.exec(text) ?? [];
  const host = inBrackets ?? bare ?? '';
  const address = parseAddress(host);
  if (address.ok) return `/ip${address.value.family}/${host}/tcp/${port ?? defaultPort}`;
  const isName = bare !== undefined && /[a-z][^.]*\.?$/i.test(bare);
  return isName && port !== undefined ? `/dns/${host}/tcp/${port}` : text;
}
