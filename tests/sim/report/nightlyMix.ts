// What a nightly run does to the cluster of a seed: the mix of any swarm, with two or three kinds of trouble at rates at
// which each of them strikes tens of thousands of times in a simulated year. What disks and copies do is kept within
// what the protocol survives.
import * as testing from '@hedgerow/core/testing';
import {
  type ClusterOptions,
  type FaultName,
  mixFaults,
  Random,
  type Script,
  survivableFaultEvents,
} from '@hedgerow/core/testing';

import { migrationRun } from '../migrationMix.ts';
import { checkpointFrom, withCheckpoints } from './checkpointMix.ts';
import { coalesceFrom, withCoalescing } from './coalesceMix.ts';
import { growthFrom, growthRun } from './growthMix.ts';
import { handoverFrom, handoverRun } from './handoverMix.ts';
import { lanFrom, lanRun } from './lanMix.ts';
import { meshFrom, meshRun } from './meshMix.ts';
import { namesFrom, namesRun } from './namesMix.ts';
import { offlineFrom, withOffline } from './offlineMix.ts';
import { outageFrom, outageRun } from './outageMix.ts';
import { requestsFrom, withRequests } from './requestMix.ts';
import { scarceFrom, scarceRun } from './scarceMix.ts';
import { smallFrom, smallRun } from './smallMix.ts';

/** Seeds from this one on run a migration from another allocator. */
export const migrationFrom = 4_200_000_000;

/** Two hours of trouble, and what it takes to be quiet again. */
const lastsMs = 7_200_000;

type Trouble = Partial<Readonly<Record<FaultName, number>>>;

/**
 * What seldom strikes, because guardians must be there to survive it. Rates are of tries, above those that a swarm
 * draws: most find nothing that they may do.
 */
const rare: readonly Trouble[] = [
  { rollback: 16, lostWrite: 16 },
  { rollback: 16, lostWrite: 16 },
  { rollback: 24 },
  { restore: 30 },
  { restore: 24, lostTail: 16 },
  { restore: 16, lostTail: 24 },
  { clone: 24 },
  { clone: 24 },
  { clone: 24, down: 2 },
  { wipe: 24, forget: 4 },
  { wipe: 16, die: 8, join: 2, forget: 6 },
  { die: 10, join: 3, forget: 6 },
];

/** What strikes often where it does. */
const common: readonly Trouble[] = [
  {},
  {},
  { partition: 2, oneWay: 2 },
  { disconnect: 6, slow: 3, pause: 3 },
  { wipeRun: 2, reboot: 4 },
  { tornWrite: 4, crashAfterSend: 6, down: 2 },
  { diskFull: 3, clockSkew: 3, clockJump: 3, clockFreeze: 3, surge: 2 },
];

/** Every so many seeds have a liar that gives addresses away twice. */
const liarEvery = 6;

/** What can be done to a machine once, or to one of many only, by what is left of a seed over 13. */
const seldom: Readonly<Record<number, Trouble>> = {
  1: { clone: 60, join: 3 },
  4: { leave: 8, join: 4 },
  6: { clone: 60, join: 3 },
  7: { die: 14, join: 4, forget: 6 },
  9: { leave: 8, join: 4 },
  11: { clone: 60, join: 3 },
  12: { die: 14, join: 4, forget: 6 },
};

/** Who tidies up under living containers ends a node's work until it reboots: in one seed of so many. */
const tidied = { every: 7, at: 3, trouble: { tidyRun: 0.5, reboot: 2 } } as const;

/** Operators who are wrong, in some seeds of eleven. */
const mistaken: Trouble = { wrongForget: 60, partition: 4, join: 3 };

/** An authority takes members out, and strangers speak: in one seed of so many. Seeds that found bugs are none of these. */
const trust = {
  every: 9,
  at: 4,
  trouble: { revoke: 10, forget: 6, join: 3, stranger: 10 },
} as const;

/** An authority changes what pools exclude while containers are many: likewise. */
const pools = { every: 12, at: 6, trouble: { exclude: 12, surge: 3 } } as const;

/** Members give addresses away twice, and an authority rules who has them: likewise. */
const rulings = { every: 12, at: 7, trouble: { equivocate: 6, rule: 20 } } as const;

/** Containers want certain addresses, which lie in blocks of any node: likewise. */
const wishes = { every: 16, at: 11, trouble: { seek: 40, surge: 2 } } as const;

/** An authority wants more pools, of addresses that are spare: likewise. */
const additions = {
  every: 14,
  at: 8,
  trouble: { addPool: 12 },
  spare: { name: 'spare', prefix: '10.96.0.0/21', blockLength: 26, subnet: 'pool' },
} as const;

