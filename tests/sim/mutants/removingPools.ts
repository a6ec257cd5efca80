// Breakages of the removal of a pool.
import { type Mutant, mutant, withSituation } from './types.ts';

const keystoneFile = 'cluster/exchange/addPool.ts';
const estateFile = 'estate/change.ts';

export const poolRemovalMutants: readonly Mutant[] = [
  {
    name: 'removeWithOpenBlock',
    says: "the keystone's owner removes a pool although one of its own blocks is open",
    situation: 'removalBesideContainer',
    patches: [
      {
        file: keystoneFile,
        search: "ofUse(holdings, pool, 'reserve')",
        replace: 'holdings.filter((each) => each.pool === pool)',
      },
      {
        file: estateFile,
        search: "ofUse(holdings, name, 'reserve')",
        replace: 'holdings.filter((each) => each.pool === name)',
      },
    ],
  },
  {
    name: 'removeWithoutGathering',
    says: "the keystone's owner removes a pool although another member has an open block",
    situation: 'removalInPartition',
    patches: [
      {
        file: keystoneFile,
        search: 'hasGathered(turn, name);',
        replace: "!ofUse(estateOf(turn.state).holdings, name, 'committed').length;",
      },
      { file: estateFile, search: 'if (isRemoved(requested) &&', replace: 'if (false &&' },
    ],
  },
  withSituation(
    'lostRequestStaysLost',
    mutant(
      'lostRequestRevives',
      'a request that lost against a pool is carried out once that pool is removed',
      'membership/pools.ts',
      'if (laterRemovals.some(',
      'if (false && laterRemovals.some(',
    ),
  ),
];
