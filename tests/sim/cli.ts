// The simulator on the command line: seeds until something breaks, or one of them, or a stored script.
import { writeFileSync } from 'node:fs';
import {
  type ClusterOptions,
  Coverage,
  mixFaults,
  type Outcome,
  Random,
  type Script,
  shrink,
  simulate,
} from '@hedgerow/core/testing';
import { mainMix } from '@hedgerow/node-agent/testing';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { type Arguments, readArguments } from './arguments.ts';
import { runNameLogSeeds } from './nameLog/seeds.ts';
import { runNodeGroupSeeds } from './nodeGroup/seeds.ts';
import { checkpointCounts, countsText } from './report/checkpointCounts.ts';
import { type Counts, excusedRows } from './report/excused.ts';
import { shrinkTimer } from './shrinkTimer.ts';

const usage = `npm run sim -- [--seed N] [--nodes 5] [--hours 1] [--steps N] [--faults JSON] [--for 10m] [--shrink 2m] [--claims] [--main] [--checkpoints N] [--strict] [--trace]
npm run sim -- --replay FILE [--claims] [--main] [--checkpoints N] [--strict] [--trace]
npm run sim -- --name-log [--seed N] [--for 10m] [--trace]
npm run sim -- --node-group [--seed N] [--nodes 50] [--rounds 10] [--for 10m]

Runs one seed, or with --for as many as fit, from --seed on. --faults takes rates by name, {"lose":0.1}; without it
each seed draws its own mix. --claims: the real run directory over files in memory, in place of a model. --main (or --night): the cluster and
faults that the main mix draws for the seed. --checkpoints: the cluster makes a checkpoint every N entries.
--steps: the faults end after N steps, and the cluster then settles.
--strict: also fails on what a documented limit excuses. Without it, those failures are counted and printed.
A run that violates an invariant is shrunk and written to a file for --replay. --shrink limits the time for that; 0 skips it.
--name-log: simulates the protocol of pools with durable=only instead. Its runs are not shrunk.
--node-group: drains and replaces every node in each round, a third at once.`;

const values = argumentsOrExit();

/** What a run of this seed has besides its script. */
function optionsOf(seed: number): ClusterOptions & { readonly strict: boolean } {
  const mixOptions = values.main ? mainMix(seed).options : {};
  const { claims, checkpoints: entries } = values;
  return {
    ...mixOptions,
    strict: values.strict,
    ...(claims && { runDir: claimsRunDir }),
    ...(entries !== undefined && { checkpoints: { entries, everyMs: 10_000 } }),
  };
}

process.exitCode = main();

function main(): number {
  if (values.help) return print(usage, 0);
  if (values['name-log']) return runNameLogSeeds(values);
  if (values['node-group']) return runNodeGroupSeeds(values);
  return values.script ? replay(values.script) : runSeeds();
}

function argumentsOrExit(): Arguments {
  try {
    return readArguments(process.argv.slice(2));
  } catch (error) {
    const [line] = (error as Error).message.split('\n');
    process.stderr.write(`${line}; see --help\n`);
    process.exit(2);
  }
}

function print(text: string, code: number): number {
  process.stdout.write(`${text}\n`);
  return code;
}

function replay(script: Script): number {
  const outcome = simulate(script, { ...optionsOf(script.seed), isTraced: true });
  const { lines } = outcome.cluster.history;
  print((values.trace ? lines : lines.slice(-60)).join('\n'), 0);
  return reportOutcome(outcome, '');
}

function scriptOf(seed: number): Script {
  if (values.main) return mainMix(seed).script;
  const { nodes, hours, faults = mixFaults(new Random(seed, 9)) } = values;
  return { seed, nodes, lastsMs: hours * 3_600_000, events: { faults } };
}

