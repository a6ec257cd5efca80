/** Derives the schema of the file, the `Config` and the agent's options from the table of options. */
import { defaultTuning, silentHeartbeats } from '@hedgerow/core/internal/defaults';
import * as z from 'zod';
import { forgetAfterProblem } from '../../contract/advice.ts';
import type { AgentOptions } from '../../contract/agent.ts';
import { allOptions, type Config, type OptionSpec } from './options.ts';

type Values = Record<string, unknown>;

const rows = allOptions.filter(({ sameAs }) => sameAs === undefined);

function schemaOf(row: OptionSpec): z.ZodType {
  const schema: z.ZodType = row.schema;
  const value = row.default ?? (row.kind === 'list' ? [] : undefined);
  return value === undefined ? schema.optional() : schema.default(value);
}

/**
 * The schema of all options, by their keys in the configuration file. Unknown keys are refused before it is applied.
 */
export const fileSchema: z.ZodType<Values> = z
  .strictObject(Object.fromEntries(rows.map((row) => [row.key, schemaOf(row)])))
  .superRefine((file, context) => {
    for (const { key, message } of clashesOf(file)) {
      context.addIssue({ code: 'custom', path: [key], message });
    }
  });

/** Puts each value that `fileSchema` yields into its field. */
export function toConfig(file: Values): Config {
  const off = { http: undefined, ui: undefined, rejoin: undefined };
  const config: Values = { ...off, newCluster: {}, tuning: {} };
  for (const { key, field } of rows) {
    if (file[key] === undefined) continue;
    const [outer = '', inner] = field.split('.');
    if (inner === undefined) config[outer] = file[key];
    else (config[outer] as Values)[inner] = file[key];
  }
  return config as unknown as Config;
}

/** The options of `createAgent`. Empty values are left to the agent's defaults. */
export function toAgentOptions(config: Config): AgentOptions {
  const entries = rows.flatMap(({ field, agent }): unknown[][] => {
    const value = config[field as keyof Config] ?? '';
    if (agent === 'offlineBlocks' && value === 'auto') return [['autoOfflineBlocks', true]];
    const isEmpty = value === '' || (Array.isArray(value) && value.length === 0);
    return agent === undefined || isEmpty ? [] : [[agent, value]];
  });
  return { ...Object.fromEntries(entries), tuning: config.tuning };
}

/** The options that constrain each other. Times are in milliseconds. */
type Related = Partial<
  Record<'heartbeat' | 'reclaim-delay' | 'forget-after' | 'low-free' | 'high-free', number>
>;

/** A conflict between two options, reported for the first of them that is set. */
interface Clash {
  readonly key: keyof Related;
  readonly message: string;
}

function clashesOf(options: Related): readonly Clash[] {
  const { heartbeatMs, reclaimMs, lowFree, highFree } = defaultTuning;
  const { heartbeat = heartbeatMs, 'reclaim-delay': delay = reclaimMs } = options;
  const { 'low-free': low = lowFree, 'high-free': high = highFree } = options;
  const clashes: Clash[] = [];
  if (delay < silentHeartbeats * heartbeat) {
    clashes.push({
      key: options['reclaim-delay'] === undefined ? 'heartbeat' : 'reclaim-delay',
      message:
        `a reclaim delay of ${delay / 1000}s is less than ${silentHeartbeats} heartbeats of ` +
        `${heartbeat / 1000}s: a few lost messages would make a live host look dead. Raise reclaim-delay or lower heartbeat`,
    });
  }
  const tooShort = forgetAfterProblem(options['forget-after'], heartbeat);
  if (tooShort !== undefined) clashes.push({ key: 'forget-after', message: tooShort });
  if (low > high) {
    clashes.push({
      key: options['low-free'] === undefined ? 'high-free' : 'low-free',
      message:
        `low-free must not exceed high-free: the host would endlessly open blocks below ${low} free addresses ` +
        `and close them above ${high}`,
    });
  }
  return clashes;
}
