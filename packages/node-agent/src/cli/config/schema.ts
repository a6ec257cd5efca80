/** Derives the schema of the file, the `Config` and the agent's options from the table of options. */
import { defaultTuning } from '@hedgerow/core/internal/cluster/contract';
import { silentHeartbeats } from '@hedgerow/core/internal/register';
import * as z from 'zod';
import type { AgentOptions } from '../../contract/agent.ts';
import { forgetAfterProblem } from '../../member/wording/forgetAfter.ts';
import { allOptions, type Config, type OptionSpec } from './options.ts';

type OptionValues = Record<string, unknown>;

function schemaOf(option: OptionSpec): z.ZodType {
  const schema: z.ZodType = option.schema;
  const value = option.default ?? (option.kind === 'list' ? [] : undefined);
  return value === undefined ? schema.optional() : schema.default(value);
}

/**
 * The schema of all options, by their keys in the configuration file. Unknown keys are refused before it is applied.
 */
export const fileSchema: z.ZodType<OptionValues> = z
  .strictObject(Object.fromEntries(allOptions.map((option) => [option.key, schemaOf(option)])))
  .superRefine((file, context) => {
    for (const { key, message } of findConflicts(file)) {
      context.addIssue({ code: 'custom', path: [key], message });
    }
  });

/** Puts each value that `fileSchema` yields into its field. */
export function toConfig(file: OptionValues): Config {
  const disabledByDefault = { http: undefined, ui: undefined, rejoin: undefined };
  const config: OptionValues = { ...disabledByDefault, newCluster: {}, tuning: {} };
  for (const { key, field } of allOptions) {
    if (file[key] === undefined) continue;
    const [outer = '', inner] = field.split('.');
    if (inner === undefined) config[outer] = file[key];
    else (config[outer] as OptionValues)[inner] = file[key];
  }
  return config as unknown as Config;
}

/** The options of `createAgent`. Empty values are left to the agent's defaults. */
export function toAgentOptions(config: Config): AgentOptions {
  const entries = allOptions.flatMap(({ field, agent }): unknown[][] => {
    const value = config[field as keyof Config] ?? '';
    if (agent === 'offlineBlocks' && value === 'auto') return [['autoOfflineBlocks', true]];
    const isEmpty = value === '' || (Array.isArray(value) && value.length === 0);
    return agent === undefined || isEmpty ? [] : [[agent, value]];
  });
  return { ...Object.fromEntries(entries), tuning: config.tuning };
}

/** The options that constrain each other. Times are in milliseconds. */
type InterdependentOptions = Partial<
  Record<'heartbeat' | 'reclaim-delay' | 'forget-after' | 'low-free' | 'high-free', number>
>;

/** A conflict between two options, reported for the first of them that is set. */
interface OptionConflict {
  readonly key: keyof InterdependentOptions;
  readonly message: string;
}

function findConflicts(options: InterdependentOptions): readonly OptionConflict[] {
  const { heartbeatMs, reclaimMs, lowFree, highFree } = defaultTuning;
  const { heartbeat = heartbeatMs, 'reclaim-delay': delay = reclaimMs } = options;
  const { 'low-free': low = lowFree, 'high-free': high = highFree } = options;
  const conflicts: OptionConflict[] = [];
  if (delay < silentHeartbeats * heartbeat) {
    conflicts.push({
      key: options['reclaim-delay'] === undefined ? 'heartbeat' : 'reclaim-delay',
      message:
        `a reclaim delay of ${delay / 1000}s is less than ${silentHeartbeats} heartbeats of ` +
        `${heartbeat / 1000}s: a few lost messages would make a live host look dead. Raise reclaim-delay or lower heartbeat`,
    });
  }
  const forgetAfterError = forgetAfterProblem(options['forget-after'], heartbeat);
  if (forgetAfterError !== undefined)
    conflicts.push({ key: 'forget-after', message: forgetAfterError });
  if (low > high) {
    conflicts.push({
      key: options['low-free'] === undefined ? 'high-free' : 'low-free',
      message:
        `low-free must not exceed high-free: the host would endlessly open blocks below ${low} free addresses ` +
        `and close them above ${high}`,
    });
  }
  return conflicts;
}
