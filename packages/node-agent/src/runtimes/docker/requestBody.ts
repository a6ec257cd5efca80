import { ok, type Result } from '@hedgerow/core';
import { enclosingPrefix, type Prefix, parseAddress, parsePrefix } from '@hedgerow/core/address';
/** Reads fields of Docker's request bodies, without assuming their types. */

/** The body of a call, or a part of it. */
export type RequestBody = Readonly<Record<string, unknown>>;

/** The string in field `name`, or '' if it is missing or not a string. */
export function stringField(body: RequestBody, name: string): string {
  const value = body[name];
  return typeof value === 'string' ? value : '';
}

/** The object in field `name`. Empty if it is missing or `null`, which Docker sends for no options. */
export function objectField(body: RequestBody, name: string): RequestBody {
  const value = body[name];
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

/**
 * Like `parsePrefix`, but clears host bits, as Docker's own allocator does: `10.0.0.1/24` is `10.0.0.0/24`. Docker
 * passes prefixes on as the user typed them.
 */
export function parseMaskedPrefix(text: string): Result<Prefix> {
  const parsed = parsePrefix(text);
  if (parsed.ok || parsed.error.code !== 'host-bits') return parsed;
  const [start = '', length] = text.split('/');
  const address = parseAddress(start);
  return address.ok ? ok(enclosingPrefix(address.value, Number(length))) : parsed;
}
