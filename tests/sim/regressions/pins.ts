// Fixed bugs of pinned blocks.
import { mutantNamed, type Regression } from './regression.ts';

export const pins: readonly Regression[] = [
  ...[
    'pinWithTimer',
    'unpinnedOpened',
    'pinsClosedBesidePeer',
    'pinRevived',
    'staticNotOffline',
    'fixedStaysOffline',
  ].map(mutantNamed),
  {
    name: 'undonePinReported',
    says: 'S24 reports a pin that rests on a change which a census has undone',
    patches: [
      {
        file: 'testing/checkers/pins.ts',
        search: 'this.undone.add(key);',
        replace: 'return false;',
      },
    ],
    situation: 'pinUndoneByCensus',
  },
  {
    name: 'undoneAdmissionReported',
    says: 'the checkers count the space of a dead member whose admission a census has undone',
    patches: [
      {
        file: 'testing/events/departures.ts',
        search: 'isDead && isUnknown(member)',
        replace: 'false',
      },
    ],
    situation: 'pinUndoneByCensus',
  },
  {
    name: 'surplusOfflineBlockStopsAll',
    says: 'a cut-off node stops allocating once one of its static offline blocks is no longer static',
    patches: [
      {
        file: 'cluster/supply/offlineUse.ts',
        search: 'new Set(usable.map(',
        replace: 'new Set(blocks.map(',
      },
    ],
    situation: 'staticEndsWhileOffline',
  },
  {
    name: 'endingPoolBlockReported',
    says: 'L7 expects a node to open its offline block of a pool that is being removed',
    patches: [{ file: 'testing/checkers/outsideZone.ts', search: 'isEnding || ', replace: '' }],
    test: ['../../../tests/sim/mainMix.slow.test.ts', 'a pool that is being removed'],
  },
];
