// Error messages for strings that are not valid addresses or prefixes. Runs only on refused input.

import { readIpv4 } from './ipv4.ts';

const maxQuotedLength = 60;

/**
 * Quotes a string for an error message, escapes control characters and truncates long input. Other values are described
 * by their type.
 */
export function quote(text: unknown): string {
  if (Array.isArray(text)) return 'a list';
  if (typeof text === 'object' && text !== null) return 'an object';
  if (typeof text !== 'string') return typeof text === 'function' ? 'a function' : String(text);
  return JSON.stringify(
    text.length > maxQuotedLength ? `${text.slice(0, maxQuotedLength)}...` : text,
  );
}

/** Explains why a string is not a valid address. */
export function explainAddress(text: string): string {
  const quoted = quote(text);
  const slash = text.indexOf('/');
  if (slash >= 0) return `${quoted} has a prefix length; write the address alone`;
  const problem = text.includes(':') ? ipv6Problem(text) : ipv4Problem(text);
  return `${quoted} is not an IP address: ${problem}`;
}

function ipv6Problem(text: string): string {
  if (text.includes('%')) return 'a zone id is valid on one host only; remove "%" and what follows';
  if (text.startsWith('[')) return 'write it without brackets and port';
  return 'IPv6 has eight groups of up to four hexadecimal digits, and "::" once for groups of zeros, as in fd00::1';
}

function ipv4Problem(text: string): string {
  const octets = text.split('.', 5);
  const paddedOctet = octets.find((octet) => /^0\d/.test(octet));
  if (paddedOctet !== undefined && readIpv4(octets.map(dropZeros).join('.')) !== undefined) {
    return `${quote(paddedOctet)} has a leading zero, which some programs read as octal; remove the zero`;
  }
  return 'write four numbers from 0 to 255 as in 10.0.0.1, or IPv6 as in fd00::1';
}

function dropZeros(octet: string): string {
  return octet.replace(/^0+(?=\d)/, '');
}
