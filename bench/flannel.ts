// Compares the CPU cost of container traffic with that of flannel's design.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mustRun } from '../tests/support/run.ts';
import { createHome } from '../tests/support/testNode.ts';
import { connectWithFlannel, connectWithHedgerow } from './flannel/hosts.ts';
import { formatPairs, measurePairs } from './pairs.ts';
import { logProgress, runSection } from './section.ts';
import { type Row, table } from './tables.ts';

const { values } = parseArgs({ options: { runs: { type: 'string', default: '400' } } });
const runs = Number(values.runs);

/** The bytes of a request and of its reply, and how many exchanges one run has. */
const loads = { bulk: [65_536, 0, 300], request: [100, 100, 500] } as const;

await runSection(async (cleanup) => {
  const program = join(createHome(cleanup), 'exchange');
  await mustRun('cc', ['-O2', '-o', program, join(import.meta.dirname, 'flannel/exchange.c')]);
  logProgress('setting up the hosts');
  const flannel = await connectWithFlannel(cleanup);
  const subjects = {
    '': await connectWithHedgerow(cleanup),
    ', with an isolated pool': await connectWithHedgerow(cleanup, [
      'back=10.72.0.0/16,isolated=true',
    ]),
  };
  const rows: Row[] = [];
  for (const [suffix, path] of Object.entries(subjects))
    for (const [kind, load] of Object.entries(loads)) {
      logProgress(kind + suffix);
      const pairs = await measurePairs(runs, [path, flannel], async ([client, server]) => {
        const args = [client.path, server.path, server.addresses[0], ...load].map(String);
        return Number((await mustRun(program, args)).stdout) / 1000;
      });
      rows.push([kind + suffix, ...formatPairs(pairs)]);
    }
  return `Containers on two hosts with Docker's firewall rules exchange TCP data over VXLAN: 64 KiB for bulk, and 100 bytes each way for a request.
flannel's devices, routes and rules are set up by hand. The CPU time covers both kernels, in ${runs} pairs of runs.
Hedgerow's rules also check for forged sources and removed hosts.

${table(['CPU, µs', 'Hedgerow', "flannel's design", 'ratio'], rows)}`;
});
