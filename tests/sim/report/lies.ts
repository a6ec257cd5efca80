// Counts the forged messages of each kind that honest members receive, with all checkers on. Any message that a member
// can send may be false, but its signatures are valid. Writes tests/sim/report/lies.json and its section of
// tests/sim/report/README.md. Run `node -C hedgerow-source tests/sim/report/lies.ts --each 100000`.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { simulate } from '@hedgerow/core/testing';
import { byzantineEvents, byzantineMix } from '../byzantineMix.ts';
import { sourceCommit } from './commit.ts';
import { type ForgeryReport, forgerySection } from './forgerySection.ts';
import { withSection } from './section.ts';

const { values } = parseArgs({
  options: { each: { type: 'string', default: '100000' }, seed: { type: 'string', default: '1' } },
});
const commit = sourceCommit();
const minPerKind = Number(values.each);

const counts = new Map<string, number>();
const faultEvents = byzantineEvents(counts);
const violations: string[] = [];
let [simulatedMs, seeds] = [0, 0];
while (seeds === 0 || Math.min(...counts.values()) < minPerKind) {
  const seed = Number(values.seed) + seeds;
  const script = { seed, nodes: 8, lastsMs: 300_000, events: { faults: byzantineMix } };
  const outcome = simulate(script, { faultEvents });
  seeds += 1;
  simulatedMs += outcome.simulatedMs;
  const { violation } = outcome;
  if (violation !== undefined) {
    violations.push(`seed ${seed}: ${violation.invariant}: ${violation.message}`);
    process.stderr.write(`${violations.at(-1)}\n`);
  }
  record();
}

/** Runs after each seed, because the whole run takes hours and may be interrupted. */
function record(): void {
  const report: ForgeryReport = {
    commit,
    seeds,
    simulatedHours: Math.round(simulatedMs / 3_600_000),
    violations,
    told: Object.fromEntries([...counts].sort(([one], [other]) => (one < other ? -1 : 1))),
  };
  const here = dirname(fileURLToPath(import.meta.url));
  writeFileSync(join(here, 'lies.json'), `${JSON.stringify(report, undefined, 2)}\n`);
  const page = join(here, 'README.md');
  writeFileSync(page, withSection(readFileSync(page, 'utf8'), forgerySection(report)));
}
