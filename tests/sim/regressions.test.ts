// Seeds that once found a bug in core, with the faults that follow from them. Each stays, with what it found.
import {
  allCheckers,
  type Checker,
  type Machine,
  mixFaults,
  Random,
  simulate,
  survivableFaultEvents,
} from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { nightlyRun } from './report/nightlyMix.ts';

const hour = 3_600_000;
/** How long a long run may take on a busy machine. */
const patienceMs = 1_800_000;

/** With 3 to 8 nodes by its seed, for two hours, by its own mix of faults and equivocation. */
const foundAtNight: readonly { readonly seed: number; readonly what: string }[] = [
  {
    seed: 6_000_135,
    what: 'a donor that looked again at what it gave wrote what it had read each time',
  },
];

describe('bugs that the simulator found', () => {
  it('a pool was enabled through a member just before its retirement, and the others publish that again', () => {
    const { script, options } = nightlyRun(4_220_007_821);
    const isEnabled = (node: Machine) => !node.replica?.pools.current.get('default')?.disabled;
    const afterwards: boolean[] = [];
    const watch: Checker = {
      invariant: 'none',
      says: 'notes the pool a second after checkpoint 8',
      checkpoint(node, { generation }) {
        if (generation === 8) node.cluster.after(1_000, () => afterwards.push(isEnabled(node)));
        return undefined;
      },
    };
    const checkers = () => [...allCheckers(), watch];
    const { violation } = simulate(script, { ...options, checkers });
    expect(violation).toBe(undefined);
    expect(new Set(afterwards)).toEqual(new Set([true]));
  });

  it('the checker of S8 knew no owner of a pool whose addition only a census completed', () => {
    const { script, options } = nightlyRun(4_220_007_546);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('the checker of S3 counted a force-forgotten heir beside a forgotten member whose register the census gave back', () => {
    const { script, options } = nightlyRun(4_220_007_256);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('an owner died before it had seeded one of its guardians, which is a known limit', () => {
    const { script, options } = nightlyRun(4_220_007_014);
    const { violation, cluster } = simulate(script, options);
    expect(violation).toBe(undefined);
    expect([...cluster.excused.keys()]).toContain(
      'a register without a quorum of voting guardians',
    );
  });

  it('a node whose register a census had just given back took a false checkpoint from its sponsor, as a joining node would', () => {
    const { script, options } = nightlyRun(4_220_006_737);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('a base with votes waits for a quarantined voter and a Byzantine one, which is a known limit', () => {
    const { script, options } = nightlyRun(4_220_006_585);
    const { violation, cluster } = simulate(script, options);
    expect(violation).toBe(undefined);
    expect([...cluster.excused.keys()]).toContain('L11');
  });

  it('retired nodes that kept running sent a hello and their checkpoint to each peer at every heartbeat', () => {
    const { script, options } = nightlyRun(4_220_006_261);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('the checker of L3 took an accepted grant of a retired donor for pending', () => {
    const { script, options } = nightlyRun(4_220_006_205);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('a take-back published its grant just as the recipient was retired, and the grant then counted as accepted', () => {
    const { script, options } = nightlyRun(4_220_004_060);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it('a rolled-back owner abstained from each register that a census gave back, so the census never ended', () => {
    const { script, options } = nightlyRun(4_220_003_026);
    const { violation, steps } = simulate(script, options);
    expect([violation, steps < 30_000]).toEqual([undefined, true]);
  });

  it("a Byzantine member's proposals displaced the base that a node had voted for, so no later round could decide", () => {
    const { script, options } = nightlyRun(4_220_002_458);
    expect(simulate(script, options).violation).toBe(undefined);
  });

  it.each(foundAtNight)('nightly seed $seed: $what', ({ seed }) => {
    const faults = { ...mixFaults(new Random(seed, 9)), equivocate: 1 };
    const script = { seed, nodes: 3 + (seed % 6), lastsMs: 2 * hour, events: { faults } };
    expect(simulate(script).violation).toBe(undefined);
  });

  it.each([
    [1_001, 'who was leaving took no grant any more: two that left together waited for each other'],
    [1_002, 'one that had left was accused of what was taken back from it'],
    [1_007, 'who had begun to settle for a silent member went on for ever when it was back'],
  ])('seed %i with members that leave: %s', (seed) => {
    const faults = { ...mixFaults(new Random(seed, 9)), leave: 6, join: 2 };
    const script = { seed, nodes: 4 + (seed % 5), lastsMs: 2 * hour, events: { faults } };
    expect(simulate(script, { faultEvents: survivableFaultEvents }).violation).toBe(undefined);
  });

  it.each([
    [2_022, 'one that was given up while it lived was accused when it asked for space'],
    [2_048, 'what such a one was giving stayed with it, as it was still connected'],
  ])('seed %i with an operator who is wrong: %s', (seed) => {
    const wrong = { wrongForget: 20, partition: 4, oneWay: 2, join: 2 };
    const faults = { ...mixFaults(new Random(seed, 9)), ...wrong };
    const script = { seed, nodes: 4 + (seed % 5), lastsMs: 2 * hour, events: { faults } };
    expect(simulate(script, { faultEvents: survivableFaultEvents }).violation).toBe(undefined);
  });

  it.each([
    [
      8_000_031,
      'an owner dropped what was taken over from it before the votes for that were in the set',
    ],
    [
      20_000_066,
      'a store from the moment when its register was about to move asked nobody before it went on',
    ],
    [
      20_000_193,
      'what came back to a node was refused while a dead one had not acknowledged that it once had it',
    ],
    [
      50_000_231,
      'each look into the register of a dead member published what waits there once more, with other votes',
    ],
    [
      50_001_364,
      'what a forgotten member had given to a dead one, who had accepted it, was never published',
    ],
    [50_001_149, 'what a member waited for was further on in the register that it waited at'],
    [
      70_000_156,
      'a guardian that abstains went on seeing to what it had last heard of the register of a dead member',
    ],
    [
      160_000_767,
      'guardians of both sets were gone before all of the next were seeded: nobody could prove the Stop to them',
    ],
    [
      160_000_655,
      'a record that no one else has, as a liar gave it and a crash kept it from being published, was given on',
    ],
    [
      170_000_744,
      'guardians left as soon as an estate was sealed: its heir had no votes for what it took over',
    ],
    [
      940_000_005,
      'what a dead member had given to one that left stayed with it, and its guardians never finished leaving',
    ],
    [
      940_000_024,
      'a guardian that went back to before it was seeded was never seeded again, and its owner never started',
    ],
    [
      190_000_358,
      'a start that waited for the word of another wrote to its own register in an epoch that had ended',
    ],
    [
      190_000_175,
      'one guardian had not heard of a seal, the others could not speak: what the seal left on its way stayed there',
    ],
    [
      1_000_010_073,
      'a census gave a register back to a member that had moved to other guardians meanwhile, and went on there',
    ],
    [
      1_000_030_169,
      'a member that had just joined left with a register that only its own store kept: what was on its way to it waited for ever',
    ],
    [
      1_000_040_089,
      'a member that left before others kept its register was never asked what it had accepted',
    ],
    [1_000_010_055, 'a census on a full disk wrote in every step: a storm'],
    [
      1_000_200_292,
      'the last two members left at once, and gave each other the same space for ever',
    ],
    [
      1_000_300_297,
      'what a member took over from one that lives, and left before it accepted, was never taken back',
    ],
    [1_000_310_151, 'a member got space in the very write that shut it out for a census'],
    [
      1_000_320_996,
      'an heir died before it published that a member had ended, who ran again: nobody ever heard of it',
    ],
    [
      1_000_810_366,
      'the first greeting of a new member was lost, and whoever did not get it never listened to it',
    ],
    [
      1_000_800_366,
      'what a register had forgotten that a census gave back was counted as lost: it waits at its giver, and is taken again',
    ],
    [
      1_000_900_082,
      'a donor knew of a write that others had finished for a node that was cut off, and that was taken for a disk that went back; a change of guardians that nobody needed any more kept a guardian from taking what waited for it',
    ],
    [
      1_000_910_142,
      'a grant waited at its taker while its giver was given up by a census, and was then taken for a lie of the giver',
    ],
    [
      1_040_000_324,
      'a pool that a node had added, a moment before it found its run directory wiped, was taken for one that others dispute',
    ],
    [
      1_040_000_494,
      'what a member had accepted and never heard of, as it crashed and its guardians were lost, was taken for its own when an heir got it',
    ],
    [
      1_040_000_614,
      'a census whose heir was the last one to answer went on with the next message, which was a lie',
    ],
    [
      1_040_000_903,
      'a machine was given up and switched on again in the same moment: that is the word of an operator, and no fault',
    ],
    [
      1_040_001_004,
      'an honest member let go of a record that a ruling ended, and of what another one had joined to the lie in it',
    ],
    [
      1_000_910_708,
      'a member that a census gives up was switched on again, and taken for one whose disk went back',
    ],
    [
      960_060_227,
      'a decided write was lost: of three guardians that had it one went back in time, one was late, and the third took it for its own unheard proposal',
    ],
    [
      1_002_000_082,
      'a forgotten member in quarantine told one that it had given something to how its register ended, which that one asked again and again: a storm',
    ],
    [
      1_003_000_015,
      'a liar gave a block to two, one was killed before it published that, and got the same block of the other: that grant waits for ever, which the harness took for a broken promise',
    ],
    [
      1_005_000_301,
      'a liar had given away a larger prefix with a disputed piece in it: it lost the rest as well when an authority ended the dispute',
    ],
    [
      1_005_000_551,
      'nodes that had no quorum left to start with never compared what they knew, and who gave up the lost waited for that',
    ],
    [
      1_010_000_095,
      'what a census gave to an heir was looked for at the one who was given up: a quorum of its guardians had not heard',
    ],
    [
      1_030_000_614,
      'an heir was killed as it took what a forgotten member had, whose guardians were lost then: no view ever said who had it',
    ],
    [
      1_080_000_150,
      'the same after a disk was full: the heir had what it took in its register, and nobody else could know',
    ],
    [
      1_050_000_178,
      'guardians dropped what those after them were to begin with, as its owner had ended, and it asked for that without end',
    ],
    [
      1_070_000_074,
      'what a ruling had let fall was published again at each look into the register of a dead member, with other votes',
    ],
    [
      2_300_000_134,
      'a node whose disk was full told the giver that it had accepted a grant, as its guardians had that: it was killed, they were given up, and nobody had the addresses',
    ],
    [
      2_420_000_134,
      'a member had added a pool and could tell nobody but its guardians before it was given up: its heir added the same addresses again',
    ],
    [
      2_430_000_186,
      'a paused node heard that a connection had ended after it heard that it was back',
    ],
    [7_600_010, 'a guardian with a copy beside it was helped at every answer of either: a storm'],
    [
      100_008,
      'an owner waited forever for an outdated draw of guardians, and replaced no dead one',
    ],
    [100_011, 'the same, among more dead members than running ones'],
    [4_000_100_002, 'the same, with two dead guardians of six'],
    [4_250_000_054, 'a start without guardians was contradicted by a member, and had no advice'],
    [4_270_001_020, 'a node called its pool full while it fetched a kept address as a last resort'],
  ])(
    'seed %i of the nightly mix: %s',
    (seed) => {
      const { script, options } = nightlyRun(seed);
      expect(simulate(script, options).violation).toBe(undefined);
    },
    patienceMs,
  );
});
