// Seeds per CPU minute of the simulator, beside a release. The two take turns seed by seed, so other load on the machine slows both alike.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import * as testing from '@hedgerow/core/testing';
import { claimsRunDir } from '../packages/node-agent/src/testing/claimsRunDir.ts';
import { createSection, describeDateAndLoad, describeMachine, logProgress } from './page.ts';
import { buildOfVersion } from './releases.ts';
import { scenarioForSeed } from './simulator/scripts.ts';

const release = '0.1.2';
/** Seeds that run first and are not counted, while V8 compiles the code. */
const warmUps = 4;

interface Build {
  readonly name: string;
  readonly testing: typeof testing;
  readonly runDir: typeof claimsRunDir;
}

interface Sample {
  readonly build: Build;
  readonly seconds: number;
  readonly steps: number;
  readonly checkpoints: number;
}

async function releasedBuild(): Promise<Build> {
  const { tree } = await buildOfVersion(release);
  return {
    name: release,
    testing: await import(join(tree, 'packages/core/src/testing/index.ts')),
    runDir: (await import(join(tree, 'tests/sim/claimsRunDir.ts'))).claimsRunDir,
  };
}

function measure(build: Build, seed: number): Sample {
  const { simulate, survivableFaultEvents: faultEvents } = build.testing;
  const { script, options } = scenarioForSeed(seed);
  const before = process.cpuUsage();
  const { violation, steps, cluster } = simulate(script, {
    ...options,
    faultEvents,
    runDir: build.runDir,
  });
  const { user, system } = process.cpuUsage(before);
  // A run that ends early would look fast.
  if (violation)
    throw new Error(`${build.name}, seed ${seed}: ${violation.invariant}: ${violation.message}`);
  return {
    build,
    seconds: (user + system) / 1e6,
    steps,
    checkpoints: cluster.checkpoints.generations.size,
  };
}

const { values } = parseArgs({
  options: { write: { type: 'boolean' }, seeds: { type: 'string', default: '15' } },
});
const seeds = Number(values.seeds);
if (!Number.isInteger(seeds) || seeds < 1)
  throw new Error('--seeds must be a whole number above 0');
const conditions = `${describeMachine('.')}, Node ${process.version}; ${describeDateAndLoad()}`;
const released = await releasedBuild();
const builds: readonly Build[] = [released, { name: 'this tree', testing, runDir: claimsRunDir }];
const samples: Sample[] = [];
for (let seed = 1; seed <= warmUps + seeds; seed += 1) {
  logProgress(`seed ${seed} of ${warmUps + seeds}`);
  const pair = (seed % 2 === 0 ? builds : builds.toReversed()).map((build) => measure(build, seed));
  if (seed > warmUps) samples.push(...pair);
}

function total(build: Build, field: Exclude<keyof Sample, 'build'>): number {
  return samples.reduce((sum, each) => sum + (each.build === build ? each[field] : 0), 0);
}

const { print, write } = createSection('The simulator');
print(`Both builds run the same ${seeds} scripts in turns, after ${warmUps} to warm up. A script has 3 to 8 nodes, checkpoints, the real run-directory code,
10 minutes of faults, and at least 40 minutes after healing. Each build runs all of its own checkers.

${conditions}.

| build | steps | checkpoints | CPU seconds | seeds per CPU minute | ratio |
| --- | --- | --- | --- | --- | --- |`);
for (const build of builds) {
  const seconds = total(build, 'seconds');
  const counts = `${total(build, 'steps').toLocaleString('en-US')} | ${total(build, 'checkpoints')}`;
  const ratio = (total(released, 'seconds') / seconds).toFixed(2);
  print(
    `| ${build.name} | ${counts} | ${seconds.toFixed(1)} | ${((60 * seeds) / seconds).toFixed(1)} | ${ratio} |`,
  );
}
if (values.write) write();