/** The mixes that run with checkpoints, in turn. Those with many departures and a low cost have more turns. */
const underCheckpoints = [
  [growthFrom, 0],
  [outageFrom, scarceFrom],
  [namesFrom, offlineFrom],
  [migrationFrom, lanFrom],
  [growthFrom, coalesceFrom],
  [outageFrom, scarceFrom],
  [namesFrom, outageFrom],
  [migrationFrom, meshFrom],
].flatMap((others) => [smallFrom, outageFrom, smallFrom, ...others]);

/** The seed at a position in the sequence that takes these mixes in turn, each from its offset `first`. */
export function seedInTurn(turns: readonly number[], first: number, position: number): number {
  const from = turns[position % turns.length] as number;
  // Consecutive seeds within a mix, because the mixes choose faults by remainders of the seed.
  const share = (among: readonly number[]): number => among.filter((each) => each === from).length;
  const rounds = Math.floor(position / turns.length);
  return from + first + rounds * share(turns) + share(turns.slice(0, position % turns.length));
}

/** The run of one seed. */
export function nightlyRun(seed: number): {
  readonly script: Script;
  readonly options: ClusterOptions;
} {
  if (seed >= growthFrom) return growthRun(seed);
  if (seed >= handoverFrom) return handoverRun(seed);
  if (seed >= namesFrom) return namesRun(seed);
  if (seed >= lanFrom) return lanRun(seed);
  if (seed >= scarceFrom) return scarceRun(seed);
  if (seed >= offlineFrom) {
    const at = seed - offlineFrom;
    const from = [smallFrom, 0, smallFrom, migrationFrom, smallFrom][at % 5] as number;
    return withOffline(seed, nightlyRun(from + at));
  }
  if (seed >= coalesceFrom) {
    const at = seed - coalesceFrom;
    const from = [smallFrom, 0, outageFrom, growthFrom, 0, 0, scarceFrom][at % 7] as number;
    return withCoalescing(seed, nightlyRun(from + at));
  }
  if (seed >= requestsFrom) {
    const at = seed - requestsFrom;
    const from = [scarceFrom, smallFrom, 0, outageFrom, scarceFrom, growthFrom, lanFrom][
      at % 7
    ] as number;
    return withRequests(seed, nightlyRun(from + at));
  }
  if (seed >= checkpointFrom && seed < checkpointFrom + 10_000_000)
    return withCheckpoints(
      seed,
      nightlyRun(seedInTurn(underCheckpoints, 0, seed - checkpointFrom)),
    );
  if (seed >= migrationFrom) {
    const [script, options] = migrationRun(testing, seed - migrationFrom);
    return { script: { ...script, seed }, options };
  }
  if (seed >= meshFrom) return meshRun(seed);
  if (seed >= outageFrom) return outageRun(seed);
  if (seed >= smallFrom) return smallRun(seed);
  const random = new Random(seed, 9);
  const faults: Partial<Record<FaultName, number>> = { ...mixFaults(random) };
  for (const troubles of [rare, rare, common]) {
    raise(faults, troubles[random.below(troubles.length)] as Trouble);
  }
  if (seed % liarEvery === liarEvery - 1) faults.equivocate = 6;
  raise(faults, seldom[seed % 13] ?? {});
  if ([1, 2, 3, 7, 8, 10].includes(seed % 11)) raise(faults, mistaken);
  if (seed % tidied.every === tidied.at) raise(faults, tidied.trouble);
  if (seed % trust.every === trust.at) raise(faults, trust.trouble);
  if (seed % pools.every === pools.at) raise(faults, pools.trouble);
  if (seed % rulings.every === rulings.at) raise(faults, rulings.trouble);
  if (seed % wishes.every === wishes.at) raise(faults, wishes.trouble);
  const isAdding = seed % additions.every === additions.at;
  if (isAdding) raise(faults, additions.trouble);
  const nodes = (faults.clone ?? 0) < 60 ? 3 + (seed % 6) : 6 + (seed % 3);
  const script = { seed, nodes, lastsMs, events: { faults } };
  const more = isAdding ? { spare: additions.spare } : {};
  return { script, options: { faultEvents: survivableFaultEvents, ...more } };
}

function raise(faults: Partial<Record<FaultName, number>>, trouble: Trouble): void {
  for (const [name, rate] of Object.entries(trouble) as [FaultName, number][]) {
    faults[name] = Math.max(faults[name] ?? 0, rate);
  }
}
