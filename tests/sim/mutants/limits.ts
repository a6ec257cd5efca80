// Mutants that an exemption wider than its documented limit would hide.
import { type Mutant, mutant, withSituation } from './types.ts';

const takeFile = 'cluster/checkpoints/adopt.ts';

export const limits: readonly Mutant[] = [
  withSituation(
    'probeAnswered',
    mutant(
      'answerIgnored',
      'an heir releases a block that answered its probe',
      'cluster/blocks/holdDowns.ts',
      'subtract(prefixOf(prefix), liveBlocks)',
      'subtract(prefixOf(prefix), [])',
    ),
  ),
  withSituation(
    'holdDownRunsOut',
    mutant(
      'holdDownShort',
      'a hold-down ends 10% early',
      'cluster/blocks/holdDowns.ts',
      'Math.min(\n      state.tuning.forgetRestMs,',
      'Math.min(0.9 * state.tuning.forgetRestMs,',
    ),
  ),
  withSituation(
    'changedDuringVote',
    mutant(
      'storeBeforeRescue',
      'a checkpoint is stored before the late entries of a retiring member are saved',
      takeFile,
      ' || republishLateEntries(turn)) return;\n  const carriedOver = carryOverFor(turn.env.replica, successor);',
      ') return;\n  const carriedOver = undefined;',
    ),
  ),
  withSituation(
    'changedDuringStore',
    mutant(
      'cutBeforeRescue',
      'a cut drops what a retiring member published while the checkpoint was stored',
      takeFile,
      'if (republishLateEntries(turn)) return;',
      '',
    ),
  ),
  {
    name: 'retireNeededSponsor',
    says: 'a checkpoint retires a sponsor whose admissions members still need',
    situation: 'forgottenSponsor',
    patches: [
      {
        file: 'replica/fold.ts',
        search: 'for (const { writer } of sponsors) retiringMembers.delete(writer);',
        replace: '',
      },
      {
        file: 'replica/adopt.ts',
        search: ' && members === membersFingerprint(set)',
        replace: '',
      },
    ],
  },
  {
    name: 'outvoteReclaim',
    says: 'a guardian that reaches few of its peers does not vote for a reclaim',
    situation: 'reclaimAmongFew',
    patches: [
      {
        file: 'cluster/guarding/justification.ts',
        search: '  silentMs,',
        replace: '  isLongSilent,',
      },
      {
        file: 'cluster/guarding/justification.ts',
        search: 'silentMs(turn, owner) >= state.tuning.reclaimMs',
        replace: 'isLongSilent(turn, owner)',
      },
    ],
  },
  withSituation(
    'copyStaysOff',
    mutant(
      'releaseUsedBlock',
      'a node returns a block to its reserve while containers use it',
      'cluster/blocks/usage.ts',
      'block.isCounted = true;',
      `block.isCounted = true;
    if (block.used > 4 && block.phase === 'open') {
      block.phase = 'withdrawn';
      state.queue.push({ kind: 'change', change: { kind: 'release', pool: block.pool, block: block.prefix } });
    }`,
    ),
  ),
  withSituation(
    'reserveBesideSticky',
    mutant(
      'keptHidesReserve',
      'one kept address makes all reserve unavailable',
      'cluster/blocks/usableEstate.ts',
      'return [...(names?.kept.values() ?? [])]',
      'return (names?.kept.size ? reserve : [])',
    ),
  ),
];
