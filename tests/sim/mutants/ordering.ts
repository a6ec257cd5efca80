// Mutants of the write path: the effects of a write happen too early, or never.
import { type Mutant, mutant, withSituation } from './types.ts';

const writesFile = 'cluster/commit/commit.ts';
const persistLine =
  '  turn.effects.push(persistEffect(write, proposeToSelf(turn, self, estate), update));';
const proposeLine = '  proposeChanges(turn, applied, changes);';

/** What follows from a write of this kind happens before the own store, or a quorum of guardians, has it. */
function earlyEffectMutant(name: string, kind: string, says: string): Mutant {
  const effectCode = `for (const each of applied) if (each.change?.kind === '${kind}') actOnStoredChange(turn, createStoredProof(), each, undefined);`;
  const patches = [persistLine, proposeLine].map((search) => ({
    file: writesFile,
    search,
    replace: `${effectCode}\n${search}`,
  }));
  return { name, says, patches };
}

export const orderingMutants: readonly Mutant[] = [
  earlyEffectMutant('sendBeforePersist', 'grant', 'a grant is sent before it is stored'),
  earlyEffectMutant(
    'ackBeforePersist',
    'accept',
    'a grant is acknowledged before its acceptance is stored',
  ),
  earlyEffectMutant('openBeforePersist', 'commit', 'a block is opened before its commit is stored'),
  {
    ...mutant(
      'failedCountsAsStored',
      'a failed write counts as stored',
      writesFile,
      '  onRegisterStoreFailed(turn, diskWrite);',
      '  if (diskWrite.isSelf) onRegisterStored(turn, diskWrite); else onRegisterStoreFailed(turn, diskWrite);',
    ),
    // Among five nodes, a quorum seldom depends on the owner's own vote.
    runs: {
      faults: { writeError: 0.3, diskFull: 6, crash: 20, partition: 4 },
      invariant: 'S3',
      lastsMs: 600_000,
      nodes: 3,
    },
  },
  {
    ...mutant(
      'forgetAfterFailure',
      'a failed write is not retried',
      writesFile,
      '  requeueIntents(turn, retryIntents);',
      '',
    ),
    test: [
      'cluster/commit/commit.test.ts',
      'is retried after a pause, and raises the storage alarm until it succeeds',
    ],
  },
  {
    ...mutant(
      'keepPlacesAfterFailure',
      'log positions of entries that were never stored are not reused',
      writesFile,
      '  env.replica.abandon();',
      '',
    ),
    runs: { faults: { writeError: 0.3, diskFull: 6 }, invariant: 'L4', lastsMs: 600_000 },
  },
  withSituation(
    'countOutdated',
    mutant(
      'releaseBeforeEmpty',
      'a block is withdrawn without a check that it is empty',
      'cluster/supply/watermarks.ts',
      "      closeBlock(turn, 'spare', pool.name, block.prefix);",
      "      closeBlock(turn, 'spare', pool.name, block.prefix);\n      recordBlockWithdrawn(turn, pool.name, block.prefix);\n      queueIntent(turn, { kind: 'change', change: { kind: 'release', pool: pool.name, block: block.prefix } });",
    ),
  ),
  withSituation(
    'gossipMissed',
    mutant(
      'keepToOneself',
      'a node neither gossips its entries nor compares sets',
      'cluster/replication/sync.ts',
      "    send(turn, member, { type: 'syncHash', hash: env.replica.mark() });",
      '',
    ),
  ),
];
