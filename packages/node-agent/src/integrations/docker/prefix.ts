/** Prefixes as Docker passes them on: as the user typed them. */
import { ok, type Result } from '@hedgerow/core';
import { enclosingPrefix, type Prefix, parseAddress, parsePrefix } from '@hedgerow/core/address';

/** Like `parsePrefix`, but clears host bits, as Docker's own allocator does: `10.0.0.1/24` is `10.0.0.0/24`. */
export function parseMasked(text: string): Result<Prefix> {
  const parsed = parsePrefix(text);
  if (parsed.ok || parsed.error.code !== 'host-bits') return parsed;
  const [start = '', length] = text.split('/');
  const address = parseAddress(start);
  return address.ok ? ok(enclosingPrefix(address.value, Number(length))) : parsed;
}
