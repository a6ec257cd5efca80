// Mutants that trust stale state: rolled-back disks, replaced guardians, and answers to a census.
import { type Mutant, mutant, withSituation } from './types.ts';

const adoptFile = 'cluster/register/adopt.ts';
const participantFile = 'cluster/census/participant.ts';
const ownFile = 'cluster/register/own.ts';
const roundsFile = 'cluster/recovery/rounds.ts';

export const staleStateMutants: readonly Mutant[] = [
  withSituation(
    'unknownStart',
    mutant(
      'unknownStartGuards',
      'a node that finds an unknown start in its register keeps acting as a guardian',
      adoptFile,
      "  stepAcceptors(turn, { type: 'suspect', reason });\n  raiseAlarm",
      '  if (reason === undefined) stepAcceptors(turn, { type: undefined as never, reason });\n  raiseAlarm',
    ),
  ),
  withSituation('forgottenStop', {
    name: 'replacedAreBelieved',
    says: 'replaced guardians that lost the reconfiguration value are trusted',
    patches: [
      {
        file: ownFile,
        search: 'if (register.writing === undefined && hasNewerGuardians(turn, proposing))',
        replace: 'if (register.writing === null && hasNewerGuardians(turn, proposing))',
      },
      {
        file: ownFile,
        search:
          'return hasNewerGuardians(turn, proposing)\n        ? rereadFromLatestGuardians(turn, proposing)\n        : adoptReadValue(turn, outcome.value);',
        replace: 'return adoptReadValue(turn, outcome.value);',
      },
      {
        file: roundsFile,
        search: 'if (hasNewerGuardians(turn, recovery.proposing)) {',
        replace:
          'if (recovery.proposing === null && hasNewerGuardians(turn, recovery.proposing)) {',
      },
    ],
  }),
  withSituation(
    'barredBeforeAnswer',
    mutant(
      'censusBeforeFence',
      "a census is answered before the owners' acceptors have durably stopped voting",
      participantFile,
      '  if (!stopVotingForCensus(turn, poll)) return undefined;\n',
      '  stopVotingForCensus(turn, poll);\n',
    ),
  ),
  {
    ...mutant(
      'censusInWrite',
      'a census is answered while a write of the own register is under way',
      participantFile,
      '  return state.register.decided.length === 0 && state.register.writing === undefined;',
      '  return state.register.value !== undefined;',
    ),
    equivalent:
      'after the fence, writes only move space between running members, and an answer lists it as decided or leaving. Space that is decided but not yet stored is listed as decided, and a crash loses no more than one before the answer',
  },
  withSituation(
    'restoredAfterReclaim',
    mutant(
      'givenBackWhole',
      'a restored register keeps space that the ownership view assigns to others',
      'cluster/register/restored.ts',
      '!hasTakenEffect(view, each)',
      'true',
    ),
  ),
  withSituation(
    'droppedUnpublished',
    mutant(
      'dropBeforeInSet',
      'an acknowledged grant leaves the outbox before its record is in the replicated set',
      'cluster/commit/commit.ts',
      "  if (change.kind !== 'acknowledged' && change.kind !== 'takeBack') return true;\n",
      '  if (change.kind.length > 0) return true;\n',
    ),
  ),
  withSituation(
    'unguardedRollback',
    mutant(
      'rolledBackGoesOn',
      'a node without guardians continues although its database holds space that it has granted',
      'cluster/register/rollback.ts',
      '  quarantine(turn, member, evidence);\n',
      "  if (member === '') quarantine(turn, member, evidence);\n",
    ),
  ),
  withSituation(
    'startAfterForget',
    mutant(
      'openWhenEnded',
      'a start that finds its member gone leaves its blocks open',
      'cluster/blocks/unowned.ts',
      '  if (state.register.isRead || estate.sealed) closeUnownedBlocks(turn, estate);\n  else closeAllIfSealed(turn);\n',
      '  if (state.register.isRead && !estate.sealed) closeUnownedBlocks(turn, estate);\n',
    ),
  ),
  withSituation(
    'poolsAddedInPartition',
    mutant(
      'addWithoutKeystone',
      'a member that does not own the keystone adds pools',
      'cluster/exchange/addPool.ts',
      'return viewEntry?.record === holding?.record && viewEntry?.disputed === false\n    ? holding\n    : undefined;',
      'return holding ?? (viewEntry && estateOf(state).holdings[0]);',
    ),
  ),
  withSituation(
    'openedWithoutJournal',
    mutant(
      'openBeforeNoted',
      'a block is renamed into place before its journal entry is durable',
      'testing/machine/modelBlocks.ts',
      "  if (!notes.set(block.block, 'open')) return 'waiting';\n  block.isStaged = false;\n  block.hasMarker = true;\n  block.location = 'open';\n",
      "  block.isStaged = false;\n  block.hasMarker = true;\n  block.location = 'open';\n  if (!notes.set(block.block, 'open')) return 'waiting';\n",
    ),
  ),
];
