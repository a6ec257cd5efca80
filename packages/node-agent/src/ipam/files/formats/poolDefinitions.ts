/** The pool definitions of a backup. They have the syntax of `pool add`, and the settings that decide which addresses are allocated. */
import { ok, type Result } from '@hedgerow/core';
import {
  type Pool,
  parsePoolSpec,
  parseProperties,
  withProperties,
} from '@hedgerow/core/internal/pool';

const durableOnly = 'durable=only';

/** Ends the definition of a pool that `openIpam` adds after the founding, so that a restored cluster uses it as a fallback too. */
export const fallbackMark = ',fallback=true';

/** The definition as `pool add` takes it. */
export function withoutFallbackMark(definition: string): string {
  return definition.replace(fallbackMark, '');
}

/** Writes a definition without spaces. That of a grown pool has the gateway and exclusions that it kept from its earlier prefixes. */
export function formatDefinition(pool: Pool): string {
  const listSettings = (['range', 'static', 'exclude'] as const).flatMap((key) =>
    (pool[key] ?? []).map((item) => `${key}=${item}`),
  );
  return [
    `${pool.name}=${pool.prefix}`,
    ...(pool.durable ? [durableOnly] : []),
    ...(pool.gateway ? [`gateway=${pool.gateway}`] : []),
    ...listSettings,
    // An ordinary pool is disabled to move its names to a new cluster, where it must serve again.
    ...(pool.durable && pool.disabled ? ['disabled=true'] : []),
  ].join(',');
}

/** The inverse of `formatDefinition`. Code: `bad-pool`. */
export function parseDefinition(text: string): Result<Pool> {
  const [head = '', ...settings] = withoutFallbackMark(text).split(',');
  const pool = parsePoolSpec(settings.includes(durableOnly) ? `${head},${durableOnly}` : head);
  if (!pool.ok) return pool;
  // Read the settings as changes, because a pool can gain exclusions that a new pool may not have.
  const changes = settings.filter((setting) => setting !== durableOnly);
  const properties = parseProperties(pool.value, changes);
  return properties.ok ? ok(withProperties(pool.value, properties.value)) : properties;
}
