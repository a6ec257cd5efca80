/**
 * Whether `hedgerow docker` was started with nothing to say to it, as its unit does. Then it needs none of the command line,
 * whose parsers take more memory than the driver. In doubt it does: that costs memory, no more.
 */

import { readInputText } from '../support/inputFile.ts';
import { defaultConfigFile } from './config/places.ts';

/** Options that matter to the driver, as words that stand outside comments. */
const mattering = /^[^#\n]*\b(run|state|log[-_]*level|json)\b/im;

/** True when all counts that is built in. `args`: without node and script. */
export function isPlainStart(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  file: string = defaultConfigFile,
): boolean {
  if (args.length !== 1) return false;
  if (Object.keys(env).some((name) => name.startsWith('HEDGEROW_'))) return false;
  try {
    return !mattering.test(readInputText(file, 'configuration file'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}
