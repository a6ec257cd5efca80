// The voting rules of one replica, whose peers the tests play. tests/sim/nameLog runs whole clusters.
import { expect, it } from 'vitest';
import type { Body, Message, MessageHeader } from './messages.ts';
import { NameLog } from './nameLog.ts';
import type { Entry } from './rows.ts';
import { NameLogLoader } from './storage.ts';
import { decodeMessage, encodeMessage } from './wire.ts';

const members = ['a', 'b', 'c', 'd', 'e'];
const at = { index: 1, author: 'first' };
const header = { store: 'disk', term: 6, at, isLeaving: false, hasLeader: false };
const entryBy = (author: string): Entry => ({ index: 2, author, rows: [] });

/** Replica `a` of five voters, in term 5. */
function replica({ isCopied = false } = {}): NameLog {
  const loader = new NameLogLoader();
  const voters = members.map((member) => ({ member, store: 'disk' }));
  loader.add('head', JSON.stringify({ term: 5, at, generation: 0 }));
  loader.add('0 voters', JSON.stringify({ kind: 'voters', voters, index: 1 }));
  const view = {
    members,
    departure: () => undefined,
    pools: new Map(),
    isCopied,
    isCreatorGone: false,
    isLeaving: false,
  };
  const log = new NameLog({ member: 'a', store: 'disk', start: 'A' }, loader, view, 0);
  log.flush(0);
  return log;
}

/** Delivers a message, completes the writes, and returns the replies. */
function tell(
  log: NameLog,
  from: string,
  message: Body & Partial<MessageHeader>,
): readonly Message[] {
  log.receive(from, encodeMessage({ ...header, ...message }), 0);
  const replies: Message[] = [];
  for (;;) {
    const { sends, writes } = log.flush(0);
    for (const { to, bytes } of sends)
      if (to === from) replies.push(decodeMessage(bytes) as Message);
    if (writes.size === 0) return replies;
    log.stored();
  }
}

function candidate(): NameLog {
  const log = replica();
  tell(log, 'b', { type: 'state', term: 5 });
  expect(tell(log, 'c', { type: 'state', term: 5 })).toMatchObject([{ type: 'prepare', term: 6 }]);
  return log;
}

const refused = [{ type: 'state' }];
const promised = [{ type: 'promise' }];

it('a replica does not vote in a term below its own', () => {
  const lead = { type: 'lead', entry: entryBy('b') } as const;
  expect(tell(replica(), 'b', { ...lead, term: 4 })).toMatchObject(refused);
  expect(tell(replica(), 'b', { ...lead, term: 5 })).toMatchObject([{ type: 'vote' }]);
});

it('a replica sends a vote only once it is stored', () => {
  const log = replica();
  log.receive('b', encodeMessage({ ...header, type: 'lead', entry: entryBy('b') }), 0);
  expect([...log.flush(0).sends, ...log.flush(0).sends]).toEqual([]);
  log.stored();
  expect(log.flush(0).sends.map(({ bytes }) => decodeMessage(bytes)?.type)).toEqual(['vote']);
});

it('a replica refuses a candidate that lacks a decided entry', () => {
  const behind = { index: 0, author: '' };
  expect(tell(replica(), 'b', { type: 'prepare', start: 'B', at: behind })).toMatchObject(refused);
});

it('a replica promises only one candidate per term, and refuses a clone of that candidate', () => {
  const log = replica();
  expect(tell(log, 'b', { type: 'prepare', start: 'B' })).toMatchObject(promised);
  expect(tell(log, 'b', { type: 'prepare', start: 'clone' })).toMatchObject(refused);
  expect(tell(log, 'b', { type: 'prepare', start: 'B' })).toMatchObject(promised);
});

it('a replica refuses a census that omits a member', () => {
  const prepare = { type: 'prepare', start: 'B' } as const;
  expect(tell(replica(), 'b', { ...prepare, census: ['a', 'b'] })).toMatchObject(refused);
  expect(tell(replica(), 'b', { ...prepare, census: members })).toMatchObject(promised);
});

it('a new leader first proposes the accepted entry with the highest term', () => {
  const log = candidate();
  const promise = { type: 'promise', start: 'A' } as const;
  tell(log, 'b', { ...promise, accepted: { term: 3, entry: entryBy('old') } });
  const [first] = tell(log, 'c', { ...promise, accepted: { term: 4, entry: entryBy('new') } });
  expect(first).toMatchObject({ type: 'lead', entry: entryBy('new') });
});

it('a candidate does not count the promise of a voter that answers from a different database than before', () => {
  const log = candidate();
  tell(log, 'd', { type: 'promise', start: 'A', store: 'empty' });
  tell(log, 'b', { type: 'promise', start: 'A' });
  expect(log.status(0).leader).toBeUndefined();
  tell(log, 'c', { type: 'promise', start: 'A' });
  expect(log.status(0).leader).toBe('a');
});

it('a replica drops invalid messages, and those of non-members', () => {
  const log = replica();
  log.receive('b', Uint8Array.of(255, 1), 0);
  const rows = [{ kind: 'bound', pool: 'vpn', address: 'FD00::1', name: 'x' }] as const;
  expect(tell(log, 'b', { type: 'lead', entry: { ...entryBy('b'), rows } })).toEqual([]);
  expect(tell(log, 'z', { type: 'prepare', start: 'Z' })).toEqual([]);
});

const bound = (name: string, address: string) =>
  ({ kind: 'bound', pool: 'vpn', name, address }) as const;
const held = bound('x', '10.0.0.2');

it.each<[string, Partial<Entry>]>([
  ['entry 4 follows entry 2', { index: 4 }],
  [
    'entry 3 allocates 10.0.0.2 to "y", although "x" has 10.0.0.2',
    { rows: [bound('y', '10.0.0.2')] },
  ],
  [
    'entry 3 allocates 10.0.0.3 to "x", although "x" has 10.0.0.2',
    { rows: [bound('x', '10.0.0.3')] },
  ],
  [
    'entry 3 allocates 10.0.0.3 to "z", although "y" has 10.0.0.3',
    { rows: [bound('y', '10.0.0.3'), bound('z', '10.0.0.3')] },
  ],
  ['entry 3 deletes 10.0.0.2 without a release', { rows: [{ ...held, kind: 'unused' }] }],
])('a replica neither votes for an invalid entry nor learns it: %s', (detail, defect) => {
  const log = replica();
  const valid = { ...entryBy('b'), rows: [held] };
  const entry = { ...entryBy('b'), index: 3, ...defect };
  tell(log, 'b', { type: 'entries', after: at, entries: [valid] });
  expect(tell(log, 'b', { type: 'lead', at: valid, entry })).toMatchObject(refused);
  tell(log, 'b', { type: 'entries', after: valid, entries: [entry] });
  expect(log.status(0)).toMatchObject({ index: 2, invalidEntry: { member: 'b', detail } });
});

it('a replica does not vote while its store may be a copy', () => {
  const log = replica({ isCopied: true });
  expect(tell(log, 'b', { type: 'prepare', start: 'B' })).toEqual([]);
  expect(tell(log, 'b', { type: 'lead', entry: entryBy('b') })).toMatchObject(refused);
});

it('a replica does not adopt a conflicting snapshot from a single peer that has not announced the fork', () => {
  const log = replica();
  const of = { index: 40, author: 'other' };
  const rows = [{ kind: 'authors', firsts: [{ ...of, index: 1 }] }] as const;
  tell(log, 'b', { type: 'chunk', at: of, of, snapshot: 's', offset: 0, rows, isLast: true });
  expect(log.status(0)).toMatchObject({ index: 1, rivals: ['b'] });
});
