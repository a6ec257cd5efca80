// Mutants of the write path: the effects of a write happen too early, or never.
import { type Mutant, mutant, shownIn } from './types.ts';

const writes = 'cluster/commit/commit.ts';
const stores =
  '  turn.effects.push(persistEffect(write, proposeToSelf(turn, self, estate), update));';
const proposes = '  proposeOwn(turn, applied, changes);';

/** What follows from a write of this kind happens before the own store, or a quorum of guardians, has it. */
function early(name: string, kind: string, says: string): Mutant {
  const follows = `for (const each of applied) if (each.change?.kind === '${kind}') carryOut(turn, durable(), each, undefined);`;
  const patches = [stores, proposes].map((search) => ({
    file: writes,
    search,
    replace: `${follows}\n${search}`,
  }));
  return { name, says, patches };
}

export const ordering: readonly Mutant[] = [
  early('sendBeforePersist', 'grant', 'a grant is sent before it is stored'),
  early('ackBeforePersist', 'accept', 'a grant is acknowledged before its acceptance is stored'),
  early('openBeforePersist', 'commit', 'a block is opened before its commit is stored'),
  mutant(
    'failedCountsAsStored',
    'a failed write counts as stored',
    writes,
    '  notStored(turn, flight);',
    '  if (flight.isSelf) stored(turn, flight); else notStored(turn, flight);',
  ),
  {
    ...mutant(
      'forgetAfterFailure',
      'a failed write is not retried',
      writes,
      '  putBack(turn, again);',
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
      writes,
      '  env.replica.abandon();',
      '',
    ),
    runs: { faults: { writeError: 0.3, diskFull: 6 }, invariant: 'L4', lastsMs: 600_000 },
  },
  shownIn(
    'countOutdated',
    mutant(
      'releaseBeforeEmpty',
      'a block is withdrawn without a check that it is empty',
      'cluster/supply/watermarks.ts',
      "      shut(turn, 'spare', pool.name, block.prefix);",
      "      shut(turn, 'spare', pool.name, block.prefix);\n      noteWithdrawn(turn, pool.name, block.prefix);\n      intend(turn, { kind: 'change', change: { kind: 'release', pool: pool.name, block: block.prefix } });",
    ),
  ),
  shownIn(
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
