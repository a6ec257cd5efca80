// A sample configuration file, generated from the table of options. Every line is commented out.

import { allOptions } from '../../../packages/node-agent/src/cli/config/index.ts';
import { helpWithDefault } from './helpOf.ts';

/** The text of the sample configuration in share/doc. */
export function exampleConfiguration(): string {
  const lines = allOptions
    // An answer in JSON is nothing for all commands at once.
    .filter(({ kind }) => kind !== 'switch')
    .map((option) => {
      const { key, kind, value = '' } = option;
      const example = kind === 'list' ? `[${value}]` : value;
      return `\n# ${helpWithDefault(option)}\n#${key}: ${example}\n`;
    });
  return `# Options of Hedgerow on this node: see hedgerow-config(5). A flag or a variable such as HEDGEROW_LISTEN overrides
# this file. After a change: systemctl restart hedgerow
${lines.join('')}`;
}
