// The help text of a configuration option, with its default.

import { defaultText, type OptionSpec } from '../../../packages/node-agent/src/cli/config/index.ts';

/** `failure domain of this node (default: none)` */
export function helpWithDefault(option: OptionSpec): string {
  const defaultValue = defaultText(option);
  return defaultValue === undefined ? option.help : `${option.help} (default: ${defaultValue})`;
}
