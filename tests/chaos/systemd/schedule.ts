// Draws everything that a seed decides before the run starts, so that timing cannot change it and a failure can print it.

import { Random } from '@hedgerow/core/internal/testing/chance';
import { pick, shuffled } from '../../support/shuffled.ts';

export const runtimes = ['docker', 'podman'] as const;
export type Runtime = (typeof runtimes)[number];

/** What a user does on a host during a fault: start a container, and type a command at the same time. */
export interface Activity {
  /** The host's position in the site, which its replacement takes over. */
  readonly host: number;
  readonly delayMs: number;
  readonly runtime: Runtime;
  readonly command: string;
}

/** What a host finds when it boots. */
export interface BootFaults {
  /** How far the clock is from that of the last boot, as libfaketime writes it: `-30m`, `+13h`. */
  readonly clockOffset?: string;
  readonly isDiskFull?: boolean;
}

/** A host boots, and a user works on it. */
export interface Boot extends Activity, BootFaults {}

/**
 * The hosts of `boots` go off together. The first boots alone, and the others follow after `gapMs`.
 * If only one host went off, it reaches no other for `gapMs`.
 */
export interface Outage {
  readonly kind: 'power cut' | 'reboot' | 'long outage';
  readonly boots: readonly Boot[];
  readonly gapMs: number;
}

/** The router drops all packets of one host, while a user works on each side. */
export interface Partition {
  readonly kind: 'partition';
  readonly inside: Activity;
  readonly outside: Activity;
  readonly losesPower: boolean;
  readonly lengthMs: number;
}

/** A script restarts services or containers on the host of the activity. */
export interface Restart {
  readonly kind: 'restart';
  readonly script: string;
  readonly activity: Activity;
}

/** A host dies with its disk, or is taken down if it is the only one, and a new host joins. */
export interface Replacement {
  readonly kind: 'replacement';
  readonly host: number;
  /** If false, the operator forgets the old host first, and the new one gets its name and address. */
  readonly joinsFirst: boolean;
}

/** These hosts boot with a changed disk, and do not recover without an operator. */
export interface DiskChange {
  /** A restore is from a backup that omits the state directory, as the manual demands. */
  readonly kind: 'new machine ids' | 'restore';
  readonly hosts: readonly number[];
}

export type Fault = Outage | Partition | Restart | Replacement | DiskChange;

export interface Schedule {
  readonly hosts: number;
  /** The last two turn offline blocks off, so a host that boots alone must refuse containers at first. */
  readonly settings: 'defaults' | 'no offline blocks' | 'small pool';
  /** Whether the hosts enable Podman's own podman-restart.service. */
  readonly hasPodmanRestart: boolean;
  readonly faults: readonly Fault[];
}

const commands = ['up', 'up', 'status', 'doctor', 'addr ls --all', 'down --dry-run'];
const runtimeRestarts = [
  'systemctl restart docker',
  'systemctl restart containerd docker',
  // On any network, the next dockerd stops the containers of a killed one as a user would, and restarts only those with `always`.
  `systemctl kill --kill-whom=main --signal=KILL docker; docker ps || :
    docker start $HOSTNAME-docker-unless-stopped`,
  'systemctl restart podman-restart',
];
const agentRestarts = [
  'true',
  'systemctl restart hedgerow hedgerow-docker',
  'systemctl kill --signal=KILL hedgerow',
];

/** A clock that was last saved a while ago or never, and one that is wrong by years. */
const clocksBehind = ['-30m', '-56y'];
const clocksAhead = ['+2y', '+20y'];
/** Each is longer than half the default hold-down, which limits offline blocks that are not pinned. */
const outageLengths = ['+13h', '+30d'];

/** The first seed unless CHAOS_SEED is set, and the only one of the system tier. schedule.test.ts says what it must draw. */
export const defaultSeed = 863;

