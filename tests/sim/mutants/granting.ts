// Mutants of the donor: what leaves an estate, under which counter, and for how long it is kept.
import { type Mutant, mutant, withSituation } from './types.ts';

const changeFile = 'estate/change.ts';
const donorFile = 'cluster/exchange/donor.ts';
const outboxFile = 'cluster/exchange/outbox.ts';
const pickFile = 'estate/pick.ts';

export const grantMutants: readonly Mutant[] = [
  mutant(
    'keepWhatIsGiven',
    "granted space stays in the donor's holdings",
    changeFile,
    '    holdings: remaining,',
    '    holdings: remaining.length < 0 ? remaining : estate.holdings,',
  ),
  mutant(
    'outNotRaised',
    'the counter of sent grants is not written',
    changeFile,
    '    out: { ...estate.out, [to]: counter },',
    '    out: { ...estate.out, [to]: lastCounter },',
  ),
  mutant(
    'forgetOutbox',
    'a grant is sent once and not kept until it is acknowledged',
    changeFile,
    '{ to, counter, record, ...grantFields, ...(change.rest && { rest: true }) },',
    '',
  ),
  mutant(
    'ackDropsAll',
    'an acknowledgement drops later grants too',
    changeFile,
    'entry.to !== change.to || entry.counter > change.counter,',
    'entry.to !== change.to,',
  ),
  mutant(
    'ackDropsOthers',
    'an acknowledgement drops grants to others',
    changeFile,
    'entry.to !== change.to || entry.counter > change.counter,',
    'entry.counter > change.counter,',
  ),
  mutant(
    'ackAnyCounter',
    'an acknowledgement of a grant that was never sent is accepted',
    outboxFile,
    '  if (message.counter > (estate.out[from] ?? 0)) return;',
    '',
  ),
  withSituation(
    'counterAhead',
    mutant(
      'believeCounters',
      'a counter above the last sent grant counts as an acknowledgement',
      donorFile,
      '  if (inCounter > grantCount) {',
      '  if (inCounter > grantCount + 1_000_000) {',
    ),
  ),
  withSituation(
    'grantLost',
    mutant(
      'neverResend',
      'an unacknowledged grant is not sent again',
      outboxFile,
      '    resendGrantsTo(turn, to, 0);\n    partner.resendAtMs',
      '    partner.resendAtMs',
    ),
  ),
  {
    name: 'grantCommitted',
    says: 'open blocks are granted',
    patches: [
      {
        file: pickFile,
        search: "mergePrefixes(ofUse(holdings, pool, 'reserve').map((h) => prefixOf(h.prefix)))",
        replace:
          'mergePrefixes(holdings.filter((h) => h.pool === pool).map((h) => prefixOf(h.prefix)))',
      },
      { file: changeFile, search: 'part.use === requiredUse &&', replace: '' },
    ],
  },
  mutant(
    'sameVersion',
    'a grant keeps the version of its predecessor',
    pickFile,
    'Math.max(...parts.map((part) => part.version)) + 1;',
    'Math.max(...parts.map((part) => part.version));',
  ),
  {
    name: 'onePredecessor',
    says: 'a grant names only one of its predecessors',
    patches: [
      {
        file: pickFile,
        search: 'const predecessors = parts.map((part) => part.record);',
        replace: 'const predecessors = parts.slice(0, 1).map((part) => part.record);',
      },
      // Else the estate refuses what the donor made, and nobody ever sees it.
      {
        file: changeFile,
        search: 'record.body.predecessors.includes(part.record)',
        replace: 'true',
      },
    ],
  },
  mutant(
    'staleProvesRollback',
    'an old request counts as proof that its sender was rolled back',
    donorFile,
    'const isDenialProven = denies !== undefined && denies <= acknowledged && inCounter < denies;',
    'const isDenialProven = denies === undefined || inCounter < denies;',
  ),
  {
    name: 'noTrace',
    situation: 'ackLost',
    says: 'the recipient of a grant does not publish it',
    patches: [
      {
        file: 'cluster/commit/commit.ts',
        search: "change.kind === 'accept' ? [change.record] : []));",
        replace: "change.kind === 'accept' ? [] : []));",
      },
      {
        file: 'cluster/register/adopt.ts',
        search: "    change?.kind === 'accept' ? [change.record] : [],",
        replace: "    change?.kind === 'accept' ? [] : [],",
      },
    ],
  },
  {
    ...mutant(
      'lastBlocksCirculate',
      'reserve is granted to nodes that only top up their own reserve',
      donorFile,
      'return needed ? 0 : watermarksOf(state, pool).reserveBlocks;',
      'return needed ? 0 : 0;',
    ),
    test: [
      'cluster/exchange/donor.test.ts',
      'refuses a requester that is only refilling its reserve',
    ],
  },
];
