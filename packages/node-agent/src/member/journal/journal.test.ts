import { waiting } from '@hedgerow/core/internal/diagnostics';
import type { SignedRecord } from '@hedgerow/core/internal/entries';
import { encodeCertificate, encodeOverride } from '@hedgerow/core/internal/register';
import { describe, expect, test } from 'vitest';
import type { JournalEntry } from '../../contract/journal.ts';
import type { Status } from '../../contract/status.ts';
import { Journal } from './journal.ts';

const birch = { member: '12D3b', name: 'birch', connected: true, lastHeardMs: 5 };
const calm: Status = {
  member: '12D3a',
  name: 'alder',
  cluster: 'hedge',
  network: 'sha256:00',
  zone: '',
  version: '0.1.0',
  upMs: 0,
  listen: [],
  routes: 'none',
  state: 'ready',
  pools: [
    {
      name: 'default',
      prefix: '10.0.0.0/16',
      blockLength: 26,
      holdings: [{ prefix: '10.0.0.0/26', version: 1, use: 'committed', used: 0, size: 64 }],
      free: { committed: 64, reserve: 0 },
    },
  ],
  guardians: { epoch: 1, members: [], quorum: 1, reachable: 1, connections: [] },
  peers: [birch],
  waiting: [],
  alarms: [],
};

/** A journal that has seen one healthy status, and the lines that it writes from then on. */
function opened(): { readonly journal: Journal; readonly lines: string[] } {
  const lines: string[] = [];
  const journal = new Journal(({ level, code, message }: JournalEntry) => {
    lines.push(`${level} ${code}: ${message}`);
  });
  journal.logChanges(calm, 0);
  lines.length = 0;
  return { journal, lines };
}

const lost: Status = { ...calm, peers: [{ ...birch, connected: false }] };

describe('the journal, for a lasting condition,', () => {
  test('logs once that a member is unreachable after 10 s, and once that it is reachable again', () => {
    const { journal, lines } = opened();
    for (const nowMs of [1000, 10_999]) journal.logChanges(lost, nowMs);
    expect(lines).toEqual([]);
    for (const nowMs of [11_000, 12_000]) journal.logChanges(lost, nowMs);
    expect(lines).toEqual(['warn peer: birch is unreachable']);
    journal.logChanges(calm, 13_000);
    expect(lines.slice(1)).toEqual(['info peer: birch is reachable again']);
  });

  test('logs nothing about a member that is unreachable for less than 10 s', () => {
    const { journal, lines } = opened();
    journal.logChanges(lost, 1000);
    journal.logChanges(calm, 9000);
    journal.logChanges(lost, 12_000);
    expect(lines).toEqual([]);
  });

  test('logs an alarm immediately, and again if its prefix changes, but not if only a count does', () => {
    const { journal, lines } = opened();
    const alarmed = (prefix: string, inUse: number): Status => ({
      ...calm,
      alarms: [
        {
          code: 'dispute',
          cause: 'granted-twice',
          args: { prefix, inUse },
          message: `${prefix} has two owners; ${inUse} containers live there.`,
          runbook: 'docs/runbooks/dispute.md',
        },
      ],
    });
    journal.logChanges(alarmed('10.0.0.0/26', 2), 1);
    journal.logChanges(alarmed('10.0.0.0/26', 3), 2);
    expect(lines).toHaveLength(1);
    journal.logChanges(alarmed('10.0.0.64/26', 3), 3);
    expect(lines).toHaveLength(3);
    expect(lines[1]).toMatch(/^error alarm: dispute: 10.0.0.64/);
    expect(journal.entriesAfter(0).at(-1)).toMatchObject({
      code: 'alarm',
      isOver: true,
      diagnostic: 'dispute',
      cause: 'granted-twice',
      runbook: 'docs/runbooks/dispute.md',
    });
  });

  test('logs a shortage of space once, although the node asks one donor after another', () => {
    const { journal } = opened();
    const shortage = { pool: 'default', free: 0, donors: 'reachable', answers: [] } as const;
    for (const [at, asking] of ['a', 'b', 'c', 'd'].entries()) {
      const short = waiting('space', 'requesting', { ...shortage, asking });
      journal.logChanges({ ...calm, waiting: [short] }, at * 15_000);
    }
    expect(journal.entriesAfter(0).filter(({ code }) => code === 'waiting')).toMatchObject([
      { diagnostic: 'space', pool: 'default' },
    ]);
  });
});

const hash = '0'.repeat(64);

function reclaimCertificate(sealed: boolean): Uint8Array {
  return encodeCertificate({
    owner: '12D3c',
    epoch: 1,
    ballot: { counter: 1, proposer: '12D3b', bootNonce: '' },
    head: { version: 1, mark: '', estate: hash, records: hash, sealed },
    votes: [],
  });
}

function forceForgetProof(): Uint8Array {
  const signed = { heir: '12D3b', signature: new Uint8Array() };
  const order = { ...signed, member: '12D3c', by: 'authority' };
  return encodeOverride({
    ...signed,
    kind: 'override',
    owner: '12D3c',
    epoch: 1,
    records: hash,
    order,
  });
}

