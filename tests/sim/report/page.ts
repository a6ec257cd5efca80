// tests/sim/report/README.md out of what was measured. No number here is written by hand.
import { faultNames, faultTable, isSpecial } from '@hedgerow/core/testing';
import { checkpointFrom } from './checkpointMix.ts';
import { coalesceFrom } from './coalesceMix.ts';
import { type CodeScore, codeMutantsSection } from './codeMutants.ts';
import type { Convergence } from './convergence.ts';
import { crashSection } from './crashes.ts';
import { growthFrom } from './growthMix.ts';
import { handoverFrom } from './handoverMix.ts';
import { lanFrom } from './lanMix.ts';
import { type Lies, liesSection } from './liesSection.ts';
import { missingFaults, type Swarm } from './measure.ts';
import { meshFrom } from './meshMix.ts';
import { namesFrom } from './namesMix.ts';
import { migrationFrom } from './nightlyMix.ts';
import { offlineFrom } from './offlineMix.ts';
import { outageFrom } from './outageMix.ts';
import { conditionNames, timeText } from './picture.ts';
import { type MutantResult, mutantsSection } from './protocolMutants.ts';
import { requestsFrom } from './requestMix.ts';
import { scarceFrom } from './scarceMix.ts';
import { withSection } from './section.ts';
import { smallFrom } from './smallMix.ts';
import type { Speed, StepCost } from './speed.ts';
import { table } from './table.ts';

/** Everything that goes into the page. */
export interface Measured {
  readonly swarm: Swarm;
  readonly lies: Lies;
  readonly speeds: readonly Speed[];
  readonly costs: readonly StepCost[];
  readonly convergence: readonly Convergence[];
  readonly mutants: readonly MutantResult[];
  readonly codeMutants: CodeScore;
}

/** The page. */
export function pageOf(measured: Measured): string {
  const { swarm, mutants, codeMutants } = measured;
  return [
    '# Simulation results',
    '',
    'The [simulator](../../../docs/how-to/simulator.md) runs the real protocol code in virtual time and checks the',
    '[invariants](../../../docs/explanation/guarantees.md#invariants). `npm run sim:report` writes this page; see',
    '[Contributing](../../../CONTRIBUTING.md#the-simulator) for its options.',
    '',
    ...runSection(swarm),
    ...faultSection(swarm),
    ...crashSection(swarm.coverage),
    ...liesSection(measured.lies),
    mutantsSection(mutants),
    '',
    codeMutantsSection(codeMutants),
    '',
    ...speedSection(measured),
    ...convergenceSection(measured),
  ].join('\n');
}

function runSection(swarm: Swarm): readonly string[] {
  const { seeds, steps, simulatedHours, violations } = swarm;
  return [
    '## Runs',
    '',
    `${seeds} seeds ran ${steps} steps in ${Math.round(simulatedHours)} simulated cluster hours. Invariant violations: ${violations.length}.`,
    ...violations.map(
      ({ seed, violation }) => `- seed ${seed}: ${violation.invariant}: ${violation.message}`,
    ),
    '',
    'The seeds come from these mixes in turn. When the time is up, only seeds that enable a missing fault run, until every fault has occurred.',
    '`npm run sim -- --night --seed N` repeats one.',
    '',
    table(
      ['mix', 'seeds from', 'cluster and faults'],
      mixes.map((row) => row.map(String)),
    ),
    '',
    ...limitLines(swarm),
  ];
}

const mixes = [
  [
    'general',
    0,
    '3 to 8 nodes for 2 h: a random mix of faults, with disk faults and clones limited to what guardians survive',
  ],
  [
    'small',
    smallFrom,
    '3 to 8 nodes for 30 min, with pools of 8 to 32 blocks, and three zones in half of the seeds. Nodes leave, die, return, and are forgotten rightly, wrongly or by force',
  ],
  [
    'outage',
    outageFrom,
    'the small mix for 10 min, with power failures that kill any number of nodes. An operator then follows the advice of `status`',
  ],
  ['partial mesh', meshFrom, '14 nodes for 30 min, with refused dials and connection limits'],
  ['migration', migrationFrom, '2 to 6 nodes for 10 min, beside another allocator'],
  [
    'checkpoints',
    checkpointFrom,
    'a run of any other mix for at most 10 min, with a checkpoint every 20 entries; in a third of the runs a member lies about them',
  ],
  [
    'requests',
    requestsFrom,
    'a run of another mix for at most 10 min, in which containers request addresses while their owners are cut off or down',
  ],
  [
    'coalescing',
    coalesceFrom,
    'a general, small, outage, growth or scarce run of at most 30 min, with more fragments, in which owners coalesce their space',
  ],
  [
    'offline',
    offlineFrom,
    'a general, small or migration run of at most 30 min, with offline blocks and reboots while cut off',
  ],
  [
    'scarce',
    scarceFrom,
    '3 to 17 nodes for 10 min, with a pool or range of 9 to 51 addresses, which containers use up afterwards',
  ],
  [
    'LAN',
    lanFrom,
    '3 to 6 nodes for 10 min, with the real run directory and a pool of 32 addresses that is restricted, disabled and grown. Nodes withhold addresses, names move, and containers use up the pool afterwards',
  ],
  [
    'names',
    namesFrom,
    '3 to 5 nodes for 10 min, with the real run directory and sticky names that move',
  ],
  [
    'handover',
    handoverFrom,
    '3 to 5 nodes for 10 min, with the real run directory and VMs that migrate live',
  ],
  [
    'growth',
    growthFrom,
    '4 to 6 nodes for 10 min, with pools that grow and are added in one small space',
  ],
] as const;

