// The defaults and limits in the manual are those of the code. When a constant changes, the failure names the pages to correct.
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defaultTuning as tuning } from '@hedgerow/core/cluster';
import { describe, expect, it } from 'vitest';
import { allOptions, defaultOf } from '../../packages/node-agent/src/config/index.ts';
import { constant, figuresIn } from './constants.ts';

const docs = fileURLToPath(new URL('../../docs/', import.meta.url));
const read = (page: string): string => readFileSync(docs + page, 'utf8');

/** A number, or where a constant is declared. */
type Value = number | string;
const numberOf = (value: Value): number => (typeof value === 'number' ? value : constant(value));

const optionHelp = (key: string): string =>
  allOptions.flatMap((option) => (option.key === key ? (defaultOf(option) ?? []) : [])).join('');
const optionDefault = (key: string): number => figuresIn(optionHelp(key))[0] ?? Number.NaN;

const cooldown = 'book/candidates.ts defaultRestMs';
const maxCooldown = 'pool/bounds.ts maxRestMs';
const maxSticky = 'pool/bounds.ts maxStickyMs';
const waitMs = 'claims/claimWish.ts defaultWaitMs';
const maxWaitMs = 'contract/ipam.ts maxWaitMs';
const burstWaitMs = 'verbs/waiter.ts burstWaitMs';
const tokenTtl = 'token/issue.ts defaultTokenTtlMs';
const tokenUses = 'entrance/answerJoin.ts mostByOne';
const minHoldDown = 'config/schema.ts minRestMs';
const traded = 'estate/traded.ts mostTraded';
const block = 2 ** constant('pool/blockSize.ts largeBlockBits');

/** By page and by the start of a table row: values that the rest of the row states, in this order. */
const rows: Readonly<Record<string, Readonly<Record<string, readonly Value[]>>>> = {
  'how-to/pools.md': {
    '`range=': ['pool/ranges.ts maxRanges'],
    '`exclude=': ['pool/exclusions.ts maxExcluded'],
    '`cooldown=': [cooldown, maxCooldown],
    '`sticky=': [maxSticky],
    '`quota=': [tuning.quota],
    '`low-free=': [tuning.lowFree],
    '`high-free=': [tuning.highFree],
    '`reserve-blocks=': [tuning.reserveBlocks],
    'about 4,096': [block],
  },
  'how-to/membership.md': {
    '`--heartbeat`': [tuning.heartbeatMs],
    '`--reclaim-delay`': [tuning.reclaimMs],
    '`--hold-down`': [tuning.forgetRestMs, minHoldDown],
    '`--checkpoint-entries`': [optionDefault('checkpoint-entries')],
    '`--checkpoint-interval`': [optionDefault('checkpoint-interval')],
  },
  'reference/cni.md': { '`waitMs`': [maxWaitMs, waitMs, burstWaitMs] },
  'reference/limits.md': {
    'block size': [2 ** constant('pool/pool.ts maxBlockBits'), block],
    'items of `range`': ['pool/ranges.ts maxRanges'],
    exclusions: ['pool/exclusions.ts maxExcluded'],
    '`cooldown`': [maxCooldown, cooldown],
    '`sticky`': [maxSticky],
    'addresses that [follow': ['claims/namesFile.ts maxNames'],
    '`quota`': [tuning.quota],
    '`low-free`': [tuning.lowFree],
    '`high-free`': [tuning.highFree],
    '`offline-blocks`': ['contract/tuning.ts maxOfflineBlocks'],
    heartbeat: [tuning.heartbeatMs],
    'unreachable guardian': [3 * tuning.heartbeatMs],
    'reclaim delay': [tuning.reclaimMs],
    'hold-down': [minHoldDown, tuning.forgetRestMs],
    'wait of an ADD': [maxWaitMs, waitMs, burstWaitMs],
    'ticket of': ['rundir/waiters.ts leaseMs'],
    'time until an empty block': [tuning.withdrawAfterMs],
    'pause between': [tuning.roundPauseMs, tuning.roundPauseMaxMs],
    'repeat of': [tuning.resendMs, tuning.resendMaxMs],
    'anti-entropy': [tuning.syncMs],
    genesis: ['membership/genesis.ts maxGenesisBytes'],
    authorities: ['entries/clusterShape.ts maxAuthorities'],
    'token lifetime': ['token/issue.ts maxTokenTtlMs', tokenTtl],
    'joins with a token': [tokenUses],
    'how far a sponsor': ['token/judge.ts maxClockSkewMs'],
    'addresses to dial': ['token/token.ts maxDialAddresses'],
    announcement: ['entries/entryShape.ts maxAnnounced'],
    'announced host': ['hostPrefixes.ts maxHostAddresses', 'hostPrefixes.ts maxHostPrefixes'],
    'members that one register': [traded],
    'counters of retired': ['exchange/prune.ts retiredKept'],
    'holdings in a register': ['messages.ts mostHoldings', 'messages.ts maxCounted'],
    'grant rate': [tuning.grantsPerMinute, tuning.grantBurst],
    'grants to one peer': ['exchange/donor.ts mostAtFullPace'],
    'donors per round': ['asker.ts maxAskedInCrowd', 'asker.ts maxAskedInStock'],
    'owners that one survey': ['supply/search.ts maxSurveyed', 'supply/search.ts maxOutstanding'],
    'blocks that one owner': ['messages.ts maxOffers'],
    'register value': ['register/estateRules.ts maxEstateBytes'],
    'changes per write': ['messages.ts maxChanges'],
    'registers per guardian': ['register/relieve.ts mostKept'],
    'changes of guardians': ['guarding/allowance.ts mostBegun'],
    'members that one census': ['codec/shapes.ts maxOwners'],
    'census timeout': ['census/patience.ts leastMs', 'census/patience.ts eachMs'],
    'registers of departed': ['guarding/over.ts mostEnded', 'guarding/over.ts endedDelays'],
    'one dispute': ['clusterShape.ts maxUpheld', 'clusterShape.ts maxYielding'],
    'probe before': ['departures/probeHoldDowns.ts mostAddresses'],
    'logs per member': ['replica/limits.ts maxLogs'],
    'logs in the cluster': ['replica/limits.ts maxVectorClients'],
    'one entry': ['entries/entryCodec.ts maxEntryBytes'],
    'one record': ['entryShape.ts maxPredecessors', 'entryShape.ts maxCertificateBytes'],
    'one update': ['replica/limits.ts maxUpdateBytes', 'replica/limits.ts maxUpdateEntries'],
    'one checkpoint': ['checkpoint/codec.ts maxCheckpointBytes'],
    'kept in a checkpoint': ['replica/fold.ts keptSets', 'replica/fold.ts keptProofs'],
    'round trip': ['transport/roundTrips.ts maxRoundTripMs'],
    'full mesh': [tuning.meshUpTo],
    'connections per member': ['transport/doorkeeper.ts maxPerMember'],
    'direct message': ['codec/fields.ts maxFrameBytes'],
    'gossip message': ['transport/gossip.ts maxGossipBytes'],
    'held addresses': ['fence/statement.ts maxHeld'],
    'prefixes in a range': ['fence/statement.ts maxRangePrefixes'],
    'recipients that': ['fence/steps.ts maxRecipients'],
    'interface name': ['claims/attachment.ts maxIfnameBytes'],
    'input of the Podman': ['netavark/driver.ts maxInputBytes'],
    'request to the Docker': ['docker/serve.ts maxBytes'],
    'event log': ['journal/journal.ts maxEntries'],
    'history of the live map': ['history/history.ts keptMs', 'history/history.ts maxRows'],
  },
};

