// The time of an ADD on a bridge whose host has a /24, a /22 or a /64, beside host-local with a /24.
import { readFileSync, writeFileSync } from 'node:fs';
import { debianPluginDir } from '../tests/support/cni.ts';
import { hedgerowIpam } from '../tests/support/testNode.ts';
import { createCaller, mustSucceed } from './cni/caller.ts';
import { startFounder } from './cni/cluster.ts';
import { median, runSection } from './section.ts';
import type { Program } from './spawner/plan.ts';
import { formatFigure, table } from './tables.ts';

const [allocated, samples, limitMs] = [100, 150, 60_000];
const pools = [
  { name: 'small', prefix: '10.24.0.0/16', length: 24 },
  { name: 'wide', prefix: '10.22.0.0/16', length: 22 },
  { name: 'wide6', prefix: 'fd00:22::/48', length: 64 },
];

/** Makes the network that of a bridge, for which the plugin also looks up the bridge's gateway. */
function onBridge(program: Program): Program {
  const network = JSON.parse(readFileSync(program.input, 'utf8'));
  writeFileSync(program.input, JSON.stringify({ ...network, type: 'bridge', isGateway: true }));
  return program;
}

await runSection(async (cleanup) => {
  const caller = await createCaller(cleanup);
  const specs = pools.map(
    ({ name, prefix, length }) => `${name}=${prefix},block=${length},subnet=block`,
  );
  const { runDir } = (await startFounder(cleanup, caller, ...specs)).founder.place;
  const plugin = caller.install(hedgerowIpam);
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
  const labels = [...pools.map(({ length }) => `/${length}`), 'host-local, /24'];
  return `Each network is a bridge with ${allocated} allocated addresses.

${table(['ms', ...labels], [['ADD', ...times.map(formatFigure)]])}`;
});
