// The help text of a configuration option, with its default.

import { defaultText, type OptionSpec } from '../../../packages/node-agent/src/cli/config/index.ts';

/** `failure domain of this node (default: none)` */
export function helpOf(option: OptionSpec): string {
  const standard = defaultText(option);
  return standard === undefined ? option.help : `${option.help} (default: ${standard})`;
}