describe('the journal, for a change,', () => {
  test('logs the new state, blocks, members and guardians', () => {
    const { journal, lines } = opened();
    const [pool] = calm.pools;
    const holding = { prefix: '10.0.0.64/26', version: 2, use: 'committed', used: 0, size: 64 };
    const next = {
      ...calm,
      state: 'isolated',
      pools: [{ ...pool, holdings: [holding] }],
      guardians: { ...calm.guardians, members: ['12D3b'], connections: [birch] },
      peers: [{ ...birch, member: '12D3c', name: 'cedar' }],
    } as Status;
    journal.logChanges(next, 1);
    expect(lines).toEqual([
      'warn state: this host is isolated (was ready)',
      'info block: opened 10.0.0.64/26 of default',
      'info block: closed 10.0.0.0/26 of default',
      'info member: cedar joined',
      'info member: birch is no longer in the cluster',
      'info guardians: guardians of this host: birch',
    ]);
  });

  test('waits briefly for the name of a new member, and otherwise logs its id', () => {
    const { journal, lines } = opened();
    const cedar = { ...birch, member: '12D3c', name: '' };
    const names = new Map([['12D3b', 'birch']]);
    const body = { kind: 'grant', pool: 'default', prefix: '10.0.1.0/24', owner: '12D3c' };
    const record = { body, writer: '12D3b' } as SignedRecord;
    journal.queueRecords([record], (member) => names.get(member) ?? member);
    journal.logChanges({ ...calm, peers: [birch, cedar] }, 1000);
    expect(lines).toEqual([]);
    names.set('12D3c', 'cedar');
    const dogwood = { ...birch, member: '12D3d', name: '' };
    for (const nowMs of [2000, 12_000]) {
      journal.logChanges({ ...calm, peers: [birch, { ...cedar, name: 'cedar' }, dogwood] }, nowMs);
    }
    expect(lines).toEqual([
      'info member: cedar joined',
      'info space: cedar now owns 10.0.1.0/24 of default, from birch',
      'info member: 12D3d joined',
    ]);
  });

  test.each([
    ['unreachable', reclaimCertificate(false)],
    ['forgotten', reclaimCertificate(true)],
    ['forgotten', forceForgetProof()],
  ])('says that reclaimed space came from a host that was %s', (cause, certificate) => {
    const { journal, lines } = opened();
    const body = { kind: 'reclaim', pool: 'default', prefix: '10.0.1.0/24', owner: '12D3b' };
    const record = { body, writer: '12D3b', certificate } as SignedRecord;
    journal.queueRecords([record], (member) => (member === '12D3b' ? 'birch' : 'cedar'));
    journal.logChanges(calm, 1000);
    expect(lines).toEqual([
      `info space: birch now owns 10.0.1.0/24 of default, from cedar, which was ${cause}`,
    ]);
  });

  test('logs only 30 lines of a burst of 1,000, and returns the entries after a given number', () => {
    const { journal, lines } = opened();
    const peers = Array.from({ length: 1000 }, (_, at) => ({
      ...birch,
      member: `m${at}`,
      name: `node-${at}`,
    }));
    journal.logChanges({ ...calm, peers: [birch, ...peers] }, 1);
    expect(lines).toHaveLength(30);
    expect(lines.at(-1)).toMatch(/suppressed for a minute/);
    const all = journal.entriesAfter(0);
    expect(all.map(({ number }) => number)).toEqual(all.map((_, at) => at + 1));
    expect(journal.entriesAfter(all.length - 2)).toEqual(all.slice(-2));
  });
});

test('the journal logs all current properties of a changed pool', () => {
  const { journal, lines } = opened();
  const lan = { name: 'lan', prefix: '192.0.2.0/24', blockLength: 28, subnet: 'pool' } as const;
  const exclude = ['192.0.2.0/28', '192.0.2.77/32'];
  journal.logPools([
    lan,
    { ...lan, gateway: 'none', exclude, routes: 'none', restMs: 0, quota: 50 },
    { ...lan, disabled: true, isEnding: true },
  ]);
  expect(lines).toEqual([
    'info pool: properties of pool lan changed: all defaults',
    'info pool: properties of pool lan changed: gateway=none exclude=192.0.2.0/28 exclude=192.0.2.77/32 routes=none cooldown=0s quota=50%',
    'info pool: the removal of pool lan has begun',
  ]);
});

test('a journal update for some peers does not affect the other peers', () => {
  const { journal, lines } = opened();
  const cedar = { ...birch, member: '12D3c', name: 'cedar' };
  journal.logChanges({ ...calm, peers: [cedar] }, 1000, new Set([cedar.member]));
  journal.logChanges(calm, 2000, new Set([birch.member]));
  expect(lines).toEqual(['info member: cedar joined']);
  journal.logChanges({ ...calm, peers: [] }, 3000, new Set([cedar.member]));
  journal.logChanges(calm, 4000);
  expect(lines.slice(1)).toEqual(['info member: cedar is no longer in the cluster']);
});