function runSeeds(): number {
  const first = values.seed;
  const untilMs = Date.now() + values.forMs;
  const coverage = new Coverage();
  const started = Date.now();
  const excusedByRun: Counts[] = [];
  let steps = 0;
  let simulatedMs = 0;
  let printedMs = started;
  for (let seed = first; ; seed += 1) {
    const maxSteps = values.steps === undefined ? {} : { maxSteps: values.steps };
    const options = { ...maxSteps, ...optionsOf(seed), isTraced: values.trace };
    const outcome = simulate(scriptOf(seed), options);
    if (values.trace) print(outcome.cluster.history.lines.join('\n'), 0);
    coverage.merge(outcome.cluster.coverage);
    steps += outcome.steps;
    simulatedMs += outcome.simulatedMs;
    if (outcome.violation !== undefined) {
      if (seed > first) printExcused(`seeds ${first} to ${seed - 1}`, excusedByRun);
      return reportViolation(outcome, seed);
    }
    excusedByRun.push([...outcome.cluster.excused]);
    const nowMs = Date.now();
    const isLast = nowMs >= untilMs;
    if (!isLast && nowMs - printedMs < 1_000) continue;
    printedMs = nowMs;
    printProgress(seed, steps, nowMs - started, simulatedMs, coverage);
    if (!isLast) continue;
    if (first === seed) return reportOutcome(outcome, rerunCommand(seed));
    printExcused(`seeds ${first} to ${seed}`, excusedByRun);
    return 0;
  }
}

function printExcused(subject: string, excusedByRun: readonly Counts[]): void {
  const rows = excusedRows(excusedByRun).map(
    ({ name, runs, times }) => `  ${name} (times: ${times}, runs: ${runs})`,
  );
  if (rows.length === 0) print(`${subject}: nothing was excused`, 0);
  else
    print(
      [
        `${subject}: documented limits excused these failures; see docs/explanation/safety.md`,
        ...rows,
      ].join('\n'),
      0,
    );
}

function printProgress(
  seed: number,
  steps: number,
  tookMs: number,
  simulatedMs: number,
  coverage: Coverage,
) {
  const faults = [...coverage.faults.values()].reduce((sum, count) => sum + count, 0);
  const rate = Math.round(steps / Math.max(1, tookMs)) * 1_000;
  const hours = (simulatedMs / 3_600_000).toFixed(1);
  print(
    `seed ${seed}: ${rate} steps/s, ${hours} simulated hours, ${faults} faults, 0 violations`,
    0,
  );
}

function reportOutcome(outcome: Outcome, command: string): number {
  const { violation, hash, steps, simulatedMs, cluster } = outcome;
  const hours = (simulatedMs / 3_600_000).toFixed(2);
  print(`${steps} steps, ${hours} simulated hours, hash ${hash}`, 0);
  if (cluster.checkpoints.generations.size > 0) print(countsText(checkpointCounts(cluster)), 0);
  printExcused(`seed ${cluster.seed}`, [[...cluster.excused]]);
  if (command !== '') print(`again: ${command}`, 0);
  const exception =
    cluster.excused.size > 0 ? ', except as excused above; --strict fails on that' : '';
  if (violation === undefined) return print(`no invariant was violated${exception}`, 0);
  return print(
    `${violation.invariant} is broken at ${violation.atMs / 1_000} s: ${violation.message}`,
    1,
  );
}

function reportViolation(outcome: Outcome, seed: number): number {
  reportOutcome(outcome, rerunCommand(seed));
  if (values.shrinkMs === 0) return 1;
  const shouldContinue = shrinkTimer(values.shrinkMs, (line) => print(line, 0));
  const shrunk = shrink(outcome.listed, optionsOf(seed), { shouldContinue });
  if (shrunk === undefined)
    return print('the recorded events do not reproduce the failure: please report it', 2);
  const path = `hedgerow-sim-${seed}.json`;
  writeFileSync(path, `${JSON.stringify(shrunk, undefined, 1)}\n`);
  return print(
    `shortened to ${shrunk.events} events in ${shrunk.runs} runs: npm run sim -- --replay ${path}${flags()}`,
    1,
  );
}

function rerunCommand(seed: number): string {
  const faults = values.faults === undefined ? '' : ` --faults '${JSON.stringify(values.faults)}'`;
  const steps = values.steps === undefined ? '' : ` --steps ${values.steps}`;
  const size = values.main ? '' : ` --nodes ${values.nodes} --hours ${values.hours}`;
  return `npm run sim -- --seed ${seed}${size}${steps}${faults}${flags()}`;
}

function flags(): string {
  const checkpoints =
    values.checkpoints === undefined ? '' : ` --checkpoints ${values.checkpoints}`;
  return `${values.claims ? ' --claims' : ''}${values.main ? ' --main' : ''}${checkpoints}${values.strict ? ' --strict' : ''}`;
}
