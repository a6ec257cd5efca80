/** What an option is when nobody says it, as help texts and pages tell it. */
import { checkpointTuning, defaultTuning } from '@hedgerow/core/internal/defaults';
import { durationText } from '@hedgerow/core/pool';
import type { OptionSpec } from './options.ts';
import { fileSchema } from './schema.ts';

/** Defaults that the reducer has, not the configuration. */
const tuned: Readonly<Record<string, string>> = {
  'low-free': `${defaultTuning.lowFree}`,
  'high-free': `${defaultTuning.highFree}`,
  'reserve-blocks': `${defaultTuning.reserveBlocks}`,
  heartbeat: durationText(defaultTuning.heartbeatMs),
  'reclaim-delay': durationText(defaultTuning.reclaimMs),
  'hold-down': durationText(defaultTuning.forgetRestMs),
  rest: durationText(defaultTuning.forgetRestMs),
  'checkpoint-entries': `${checkpointTuning({}).checkpointEntries}`,
  'checkpoint-interval': durationText(checkpointTuning({}).checkpointMs),
};

let known: Readonly<Record<string, unknown>> | undefined;

/** The default of an option, or undefined where it has none: `/run/hedgerow`, `60s`. */
export function defaultOf({
  key,
  otherwise,
}: Pick<OptionSpec, 'key' | 'otherwise'>): string | undefined {
  known ??= { ...fileSchema.parse({}, { jitless: true }) };
  const value = known[key];
  const text = Array.isArray(value) ? value.join(', ') : String(value ?? '');
  return tuned[key] ?? otherwise ?? (text === '' || value === false ? undefined : text);
}
