// What an option of the configuration does, with what counts where nobody says it.

import { defaultOf, type OptionSpec } from '../../../packages/node-agent/src/cli/config/index.ts';

/** `failure domain of this node (default: none)` */
export function helpOf(option: OptionSpec): string {
  const standard = defaultOf(option);
  return standard === undefined ? option.help : `${option.help} (default: ${standard})`;
}
