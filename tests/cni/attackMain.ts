// Every case of interrupt.ts on the real executable: `npm run attack [-- memory disk overlay]` on these file
// systems, in memory when none is named. Prints what it counted, and fails when anything is wrong.

import { casesOf, runCases, scenarios } from './interrupt.ts';
import { fileSystems } from './tempDirectories.ts';

let violationCount = 0;
const fileSystemNames = process.argv.slice(2);
const unknown = fileSystemNames.find((name) => fileSystems[name] === undefined);
if (unknown !== undefined) {
  process.stderr.write(`Usage: npm run attack [-- ${Object.keys(fileSystems).join(' ')}]\n`);
  process.exit(unknown === '--help' ? 0 : 2);
}
for (const name of fileSystemNames.length > 0 ? fileSystemNames : ['memory']) {
  const directory = await (fileSystems[name] as (typeof fileSystems)[string])();
  const startMs = Date.now();
  let count = 0;
  try {
    for (const scene of scenarios) {
      const cases = casesOf(directory.path, scene);
      const violations = await runCases(directory.path, cases);
      for (const line of violations) process.stdout.write(`${line}\n`);
      violationCount += violations.length;
      count += cases.length;
    }
  } finally {
    await directory.remove();
  }
  const seconds = Math.round((Date.now() - startMs) / 1000);
  process.stdout.write(`${name}: ${count} cases in ${seconds} s\n`);
}
process.stdout.write(violationCount === 0 ? 'nothing is wrong\n' : `${violationCount} wrong\n`);
process.exitCode = violationCount === 0 ? 0 : 1;
