/**
 * Supports the plugin as the last entry of a CNI chain, in addition to its use as the main plugin's `ipam`. Main
 * plugins do not forward GC, so this is how GC arrives. In that position ADD passes the previous result through, and
 * DEL releases nothing, because it runs first, while the interface is still up.
 */
import { isObject, type JsonObject } from './fields.ts';

const ownPluginType = 'hedgerow-ipam';

/**
 * Returns `prevResult` if the plugin runs as a chain entry, and undefined if it runs as an IPAM plugin. A standalone
 * CHECK or DEL also has a `prevResult`, but only that of a chain lists interfaces.
 */
export function chainedResult(config: JsonObject, verb: string): JsonObject | undefined {
  const { type, prevResult } = config;
  if (type !== ownPluginType || !isObject(prevResult)) return undefined;
  const { interfaces } = prevResult;
  const hasInterfaces = Array.isArray(interfaces) && interfaces.length > 0;
  return verb === 'ADD' || hasInterfaces ? prevResult : undefined;
}
