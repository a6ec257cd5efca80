// The help text of a configuration option, with its default.

import { defaultOf, type OptionSpec } from '../../../packages/node-agent/src/cli/config/index.ts';

/** `failure domain of this node (default: none)` */
export function helpOf(option: OptionSpec): string {
  const standard = defaultOf(option);
  return standard === undefined ? option.help : `${option.help} (default: ${standard})`;
}
