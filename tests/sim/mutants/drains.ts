// Mutants of drains.
import { type Mutant, mutant, shownIn } from './types.ts';

export const drains: readonly Mutant[] = [
  ...[
    mutant(
      'drainKeepsReserve',
      'a draining node keeps its reserve',
      'cluster/leaving/drainSpace.ts',
      'if (!pool.durable) grantReserve',
      'if (false) grantReserve',
    ),
    mutant(
      'drainKeepsBlocks',
      'a draining node keeps its empty blocks',
      'cluster/leaving/drainSpace.ts',
      '  withdrawEmpty(turn);',
      '',
    ),
    mutant(
      'drainKeepsSeats',
      'a draining node stays a guardian',
      'cluster/register/wanted.ts',
      'candidates.filter(({ member }) => !isDraining(state, member))',
      'candidates',
    ),
    mutant(
      'drainStartsNothing',
      'no container starts on a draining node',
      'cluster/supply/watermarks.ts',
      'const { excluded = [], count = 1 } = input;',
      'const { excluded = [], count = 1 } = input; if (isDraining(state)) return;',
    ),
    mutant(
      'drainAll',
      'nodes drain although none stays',
      'cluster/members/drained.ts',
      'drains.staying > 0 && ',
      '',
    ),
    mutant(
      'drainNeverLapses',
      'a drain outlives its manager',
      'cluster/leaving/drain.ts',
      'env.nowMs < drains.lapsesAtMs && ',
      '',
    ),
  ].map((each) => shownIn('cordoned', each)),
  ...[
    mutant(
      'drainLastUnguarded',
      'the last staying node does not get the registers',
      'cluster/register/staying.ts',
      'if (isOneStaying(state))',
      'if (false)',
    ),
    mutant(
      'drainLeavesDeleted',
      "a deleted member's register stays with draining guardians",
      'cluster/guarding/drained.ts',
      'if (!isAway(turn, owner)) return false;',
      'return false;',
    ),
    mutant(
      'drainAwaitsDeleted',
      'the last node waits for deleted members to confirm it',
      'cluster/leaving/drain.ts',
      'confirmIfOthersDeleted(turn);',
      '',
    ),
  ].map((each) => shownIn('scaledToOne', each)),
  ...[
    mutant(
      'deletedLosesOpenBlocks',
      'a deleted member with an open block is forgotten',
      'cluster/guarding/drained.ts',
      "use !== 'committed'",
      'use !== undefined',
    ),
    mutant(
      'deletedKeepsReserve',
      "guardians refuse to reclaim a deleted member's reserve",
      'cluster/guarding/othersChanges.ts',
      'if (isDeleted(state, owner)) return true;',
      '',
    ),
    mutant(
      'deletedStaysMember',
      'an empty deleted member is never forgotten',
      'cluster/recovery/nextStep.ts',
      'sealVacated(turn, recovery, value) ??',
      '',
    ),
  ].map((each) => shownIn('deletedWhileRunning', each)),
  ...[
    mutant(
      'cooldownIgnored',
      'a block in cooldown is opened',
      'cluster/blocks/estateFor.ts',
      'unusable, kept, cooling]',
      'unusable, kept]',
    ),
    mutant(
      'cooldownLostAtRestart',
      'a restarted agent is not reminded of cooldowns',
      'cluster/reducer/connections.ts',
      'remindOfCooldowns(turn, from);',
      '',
    ),
    mutant(
      'drainAwaitsCooldown',
      'a draining node waits for the cooldown itself',
      'cluster/leaving/drainSpace.ts',
      "'moved'",
      "'spare'",
    ),
  ].map((each) => shownIn('drainedInCooldown', each)),
  ...[
    mutant(
      'drainReplayed',
      'an older drain order replaces a newer one',
      'cluster/leaving/drainOrder.ts',
      'known === undefined || isNewer(order, known)',
      'known?.sequence !== order.sequence',
    ),
    mutant(
      'drainUnsigned',
      "a drain order's signature is not checked",
      'cluster/leaving/drainOrder.ts',
      'verify: env.verify',
      'verify: () => true',
    ),
  ].map((each) => shownIn('forgedDrain', each)),
  shownIn(
    'successorDies',
    mutant(
      'drainEnlistsDead',
      'a change of guardians waits half a minute for a deleted member',
      'cluster/proposing/proposing.ts',
      'if (enlistsLost(turn, proposing))',
      'if (false)',
    ),
  ),
];
