// `npx vitest` runs on the machine's own Node, which may be too old for the tests.

import { isNodeNewEnough } from '../setup/tools.mjs';

/**
 * Ends the process on such a Node, and names the command that works. The modules of vitest.config.ts must load
 * before that, so they must not import by name what Node 20 lacks.
 * @returns {void}
 */
export function exitOnOldNode() {
  if (isNodeNewEnough(process.version)) return;
  const args = process.argv
    .slice(2)
    .map((arg) => (/^[\w./=:@-]+$/.test(arg) ? arg : `'${arg.replaceAll("'", "'\\''")}'`));
  process.stderr.write(`The tests need Node 22.18 or later, except 23, and this is ${process.version}. This command fetches one:

  npm run vitest -- ${args.join(' ')}
`);
  process.exit(1);
}
