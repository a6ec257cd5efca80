/** Reads the `aliases` capability, in which Podman passes a container's further names for each network. */
import type { AttachContext } from '@hedgerow/core/internal/claims';
import { isObject, type JsonObject } from './fields.ts';

/** Returns the aliases on this network. It skips malformed ones, because a name must not keep a container from starting. */
export function readAliases({ name, runtimeConfig }: JsonObject): Pick<AttachContext, 'aliases'> {
  const byNetwork = isObject(runtimeConfig) ? runtimeConfig['aliases'] : undefined;
  const rawAliases = isObject(byNetwork) ? byNetwork[String(name)] : undefined;
  if (!Array.isArray(rawAliases)) return {};
  const aliases = rawAliases.filter(
    (each) => typeof each === 'string' && /^[\w.-]{1,253}$/.test(each),
  );
  return aliases.length === 0 ? {} : { aliases };
}
