/** Reads from the JSON of a CNI network which plugin allocates with Hedgerow, and from which pools. */
import { overlaps, parsePrefix, prefixOf } from '@hedgerow/core/address';
import type { Pool } from '@hedgerow/core/internal/pool';
import * as z from 'zod';

/** The name of Hedgerow's plugin in a network file. */
export const pluginName = 'hedgerow-ipam';

const pluginSchema = z.looseObject({
  type: z.string(),
  bridge: z.string().optional(),
  ipam: z
    .looseObject({
      type: z.string().optional(),
      pools: z.array(z.string()).optional(),
      runDir: z.string().optional(),
    })
    .optional(),
});
/** A network configuration: a plugin list, or the older form with a single plugin. */
export const networkSchema: z.ZodType<{ name: string; plugins: Plugin[] }> = z.union([
  z.looseObject({ name: z.string(), plugins: z.array(pluginSchema).min(1) }),
  pluginSchema
    .extend({ name: z.string() })
    .transform((one) => ({ name: one.name, plugins: [one] })),
]);

/** One plugin of a network. */
export interface Plugin {
  readonly [key: string]: unknown;
  readonly type: string;
  readonly bridge?: string | undefined;
  readonly ipam?:
    | {
        readonly [key: string]: unknown;
        readonly type?: string | undefined;
        readonly pools?: readonly string[] | undefined;
        readonly runDir?: string | undefined;
      }
    | undefined;
}

/** Returns the plugin that allocates with Hedgerow. Undefined if there is none, or the JSON is no network. */
export function findMainPlugin(json: unknown): Plugin | undefined {
  return networkSchema.safeParse(json).data?.plugins.find(({ ipam }) => ipam?.type === pluginName);
}

const rangeSchema = z.object({ subnet: z.string() });

/** The pools that a network names, directly or by host-local's subnets. STATUS reports a subnet that is wrong. */
export function poolNamesOf(
  { ipam = {} }: Plugin,
  pools: readonly Pick<Pool, 'name' | 'prefix'>[],
): readonly string[] {
  const { subnet, ranges } = ipam;
  if (subnet === undefined && ranges === undefined) return ipam.pools ?? ['default'];
  const subnets = [ipam, ranges].flat(2).flatMap((each) => {
    const parsed = parsePrefix(rangeSchema.safeParse(each).data?.subnet ?? '');
    return parsed.ok ? [parsed.value] : [];
  });
  return pools
    .filter(({ prefix }) => subnets.some((each) => overlaps(each, prefixOf(prefix))))
    .map(({ name }) => name);
}
