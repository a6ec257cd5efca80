// Draws everything that a seed decides before the run starts, so that timing cannot change it and a failure can print it.

import { Random } from '@hedgerow/core/testing';
import { shuffled } from '../../support/shuffled.ts';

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

/** The hosts of `boots` go off together. The first boots alone, and the others follow after `gapMs`. */
export interface Outage {
  readonly kind: 'power cut' | 'reboot';
  readonly boots: readonly Activity[];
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

export type Fault = Outage | Partition | Restart | Replacement;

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

/** Draws one fault of each kind, in any order. A single host has no partition. */
export function drawSchedule(seed: number): Schedule {
  const random = new Random(seed);
  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)] as T;
  const hosts = pick([1, 2, 2, 2, 3, 3]);
  const settings = pick(['defaults', 'defaults', 'no offline blocks', 'small pool'] as const);
  // A host without offline blocks stays alone for longer than the runtimes wait for an address.
  const aloneMs = settings === 'defaults' ? 1_000 : 40_000;
  const activityOn = (host: number): Activity => ({
    host,
    delayMs: random.below(3_000),
    runtime: pick(runtimes),
    command: `hedgerow ${pick(commands)}`,
  });
  const outage = (kind: Outage['kind']): Outage => ({
    kind,
    boots: shuffled([...Array(hosts).keys()], random)
      .slice(0, pick([1, 2, 3]))
      .map(activityOn),
    gapMs: pick([0, 5_000, aloneMs]),
  });
  const faults: Fault[] = [
    outage('power cut'),
    outage('reboot'),
    {
      kind: 'restart',
      script: `${pick(agentRestarts)}; ${pick(runtimeRestarts)}`,
      activity: activityOn(random.below(hosts)),
    },
    {
      kind: 'replacement',
      host: random.below(hosts),
      joinsFirst: hosts === 1 || random.chance(0.5),
    },
  ];
  if (hosts > 1) {
    const host = random.below(hosts);
    const inside = activityOn(host);
    const outside = activityOn((host + 1) % hosts);
    const losesPower = random.chance(0.3);
    const lengthMs = (losesPower ? aloneMs : 4_000) + random.below(10_000);
    faults.push({ kind: 'partition', inside, outside, losesPower, lengthMs });
  }
  return {
    hosts,
    settings,
    faults: shuffled(faults, random),
    hasPodmanRestart: random.chance(0.5),
  };
}
