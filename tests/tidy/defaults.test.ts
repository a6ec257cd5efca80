// The defaults and limits in the manual are those of the code. When a constant changes, the failure names the pages to correct.
import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { defaultTuning as tuning } from '@hedgerow/core/internal/cluster';
import { describe, expect, it } from 'vitest';
import { allOptions, defaultText } from '../../packages/node-agent/src/cli/config/index.ts';
import { type Command, program } from '../generators/commandsPage.ts';
import { parseFigures, readConstant } from './constants.ts';

const docs = fileURLToPath(new URL('../../docs/', import.meta.url));
const read = (page: string): string => readFileSync(docs + page, 'utf8');

/** A number, or where a constant is declared. */
type Value = number | string;
const numberOf = (value: Value): number =>
  typeof value === 'number' ? value : readConstant(value);

const optionHelp = (key: string): string =>
  allOptions.flatMap((option) => (option.key === key ? (defaultText(option) ?? []) : [])).join('');
const optionDefault = (key: string): number => parseFigures(optionHelp(key))[0] ?? Number.NaN;

/** The default of a duration that only the command line takes. */
function flagDefault(words: string, flag: string): number {
  let command: Command | undefined = program();
  for (const word of words.split(' '))
    command = command?.commands.find((each) => each.name() === word);
  const option = command?.options.find(({ long }) => long === flag);
  const text = option?.defaultValue ?? option?.description.split('(default: ')[1];
  return parseFigures(String(text))[0] ?? Number.NaN;
}

const cooldown = 'book/candidates.ts defaultRestMs';
const maxCooldown = 'pool/bounds.ts maxCooldownMs';
const maxSticky = 'pool/bounds.ts maxStickyMs';
const waitMs = 'claims/allocation/claimInPool.ts defaultWaitMs';
const maxWaitMs = 'contract/ipam.ts maxWaitMs';
const burstWaitMs = 'verbs/waiter.ts burstWaitMs';
const tokenTtl = 'member/identity/token/issue.ts defaultTokenTtlMs';
const tokenUses = 'admission/answerJoin.ts maxJoinsPerToken';
const minHoldDown = 'cli/config/values.ts minHoldDownMs';
const traded = 'estate/partnerLimit.ts mostTraded';
const block = 2 ** readConstant('pool/blockSize.ts largeBlockBits');