describe.each(Object.entries(rows))('the tables of %s', (page, expected) => {
  it.each(Object.entries(expected))('%s', (start, values) => {
    const row = read(page)
      .split('\n')
      .find((line) => line.startsWith(`| ${start}`));
    const numbers = values.map(numberOf);
    const stated = figuresIn(row?.split('|').slice(2).join('|') ?? '');
    expect([...new Set(stated.filter((figure) => numbers.includes(figure)))], row).toEqual(numbers);
  });
});

/** Phrases that state a value, on whichever page. `#` stands for the figure. */
const phrases: readonly (readonly [string, Value])[] = [
  ['(?<!half (of )?the \\[?)hold-down( ends)?\\]? \\((default )?#', tuning.forgetRestMs],
  ['half the \\[hold-down\\] \\(#', tuning.forgetRestMs / 2],
  ['reclaim delays? \\((default )?#', tuning.reclaimMs],
  ['three heartbeats( without contact)? \\(default #', 3 * tuning.heartbeatMs],
  ['cooldown(\\*\\*,| \\((default )?| has passed \\() ?#', cooldown],
  ['TCP (port )?#', Number(/tcp\/(\d+)/.exec(optionHelp('listen'))?.[1])],
  ['(join token|a token), valid for #(?=[.,] (?!The manager))', tokenTtl],
  ['`--uses` joins \\(default #', tokenUses],
  ['(More than|Up to) #(?= (nodes|members form))', tuning.meshUpTo],
  ['has traded with #', traded],
  ['`quota` \\(default #', tuning.quota],
  ['limited to #(?= lines per minute)', 'journal/journal.ts maxOfCode'],
];

const generated = ['api/**', 'reference/{benchmarks,cli,diagnostics}.md'];
const pages = globSync('**/*.md', { cwd: docs, exclude: generated }).map((page) => ({
  page,
  text: read(page)
    .replaceAll(/\]\([^)]*\)/g, ']')
    .replaceAll(/\s+/g, ' '),
}));

it.each(phrases)('every "%s" has the value of the code', (phrase, value) => {
  const figure = '(?<figure>\\d+(,\\d{3})*( ?(%|s|min|hours|h|days)(?![a-z]))?)';
  const pattern = new RegExp(phrase.replace('#', figure), 'g');
  const found = pages.flatMap(({ page, text }) =>
    Array.from(text.matchAll(pattern), (match) => ({
      where: `${page}: ${match[0]}`,
      stated: figuresIn(match.groups?.['figure'] ?? '')[0],
    })),
  );
  expect(found.length).toBeGreaterThan(0);
  expect(found.filter(({ stated }) => stated !== numberOf(value))).toEqual([]);
});

it('reads figures with their units', () => {
  const text = '1,024 or 90%, 4s, 2 min, [1 MiB](page-2.md) and `block=32`';
  expect(figuresIn(text)).toEqual([1_024, 0.9, 4_000, 120_000, 2 ** 20]);
});
