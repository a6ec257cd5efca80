// A week of deaths and joins that no human watches, in the simulator. It fails if a node cannot open a block. Run with
//   npm run bench -- --only unattended [--days 7] [--seed 1] [--write]
import { parseArgs } from 'node:util';
import { poolBlocks, runUnattended } from '../tests/sim/unattendedRun.ts';
import { createSection, logProgress } from './page.ts';

const { values } = parseArgs({
  options: {
    days: { type: 'string', default: '7' },
    seed: { type: 'string', default: '1' },
    write: { type: 'boolean', default: false },
  },
});

const section = createSection('Thirty nodes without an operator, simulated');
section.print(`Every 10 minutes one of 30 nodes dies and a new one joins, with the default timers (\`npm run bench -- --only unattended\`, seed ${values.seed}). Two nodes run the policy of
\`--forget-after 30m\`; when one dies, the joining node takes its role. Each node runs 10 containers. 15 s after each death, every running node must open one more block
within 15 s. The checkers run throughout, except those of a settled cluster. The pool has ${poolBlocks} blocks; usable ones are open or in reserve on running nodes.
The others are in hold-down, or belong to a dead member until it is forgotten. A block that is none of these counts as stranded. Samples are hourly.
`);
section.print(
  '| day | deaths | most dead members not yet forgotten | fewest usable blocks | most in hold-down | most at dead members | most stranded | entries |',
);
section.print('| ---: | ---: | ---: | ---: | ---: | ---: | ---: | ---: |');
const best = { unforgotten: 0, usable: poolBlocks, heldDown: 0, waiting: 0, stranded: 0 };
let worst = best;
runUnattended(Number(values.seed), 24 * Number(values.days), ({ hours, entries, ...now }) => {
  worst = {
    unforgotten: Math.max(worst.unforgotten, now.unforgotten),
    usable: Math.min(worst.usable, now.usable),
    heldDown: Math.max(worst.heldDown, now.heldDown),
    waiting: Math.max(worst.waiting, now.waiting),
    stranded: Math.max(worst.stranded, poolBlocks - now.usable - now.heldDown - now.waiting),
  };
  if (hours % 24 !== 0) return;
  const seconds = Math.round(process.cpuUsage().user / 1e6);
  const megabytes = Math.round(process.memoryUsage.rss() / 1e6);
  logProgress(`day ${hours / 24} of ${values.days}: ${seconds} CPU seconds, ${megabytes} MB`);
  const cells = [hours / 24, hours * 6, ...Object.values(worst), entries];
  section.print(`| ${cells.join(' | ')} |`);
  worst = best;
});
if (values.write) section.write();