/** By page and by the start of a table row: values that the rest of the row states, in this order. */
const rows: Readonly<Record<string, Readonly<Record<string, readonly Value[]>>>> = {
  'reference/pools.md': {
    '`range=': ['pool/ranges.ts maxRanges'],
    '`exclude=': ['pool/exclusions.ts maxExcludedPrefixes'],
    '`zone=': ['pool/zones.ts maxZones'],
    '`cooldown=': [cooldown, maxCooldown],
    '`sticky=': [maxSticky],
    '`quota=': [tuning.quota],
    '`low-free=': [tuning.lowFree],
    '`high-free=': [tuning.highFree],
    '`reserve-blocks=': [tuning.reserveBlocks],
    'about 4,096': [block],
  },
  'reference/cni.md': {
    '`waitMs`': [maxWaitMs, waitMs, burstWaitMs],
    '6 ': ['contract/input.ts maxInputBytes'],
  },
  'how-to/monitoring.md': {
    '`peer`': ['member/journal/conditions.ts peerLogDelayMs'],
    '`waiting`': ['member/journal/conditions.ts waitingLogDelayMs'],
  },
  'reference/limits.md': {
    'block size': [2 ** readConstant('pool/pool.ts maxBlockBits')],
    'items of `static`': ['pool/ranges.ts maxRanges'],
    exclusions: ['pool/exclusions.ts maxExcludedPrefixes', 'pool/settings.ts maxUnmergedItems'],
    'addresses that [follow': ['claims/messages/namesFile.ts maxNames'],
    '`offline-blocks`': ['contract/tuning.ts maxOfflineBlocks'],
    'ranges of one peer': ['membership/pins.ts maxPins'],
    'wait of a first start': ['ranges/start.ts openTimeoutMs'],
    'time until an empty block': [tuning.withdrawAfterMs],
    genesis: ['membership/genesis.ts maxGenesisBytes'],
    authorities: ['entries/clusterShape.ts maxAuthorities'],
    'token lifetime': ['member/identity/token/issue.ts maxTokenTtlMs', tokenTtl],
    'joins with a token': [tokenUses],
    'how far a sponsor': ['member/identity/token/validate.ts maxClockSkewMs'],
    'addresses to dial': ['member/identity/token/token.ts maxDialAddresses'],
    announcement: ['entries/entryShape.ts maxAnnounced'],
    'announced host': ['hostPrefixes.ts maxHostAddresses', 'hostPrefixes.ts maxHostPrefixes'],
    'hosts that one register': [traded],
    'holdings in a register': ['messages.ts maxHoldings', 'messages.ts maxCensusItems'],
    'prefixes in a census': ['messages.ts maxCensusItems'],
    'grant rate': [tuning.grantsPerMinute, tuning.grantBurst],
    'register value': ['register/estateRules.ts maxEstateBytes'],
    'registers per guardian': ['register/guardianChoice.ts maxGuardedRegisters'],
    'changes of guardians': ['guarding/acceptors.ts maxEpochBurst'],
    'hosts that one census': ['codec/shapes.ts maxOwners'],
    'census timeout': [
      'census/conditions.ts minTimeoutMs',
      'census/conditions.ts timeoutPerMemberMs',
    ],
    'registers of departed': [
      'guarding/pruning.ts departedRegistersToKeep',
      'guarding/pruning.ts retentionInReclaimDelays',
    ],
    'one dispute': ['clusterShape.ts maxUpheldRecords', 'clusterShape.ts maxYieldingMembers'],
    'probe before': [
      'tasks/probeTargets.ts batchSize',
      'book/candidates.ts maxFullyProbedSize',
      'book/candidates.ts lapSize',
    ],
    'logs per host': ['replica/limits.ts maxLogsPerMember'],
    'logs in the cluster': ['replica/limits.ts maxVectorClients'],
    'one entry': ['entries/entryCodec.ts maxEntryBytes'],
    'one checkpoint': ['checkpoint/codec.ts maxCheckpointBytes'],
    'round trip': ['member/transport/protocols.ts maxRoundTripMs'],
    'connections per host': ['member/transport/connectionAdmission.ts maxConnectionsPerMember'],
    'direct message': ['codec/fields.ts maxFrameBytes'],
    'held addresses': ['fence/statement.ts maxHeldAddresses'],
    'prefixes in a range': ['fence/statement.ts maxRangePrefixes'],
    'recipients that': ['fence/steps.ts maxListedRecipients'],
    'interface name': ['claims/layout/attachment.ts maxIfnameBytes'],
    'input of the Podman': ['netavark/driver.ts maxInputBytes'],
    'request to the Docker': ['runtimes/docker/serve.ts maxBytes'],
    'event log': ['member/journal/journal.ts maxEntries'],
    'history of the live map': ['map/history.ts retentionMs', 'map/history.ts maxRows'],
  },
};

describe.each(Object.entries(rows))('the tables of %s', (page, expected) => {
  it.each(Object.entries(expected))(
    'give the same figures as the code in the row %s',
    (start, values) => {
      const row = read(page)
        .split('\n')
        .find((line) => line.startsWith(`| ${start}`));
      const numbers = values.map(numberOf);
      const stated = parseFigures(row?.split('|').slice(2).join('|') ?? '');
      expect([...new Set(stated.filter((figure) => numbers.includes(figure)))], row).toEqual([
        ...new Set(numbers),
      ]);
    },
  );
});

