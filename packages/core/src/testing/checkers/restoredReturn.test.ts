// S11 excuses a return that the guardians complete after the peer was restored, and nothing like it.
import { expect, it } from 'vitest';
import type { Estate } from '../../estate/types.ts';
import { createYjsReplica, yjsEncoding } from '../../replica/index.ts';
import type { Machine } from '../contract/index.ts';
import { survivableFaultEvents } from '../events/index.ts';
import { simulate } from '../run/index.ts';
import { offlineBlocksRetained } from './offline.ts';

/**
 * The events of seed 62828186 in the main mix of 0.7.0. At 67.5 s, n4 returns a range while its register lacks a quorum.
 * The run takes its delays from another seed, with which that return is still under way at the restore.
 */
const events: readonly (readonly [atMs: number, name: string, ...args: number[]])[] = [
  [143.685, 'requestRange', 602],
  [766.05, 'announce', 260, 151],
  [4317.053, 'announce', 827, 197],
  [4926.037, 'stop', 671, 9127],
  [9825.204, 'killInCall', 336, 2, 783, 80, 7936],
  [16522.905, 'announce', 480, 113],
  [19194.01, 'requestRange', 930],
  [20044.413, 'stop', 1023, 1743],
  [20868.078, 'chooseRange', 238, 404],
  [21784.135, 'announce', 978, 147],
  [21836.393, 'announce', 96, 86],
  [26401.331, 'announce', 135, 15],
  [26864.559, 'requestRange', 85],
  [27708.061, 'stop', 664, 10252],
  [28059.285, 'announce', 771, 66],
  [31120.208, 'diskFull', 181, 74807],
  [34906.044, 'requestRange', 972],
  [35306.83, 'requestRange', 847],
  [35768.844, 'returnRange', 206, 845],
  [40324.117, 'stop', 552, 55889],
  [42729.673, 'announce', 1015, 108],
  [50797.857, 'requestRange', 68],
  [52630.485, 'requestRange', 301],
  [56370.445, 'announce', 355, 105],
  [57628.955, 'requestRange', 959],
  [57796.283, 'returnRange', 974, 194],
  [61994.214, 'crash', 707, 0, 947, 0],
  [65646.103, 'announce', 21, 228],
  [65696.902, 'killInCall', 71, 2, 62, 96, 12856],
  [67431.661, 'announce', 610, 180],
  [67547.686, 'restoreAfterCall', 406, 2, 811, 14347],
  [73800.176, 'announce', 291, 32],
  [77907.667, 'returnRange', 854, 169],
  [87508.782, 'restoreAfterCall', 39, 1, 641, 360],
  [89201.21, 'announce', 883, 97],
  [91990.416, 'announce', 290, 181],
  [92177.413, 'returnRange', 856, 343],
  [95117.941, 'announce', 909, 54],
  [95244.948, 'announce', 890, 12],
  [96698.526, 'announce', 632, 223],
  [100210.847, 'announce', 394, 96],
  [101806.779, 'restoreAfterCall', 174, 0, 892, 3121],
  [103518.942, 'announce', 927, 222],
];

it('seed 62828186: a return that ends after a restore counts as the limit of snapshots', () => {
  const actions = events.map(([atMs, name, ...args]) => ({ atMs, name, args }));
  const { violation, cluster } = simulate(
    { seed: 62828198, nodes: 6, lastsMs: 600_000, events: { actions, net: [], writeErrors: 0 } },
    {
      ranges: true,
      pools: ['default=10.96.0.0/20,block=26'],
      spare: 'spare=10.96.0.0/18,block=26',
      tuning: {
        heartbeatMs: 10_000,
        reclaimMs: 279_267.08937633055,
        forgetRestMs: 126_811.49273055648,
        withdrawAfterMs: 23_290.675541380082,
        reserveBlocks: 1,
      },
      founders: 1,
      checkpoints: { entries: 20, everyMs: 77_678 },
      countsWaiters: true,
      replica: createYjsReplica,
      encoding: yjsEncoding,
      faultEvents: survivableFaultEvents,
      untilMs: 180_000,
    },
  );
  expect(violation).toBe(undefined);
  expect(cluster.excused.get('S11: offline blocks of a restored disk')).toBe(1);
  expect(cluster.excused.has('S26')).toBe(false);
});

it.each([
  ['a block that no restore has revived', [], false],
  ['a revived block, once the peer has read its register', ['10.96.5.0/26'], true],
])('S11 does not excuse giving up %s', (_, revived, booted) => {
  const block = { pool: 'default', prefix: '10.96.5.0/26' };
  const estateWith = (use: string) => ({ holdings: [{ ...block, use }] }) as unknown as Estate;
  const cluster = { nodesOf: () => [node], liars: new Set(), givenUp: { members: new Set() } };
  const disk = { offline: { blocks: [block] }, revived };
  const node = { name: 'n4', cluster, disk, state: { booted } } as unknown as Machine;
  expect(
    offlineBlocksRetained().register?.(node, estateWith('committed'), estateWith('reserve')),
  ).toContain('n4 gave up 10.96.5.0/26');
});
