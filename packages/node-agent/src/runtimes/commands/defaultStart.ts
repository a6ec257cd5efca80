/**
 * Detects that `hedgerow docker` was started without options, as its systemd unit does. It can then skip the command
 * line's parsers, which take more memory than the driver. When in doubt it loads them, which costs only memory.
 */

import { defaultConfigFile, upConfigFile } from '../../cli/config/paths.ts';
import { readInputText } from '../../support/inputFile.ts';

/** Matches the name of an option that affects the driver, outside YAML comments. */
const driverOptionPattern = /^[^#\n]*\b(run|state|log[-_]*level|json)\b/im;

/**
 * True if no argument, variable or configuration file overrides the driver's defaults. `args` omits node and the script.
 */
export function usesOnlyDriverDefaults(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  file: string = defaultConfigFile,
  upFile: string = upConfigFile,
): boolean {
  if (args.length !== 1) return false;
  if (Object.keys(env).some((name) => name.startsWith('HEDGEROW_'))) return false;
  return [file, upFile].every(setsNoDriverOption);
}

function setsNoDriverOption(file: string): boolean {
  try {
    return !driverOptionPattern.test(readInputText(file, 'configuration file'));
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}