/** Phrases that state a value, on whichever page. `#` stands for the figure. */
const phrases: readonly (readonly [string, Value])[] = [
  ['`--heartbeat` \\| #', tuning.heartbeatMs],
  ['`--reclaim-delay` \\| #', tuning.reclaimMs],
  ['`--hold-down` \\| #', tuning.forgetRestMs],
  ['at least #(?= and two heartbeats)', minHoldDown],
  ['`--checkpoint-entries` \\| #', optionDefault('checkpoint-entries')],
  ['`--checkpoint-interval` \\| #', optionDefault('checkpoint-interval')],
  ['three heartbeats( without contact)? \\(default #', 3 * tuning.heartbeatMs],
  ['TCP (port )?#', Number(/tcp\/(\d+)/.exec(optionHelp('listen'))?.[1])],
  ['(More than|Up to) #(?= (hosts|members form))', tuning.meshUpTo],
  ['has traded with #', traded],
  ['limited to #(?= lines per minute)', 'member/journal/journal.ts maxEntriesPerCode'],
  ['announces up to #(?= host addresses)', 'machine/host.ts maxAnnouncedAddresses'],
  ['UDP port #(?= between| \\(`--tunnel|\\. )', 'contract/routing.ts defaultTunnelPort'],
  ['kernel table #', 'contract/routing.ts defaultExportTable'],
  ['blackholes are in table #', 'network/routes/blackholes.ts blackholeTable'],
  ['durable addresses \\| #', 'estate/durable.ts maxDurableAddresses'],
  ['proto #', 'support/routeTable.ts routeProtocol'],
  ['datagrams? to port #', 'containers/lan/kernel.ts discardPort'],
  ['limited to #(?= prefixes per pool)', 'containers/poolFiles.ts maxForeignMachines'],
  ['tries its guardians for #', 'supply/offlineUse.ts offlineDelayMs'],
  ['Event repeats every #', 'kubernetes/controller/events.ts refreshIntervalMs'],
  ['every living host, #', 'census/heir.ts maxConcurrentPolls'],
  ['only counts, for up to #', 'status/nodeSummary.ts maxBlocks'],
  ['any container in a pool of up to #', 'exchange/donor.ts maxSingleNodePoolSize'],
  ['up to #(?=, or up to .* with a static area)', 'pool/blockSize.ts singleAddressPoolLimit'],
  ['up to #(?= with a static area)', 'pool/blockSize.ts singleAddressStaticLimit'],
  ['After #(?= the host reports `words`)', 'reducer/report.ts announcementTimeoutMs'],
  ['waiting code `space` for #', 'supply/survey.ts resultRetentionMs'],
  ['the ADD waits up to #', 'claims/allocation/waitBudget.ts otherNodeWaitMs'],
  ['at least #(?= ADDs wait)', 'verbs/waiter.ts minWaitingAddsInBurst'],
  ['JSON body of up to #', 'api/requestBody.ts maxBodyBytes'],
  ['node holds at most #', 'tasks/watchKernel.ts maxHeldAddresses'],
  ['consecutive checks, at least #', 'containers/leaks/collector.ts minCheckGapMs'],
  [
    'together forget at most #',
    readConstant('member/forgetting/policy.ts maxHourlyForgetPercent') / 100,
  ],
  [
    'allows one more, up to #',
    readConstant('member/forgetting/policy.ts maxForgetPercentWithJoins') / 100,
  ],
  ['the join token, valid for #(?=. The manager)', flagDefault('kubernetes manage', '--ttl')],
  ['keeps trying after `--timeout` \\(default #', flagDefault('forget', '--timeout')],
  ['have free, normally at least #', tuning.lowFree],
];

const generated = ['api/**', 'reference/{benchmarks,causes,cli,diagnostics}.md'];
const pages = ['../README.md', ...globSync('**/*.md', { cwd: docs, exclude: generated })].map(
  (page) => ({
    page,
    text: read(page)
      .replaceAll(/\]\([^)]*\)/g, ']')
      .replaceAll(/\s+/g, ' '),
  }),
);

it.each(phrases)('the docs state the value of the code wherever they say "%s"', (phrase, value) => {
  const figure = '(?<figure>\\d+(,\\d{3})*( ?(%|s|min|minutes|hours|h|days|KiB)(?![a-z]))?)';
  const pattern = new RegExp(phrase.replace('#', figure), 'g');
  const found = pages.flatMap(({ page, text }) =>
    Array.from(text.matchAll(pattern), (match) => ({
      where: `${page}: ${match[0]}`,
      stated: parseFigures(match.groups?.['figure'] ?? '')[0],
    })),
  );
  expect(found.length).toBeGreaterThan(0);
  expect(found.filter(({ stated }) => stated !== numberOf(value))).toEqual([]);
});

it('parseFigures parses numbers with their units, and skips link targets and code', () => {
  const text = '1,024 or 90%, 4s, 2 min, [1 MiB](page-2.md) and `block=32`';
  expect(parseFigures(text)).toEqual([1_024, 0.9, 4_000, 120_000, 2 ** 20]);
});