function limitLines({ excused }: Swarm): readonly string[] {
  if (excused.size === 0) return [];
  return [
    'Some faults provoke [known limits](../../../docs/explanation/guarantees.md#known-limits) on purpose. The checkers then exempt only what that limit',
    'affects. S1 and S4 are exempted for two machines that run with one key, and for a running node that an operator forgot, until it can',
    'learn of that. S1 is also exempted for a Byzantine member that uses space that it granted.',
    '',
    table(
      ['exemption', 'times'],
      [...excused].sort().map(([limit, times]) => [limit, `${times}`]),
    ),
    '',
  ];
}

function faultSection({ coverage }: Swarm): readonly string[] {
  return [
    '## Faults',
    '',
    `${faultNames.length - missingFaults(coverage).length} of ${faultNames.length} kinds of faults occurred. A \`share\` rate is a fraction of messages or writes, and an \`hourly\` rate counts per node and hour.`,
    'An opt-in fault occurs only in a mix or script that names it.',
    '',
    table(
      ['fault', 'occurred', 'rate unit', 'highest rate', 'description'],
      faultNames.map((name) => {
        const { unit, most, says } = faultTable[name];
        const note = isSpecial(name) ? ' (opt-in)' : '';
        return [name, `${coverage.faults.get(name) ?? 0}`, unit, `${most}`, says + note];
      }),
    ),
    '',
  ];
}

/** The page with the results of other runs. Speed, convergence and mutants stay as they were measured. */
export function withSwarm(page: string, swarm: Swarm, lies: Lies): string {
  const { coverage } = swarm;
  const sections = [
    runSection(swarm),
    faultSection(swarm),
    crashSection(coverage),
    liesSection(lies),
  ];
  return sections.reduce(withSection, page);
}

function speedSection({ speeds, costs }: Measured): readonly string[] {
  return [
    '## Speed',
    '',
    "A step is one input to one node's reducer, with all safety checkers on. Each seed draws a random mix of faults. Times are CPU time of",
    'all threads of the process.',
    '',
    table(
      ['nodes', 'seeds', 'steps', 'steps per second'],
      speeds.map(({ nodes, seeds, steps, perSecond }) =>
        [nodes, seeds, steps, perSecond].map((each) => `${each}`),
      ),
    ),
    '',
    'The cost of a step for ten nodes under light faults, by the number of records that they start with:',
    '',
    table(
      ['records', 'steps', 'µs per step'],
      costs.map(({ records, steps, microseconds }) => [
        `${records}`,
        `${steps}`,
        microseconds.toFixed(2),
      ]),
    ),
    '',
  ];
}

function convergenceSection({ convergence }: Measured): readonly string[] {
  return [
    '## Convergence',
    '',
    "Virtual time until all running, connected nodes have the same replicated set. It counts from a record's publication, or from the end of a",
    'partition into halves, during which a tenth of the nodes plus two requested a block. The nodes form a full mesh with 0.5 to 2.5 ms',
    'latency, so the times exclude gossip hops. A node repairs lost messages by comparing hashes with one peer about every 30 s.',
    '',
    '![convergence time against cluster size](convergence.svg)',
    '',
    table(
      ['nodes', 'measured', 'records', 'median', 'worst'],
      convergence.map(({ nodes, condition, records, medianMs, worstMs }) => [
        `${nodes}`,
        conditionNames[condition],
        `${records}`,
        timeText(medianMs),
        timeText(worstMs),
      ]),
    ),
    '',
  ];
}
