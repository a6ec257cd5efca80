// What a user of two or three hosts reads in ordinary trouble needs none of the protocol's terms.
// All help and all diagnostics use the glossary's word for a host and for its states.
import { hiddenEntrySummary } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import { createProgram } from '../../packages/node-agent/src/cli/program.ts';
import { statusText } from '../../packages/node-agent/src/cli/text/statusText.ts';
import type { OfflineStatus, Status } from '../../packages/node-agent/src/contract/status.ts';
import { waitingExamples } from '../generators/diagnosticExamples.ts';
import { sections } from '../generators/diagnosticsPage.ts';

const protocolTerm =
  /\b(ballot|block|census|committed|donor|epoch|estate|grant|guardian|heir|hold-down|pinned|quorum|register|reserve|seal)s?\b/i;

const samples = sections
  .filter(({ heading }) => heading !== 'Refusals between nodes')
  .flatMap(({ entries }) => entries)
  .flatMap((entry) => entry.samples.map((sample) => ({ ...sample, code: entry.code })));

it.each([
  ...['refused', 'connected', 'timeout', 'forget', 'cannot-leave', 'leaving'],
  ...['connection', 'guardians', 'peer', 'agent-down', 'no-allocation'],
  ...[
    'space/full',
    'space/stranded',
    'space/pinned',
    'space/hold-down',
    'space/owners-unreachable',
  ],
])('the messages of %s use no protocol term', (key) => {
  const messages = samples
    .filter(({ code, cause }) => key === code || key === `${code}/${cause}`)
    .map(({ message }) => message);
  expect(messages).not.toEqual([]);
  expect(messages.filter((message) => protocolTerm.test(message))).toEqual([]);
});

it('the text that explains the effect of a lost quorum uses no protocol term', () => {
  for (const args of waitingExamples.quorum.unreachable)
    expect(hiddenEntrySummary({ code: 'quorum', args: { ...args } })).not.toMatch(protocolTerm);
});

const prefix = '10.0.0.0/28';
const blocks = [{ pool: 'default', prefix }];
const uses = ['committed', 'reserve', 'resting'] as const;
const holdings = uses.map((use) => ({ prefix, version: 1, use, used: 0, size: 16 }));
const pool = {
  name: 'default',
  prefix,
  blockLength: 28,
  holdings,
  free: { committed: 16, reserve: 16 },
};

/** A host that is cut off, and has the addresses of a forgotten one. */
const status: Status = {
  member: 'K1',
  name: 'h1',
  cluster: 'hedge',
  network: 'sha256:00',
  zone: '',
  version: '0.3.0',
  upMs: 1000,
  listen: [],
  routes: 'none',
  state: 'isolated',
  hasOpenBlock: true,
  pools: [
    { ...pool, holdings: holdings.flatMap((each) => Array.from({ length: 20 }, () => each)) },
    { ...pool, holdDownLeftMs: 1000, holdDownCommands: ['hedgerow forget h4 --now'] },
    { ...pool, holdDownLeftMs: 0 },
    { ...pool, holdDownLeftMs: 0, holdDownExtended: true },
  ],
  pins: [{ member: 'K4', name: 'h4', blocks, command: 'hedgerow forget h4 --now' }],
  guardians: { epoch: 1, members: ['K1', 'K2', 'K3'], quorum: 2, reachable: 1, connections: [] },
  peers: [{ member: 'K2', name: 'h2', connected: false, lastHeardMs: null }],
  waiting: [],
  alarms: [],
};

it.each<OfflineStatus['state']>(['standby', 'in-use', 'expired', 'clock-behind', 'unconfirmed'])(
  'status uses protocol terms only with --verbose, with offline blocks that are %s',
  (state) => {
    for (const pinned of [[], blocks]) {
      const told = { ...status, offline: { wanted: 1, blocks, pinned, state, pinAwaits: ['h2'] } };
      expect(statusText(told, { colour: false })).not.toMatch(protocolTerm);
      expect(statusText(told, { colour: false }, true)).toMatch(
        /committed.*hold-down.*offline blocks.*guardians/s,
      );
    }
  },
);

/** Words that the glossary replaces. Kubernetes' `Node` is not among them. */
const replacedWord =
  /\b(nodes?|[mM]embers?|[pP]eers?|not connected|cannot be reached|as gone|host (is gone|was removed)|removed host|heard|in vain|for good|ballot|register)\b/;

/** Released names, and "member" for a host's identity in its cluster. */
const allowed = [
  /`[^`]*`|\{[^}]*\}|--[\w-]+|\S+\.md\S*/g,
  /hedgerow member|member (ls|id)|^ +member\b|member, sponsor|default: "member"/gm,
  /(new|old|former|current|no longer|is a|already a|remains a)\s+members?/g,
  /answers, but is not connected/g,
];

function withReplacedWords(texts: readonly string[]): readonly string[] {
  const lines = texts.flatMap((text) => text.split('\n'));
  return lines.filter((line) =>
    replacedWord.test(allowed.reduce((rest, each) => rest.replace(each, ''), line)),
  );
}

function helpPages(command: ReturnType<typeof createProgram>): readonly string[] {
  if (command.name() === 'kubernetes') return [];
  return [command.helpInformation(), ...command.commands.flatMap(helpPages)];
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

it("every help page uses the glossary's words", () => {
  const screen = { out: () => undefined, err: () => undefined, width: 1000 };
  const pages = helpPages(createProgram(screen, async () => undefined));
  expect(pages.length).toBeGreaterThan(50);
  expect(withReplacedWords(pages)).toEqual([]);
});

it("every diagnostic uses the glossary's words", () => {
  // A single word is a code or the name of an argument.
  const texts = stringsIn(sections.map(({ entries }) => entries)).filter((text) =>
    text.includes(' '),
  );
  expect(texts.length).toBeGreaterThan(500);
  expect(withReplacedWords(texts)).toEqual([]);
});
