/** The events that operators and other software on a host cause. */

import type { MemberId } from '../../crypto/types.ts';
import { networkIdOf } from '../../membership/genesis.ts';
import { type Settlement, settlementOf } from '../../replica/settlement.ts';
import type { FaultEvent, Machine } from '../contract/index.ts';
import { defineFault, eventDeclaration } from './define.ts';
import { nodeAt } from './pick.ts';

/** A host gets another name or address. */
export const addressChangeEvent: FaultEvent = {
  ...eventDeclaration('announce'),
  hourly: (_, random) => random.scaled(0.1, 6),
  play(cluster, [pick, host = 0]) {
    const node = nodeAt(cluster, pick);
    node.host = host;
    node.take({ type: 'announce', body: node.announcement() });
    return `${node.name} has another address now`;
  },
};

/** The run directory is deleted while containers run. */
export const wipeRunDirEvent: FaultEvent = defineFault('wipeRun', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  node.run.wipe();
  node.containers.isWiped = true;
  node.pollSoon(1_000);
  return `the run directory of ${node.name} is removed`;
});

/** A cleanup job deletes the links that record allocations, and leaves the directories. */
export const deleteRunDirLinksEvent: FaultEvent = defineFault('tidyRun', (cluster, [pick]) => {
  const node = nodeAt(cluster, pick);
  node.run.tidy();
  node.containers.isWiped = true;
  node.pollSoon(1_000);
  return `all links in the run directory of ${node.name} are removed`;
});

/**
 * An authority resolves the disputes that one node knows of. The second argument selects which recipient must yield.
 */
export const resolveDisputesEvent: FaultEvent = defineFault(
  'rule',
  (cluster, [pick, yielderPick = 0]) => {
    const node = nodeAt(cluster, pick);
    if (!node.isUp || node.isGone || node.replica === undefined) return undefined;
    const { rulings } = planResolution(node, yielderPick === 1);
    if (rulings.length === 0) return undefined;
    const entries = rulings.map((body) => cluster.replicas.rule(body));
    node.take({ type: 'membership', entries });
    const yieldingMemberIds = new Set(rulings.flatMap(({ yields }) => yields));
    return `${node.name} receives dispute resolutions, in which ${[...yieldingMemberIds].join(', ') || 'no member'} must yield`;
  },
);

function planResolution(node: Machine, winnerYields: boolean): Settlement {
  const { cluster, replica, state } = node;
  const yieldingMembers = new Set<MemberId>();
  for (;;) {
    const settlement = settlementOf(replica as NonNullable<typeof replica>, {
      network: networkIdOf(cluster.genesis),
      against: yieldingMembers,
      isInReach: (member) => member === node.member || state?.peers.get(member)?.connected === true,
    });
    const [first] = settlement.undecided;
    if (first === undefined) return settlement;
    const [loser, winner] = first;
    yieldingMembers.add(winnerYields ? winner.owner : loser.owner);
  }
}
