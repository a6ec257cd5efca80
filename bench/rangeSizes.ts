// The time of an ADD on a bridge whose host has a /24, a /22 or a /64, beside host-local with a /24. Run with
//   npm run bench -- --only sizes [--write]
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { createCleanup } from '../tests/support/cleanup.ts';
import { debianPluginDir } from '../tests/support/cni.ts';
import { thisBuild } from '../tests/support/testNode.ts';
import { createCaller, mustSucceed } from './cni/caller.ts';
import { startFounder } from './cni/cluster.ts';
import { formatFigure } from './cni/results.ts';
import { createSection, describeDateAndLoad, describeMachine, median } from './page.ts';
import type { Program } from './spawner/plan.ts';
import { table } from './tables.ts';

const { values } = parseArgs({ options: { write: { type: 'boolean' } } });
const [allocated, samples, limitMs] = [100, 150, 60_000];
const pools = [
  { name: 'small', prefix: '10.24.0.0/16', length: 24 },
  { name: 'wide', prefix: '10.22.0.0/16', length: 22 },
  { name: 'wide6', prefix: 'fd00:22::/48', length: 64 },
];
const cleanup = createCleanup();

/** Makes the network that of a bridge, for which the plugin also looks up the bridge's gateway. */
function onBridge(program: Program): Program {
  const network = JSON.parse(readFileSync(program.input, 'utf8'));
  writeFileSync(program.input, JSON.stringify({ ...network, type: 'bridge', isGateway: true }));
  return program;
}

try {
  const base = mkdtempSync('/dev/shm/hedgerow-');
  cleanup.add(base, () => rmSync(base, { recursive: true }));
  const machineDescription = `${describeMachine(base)}; ${describeDateAndLoad()}`;
  const caller = await createCaller(cleanup, base);
  const specs = pools.map(
    ({ name, prefix, length }) => `${name}=${prefix},block=${length},subnet=block`,
  );
  const { runDir } = (await startFounder(cleanup, caller, thisBuild, ...specs)).founder.place;
  const plugin = caller.install(thisBuild.hedgerowIpam);
  const hostLocal = caller.install(`${debianPluginDir}/host-local`);
  const programs = [
    ...pools.map(({ name }) =>
      caller.program(plugin, { type: 'hedgerow-ipam', runDir, pools: [name] }, name),
    ),
    caller.program(hostLocal, {
      type: 'host-local',
      dataDir: caller.directory(),
      subnet: '10.25.0.0/24',
    }),
  ].map(onBridge);
  const job = { kind: 'sequence', programs, limitMs } as const;
  mustSucceed(
    'filling',
    await caller.run({ ...job, verbs: ['ADD'], prefix: 'old', count: allocated }),
  );
  const calls = mustSucceed(
    'timing',
    await caller.run({ ...job, verbs: ['ADD', 'DEL'], prefix: 'new', count: samples }),
  );
  const times = programs.map((_, at) =>
    median(
      calls.filter(({ program, verb }) => program === at && verb === 'ADD').map(({ ms }) => ms),
    ),
  );
  const labels = [...pools.map(({ length }) => `Hedgerow, /${length}`), 'host-local, /24'];
  const rows = times.map((ms, at) => [
    labels[at] ?? '',
    ...[ms, ms / (times[0] ?? Number.NaN), ms / (times.at(-1) ?? Number.NaN)].map(formatFigure),
  ]);
  const section = createSection('An ADD by the size of the range');
  section.print(`Each network is a bridge with ${allocated} allocated addresses. The networks take turns for ${samples} ADDs each, and a DEL follows every ADD (\`npm run bench -- --only sizes\`).

Machine: ${machineDescription}.

${table(['range', 'ADD p50, ms', "÷ the /24's", "÷ host-local's"], rows)}`);
  if (values.write) section.write();
} finally {
  await cleanup.run();
}