/** Draws one fault of each kind, in any order but with the disk changes last. A single host has no partition. */
export function drawSchedule(seed: number): Schedule {
  const random = new Random(seed);
  const hosts = pick(random, [1, 2, 2, 2, 3, 3]);
  const settings = pick(random, [
    'defaults',
    'defaults',
    'no offline blocks',
    'small pool',
  ] as const);
  // A host without offline blocks stays alone for longer than the runtimes wait for an address.
  const isolationMs = settings === 'defaults' ? 1_000 : 40_000;
  const faults: Fault[] = [
    ...drawOutages(random, hosts, isolationMs),
    {
      kind: 'restart',
      script: `${pick(random, agentRestarts)}; ${pick(random, runtimeRestarts)}`,
      activity: drawActivity(random, random.below(hosts)),
    },
    {
      kind: 'replacement',
      host: random.below(hosts),
      joinsFirst: hosts === 1 || random.chance(0.5),
    },
  ];
  if (hosts > 1) {
    const host = random.below(hosts);
    const inside = drawActivity(random, host);
    const outside = drawActivity(random, (host + 1) % hosts);
    const losesPower = random.chance(0.3);
    const lengthMs = (losesPower ? isolationMs : 4_000) + random.below(10_000);
    faults.push({ kind: 'partition', inside, outside, losesPower, lengthMs });
  }
  const ordered = shuffled(faults, random);
  const hasPodmanRestart = random.chance(0.5);
  return {
    hosts,
    settings,
    faults: [...ordered, ...drawDiskChanges(random, hosts)],
    hasPodmanRestart,
  };
}

/** Two hosts get new machine ids, which is a majority. */
function drawDiskChanges(random: Random, hosts: number): readonly DiskChange[] {
  return [
    { kind: 'new machine ids', hosts: shuffled([...Array(hosts).keys()], random).slice(0, 2) },
    { kind: 'restore', hosts: [random.below(hosts)] },
  ];
}

/** Keeps only the faults of these kinds. Throws if the schedule lacks one. */
export function filterFaults(schedule: Schedule, kinds: readonly string[]): Schedule {
  const drawnKinds: readonly string[] = schedule.faults.map(({ kind }) => kind);
  const unknown = kinds.find((kind) => !drawnKinds.includes(kind));
  if (unknown !== undefined)
    throw new Error(`This seed has no fault "${unknown}", only: ${drawnKinds}`);
  return { ...schedule, faults: schedule.faults.filter(({ kind }) => kinds.includes(kind)) };
}

/**
 * In one short outage, the first host boots with a clock that is behind, and in the other with one that is far ahead.
 * In one of the three outages, its disk is full.
 */
function drawOutages(random: Random, hosts: number, isolationMs: number): readonly Outage[] {
  const wrongClocks = shuffled([pick(random, clocksBehind), pick(random, clocksAhead)], random);
  const fullDiskAt = pick(random, ['power cut', 'reboot', 'long outage'] as const);
  const drawBoots = (kind: Outage['kind']): Boot[] =>
    shuffled([...Array(hosts).keys()], random).map((host, at) => ({
      ...drawActivity(random, host),
      isDiskFull: at === 0 && kind === fullDiskAt,
    }));
  const shortOutage = (kind: Outage['kind'], clockOffset: string): Outage => ({
    kind,
    boots: drawBoots(kind)
      .slice(0, pick(random, [1, 2, 3]))
      .map((boot, at) => (at === 0 ? { ...boot, clockOffset } : boot)),
    gapMs: pick(random, [0, 5_000, isolationMs]),
  });
  const longOutage = (clockOffset: string): Outage => ({
    kind: 'long outage',
    boots: drawBoots('long outage').map((boot) => ({ ...boot, clockOffset })),
    gapMs: isolationMs,
  });
  return [
    shortOutage('power cut', wrongClocks[0] as string),
    shortOutage('reboot', wrongClocks[1] as string),
    longOutage(pick(random, outageLengths)),
  ];
}

function drawActivity(random: Random, host: number): Activity {
  return {
    host,
    delayMs: random.below(3_000),
    runtime: pick(random, runtimes),
    command: `hedgerow ${pick(random, commands)}`,
  };
}
