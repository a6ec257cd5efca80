// Mutants of the ownership view, update validation and the replicated set.
import { type Mutant, mutant, withSituation } from './types.ts';

const lineageFile = 'ownership/lineage.ts';

export const views: readonly Mutant[] = [
  mutant(
    'anyWriter',
    'a record is valid regardless of its signer',
    lineageFile,
    'return record.writers.includes(donorOf(record).member);',
    'return true;',
  ),
  mutant(
    'anyVersion',
    'a record is valid regardless of its version',
    lineageFile,
    '  if (record.version !== highestVersion + 1) return false;',
    '',
  ),
  mutant(
    'silentEquivocation',
    'two grants of the same addresses are not noticed',
    'ownership/placement.ts',
    '  mayConflict = false;',
    '  get mayConflict(): boolean { return false; }\n  set mayConflict(_: boolean) {}',
  ),
  withSituation(
    'loserYields',
    mutant(
      'ruledAtOnce',
      'a ruling counts before those who have to give way have signed it',
      'membership/resolutions.ts',
      'missing.length === 0 ? body.stands : []',
      'missing.length >= 0 ? body.stands : []',
    ),
  ),
  withSituation(
    'loserYields',
    mutant(
      'signedTooSoon',
      'a member signs that it has given way while its containers live',
      'cluster/blocks/resolutions.ts',
      'if (lostHeldPieces.length > 0) return yieldPieces(turn, lostHeldPieces);',
      'if (lostHeldPieces.length > 0) yieldPieces(turn, lostHeldPieces);',
    ),
  ),
  mutant(
    'openGate',
    'signatures of entries are not checked',
    'replica/plainReplica.ts',
    'const result = shape.ok ? checkClusterAndSignature(entry, { network, verify }) : shape;',
    'const result = shape.ok ? checkClusterAndSignature(entry, { network, verify: () => true }) : shape;',
  ),
  mutant(
    'anyName',
    'an entry may have any id',
    'replica/plainReplica.ts',
    'if (checked.value !== id) return',
    'if (id === undefined) return',
  ),
  mutant(
    'logWithHoles',
    "a log position is accepted although the publisher's earlier ones are missing",
    'replica/log.ts',
    "    if (place.clock > publisherLog.length) return 'gap';",
    '',
  ),
  mutant(
    'oldAnnouncementWins',
    'the announcement that arrived last wins, not the newest',
    'replica/roster.ts',
    'previous.sequence > body.sequence',
    'previous.sequence > body.sequence + 1_000_000',
  ),
  mutant(
    'halfSync',
    'a node that is asked for its vector does not send the missing entries',
    'cluster/replication/sync.ts',
    "  send(turn, to, { type: 'syncUpdate', update, more });",
    '  if (more === undefined) return true;',
  ),
];
