// Runs the rules of the founding through random interleavings, in which each answer of a poll is a step of its own.
import { ok, type Result, refuse } from '@hedgerow/core';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { chooseFoundOrJoin, isFoundingComplete, unanimousMembers } from './decide.ts';
import type { Answer } from './messages.ts';

const entries = ['a:1', 'b:1', 'c:1'];

interface Replica {
  readonly entry: string;
  start: string;
  network?: string | undefined;
  readonly poll: Map<string, Result<Answer>>;
}

function answerOf({ start, network }: Pick<Replica, 'start' | 'network'>): Answer {
  const volume = start.replaceAll('+', '');
  if (network === undefined) return { start, volume, entries, isEmpty: true };
  const cluster = { network, member: start, isFounding: true, holders: [], isAskerGone: false };
  return { start, volume, entries, isEmpty: false, cluster: { ...cluster, invitation: network } };
}

/** Records the replica's next answer, or acts on a complete poll. */
function advance(replica: Replica, reach: (entry: string) => Replica | undefined): void {
  const { poll, start } = replica;
  if (replica.network !== undefined) return;
  const entry = entries[poll.size];
  if (entry !== undefined) {
    const other = reach(entry);
    poll.set(entry, other ? ok(answerOf(other)) : refuse('refused', 'is not running'));
    return;
  }
  const step = chooseFoundOrJoin(poll, start);
  if (step.type === 'found') replica.network = start;
  if (step.type === 'join') replica.network = step.invitation;
  poll.clear();
}

it.each(entries)('no peer founds a cluster while %s has `replaces`', (replacement) => {
  const answers = entries.map((entry) => {
    const answer = { ...answerOf({ start: entry }), isReplacement: entry === replacement };
    return [entry, ok(answer)] as const;
  });
  for (const start of entries) expect(chooseFoundOrJoin(new Map(answers), start).type).toBe('wait');
});

const faults = fc.oneof(
  { weight: 4, arbitrary: fc.constant('none') },
  fc.constantFrom('crash', 'silence', 'stale record'),
);
const schedules = fc.array(fc.tuple(fc.nat(11), faults, fc.nat(11)), { minLength: 60 });

/** Runs random steps, and then fair ones without faults. Passes each replica's cluster to `check`. */
async function explore(
  volumes: readonly Pick<Replica, 'entry' | 'network'>[],
  check: (networks: readonly (string | undefined)[]) => void,
): Promise<void> {
  const property = fc.property(schedules, (schedule) => {
    const all = volumes.map((each, at): Replica => ({ ...each, start: `${at}`, poll: new Map() }));
    const resolve = (from: Replica) => (entry: string) =>
      [from, ...all].find((each) => each.entry === entry);
    for (const [actor, fault, other] of schedule) {
      const replica = all[actor % all.length] as Replica;
      if (fault === 'none') advance(replica, resolve(replica));
      if (fault === 'silence') advance(replica, () => undefined);
      if (fault === 'stale record') advance(replica, () => all[other % all.length]);
      if (fault === 'crash') {
        replica.start += '+';
        replica.poll.clear();
      }
    }
    for (let round = 0; round < 20; round++) for (const each of all) advance(each, resolve(each));
    check(all.map(({ network }) => network));
  });
  await fc.assert(property, { numRuns: 2000 });
}

const empty = entries.map((entry) => ({ entry }));

function serving(networks: readonly (string | undefined)[]): number {
  return [...Map.groupBy(networks.filter(Boolean), String).values()].filter(({ length }) =>
    isFoundingComplete(entries.length, { members: length, voters: length }),
  ).length;
}

it('replicas found exactly one serving cluster despite crashes, silence and stale DNS records', async () => {
  await explore(empty, (networks) => expect(serving(networks)).toBe(1));
});

it('replicas found no new cluster while one listed replica has kept its volume', async () => {
  await explore([...empty.slice(0, 2), { entry: 'c:1', network: 'old' }], (networks) =>
    expect(networks).toEqual(['old', 'old', 'old']),
  );
});

it('at most one cluster serves if two processes run as the first entry of the replica list', async () => {
  await explore([{ entry: 'a:1' }, ...empty], (networks) =>
    expect(serving(networks)).toBeLessThan(2),
  );
});

it.each([
  ['has another list', { entries: ['c:1'] }],
  ['is the first replica again', { volume: 'a:1' }],
  ['was removed from a cluster', { isEmpty: false, cluster: undefined }],
])('no cluster is founded and no replica is removed while a listed replica %s', (_, change) => {
  const pollOf = (network: string | undefined, last: Partial<Answer>) =>
    new Map(
      entries.map((start) => [
        start,
        ok({ ...answerOf({ start, network }), ...(start === 'c:1' && last) }),
      ]),
    );
  expect(chooseFoundOrJoin(pollOf(undefined, {}), 'a:1').type).toBe('found');
  expect(chooseFoundOrJoin(pollOf(undefined, change), 'a:1').type).toBe('wait');
  expect(unanimousMembers(pollOf('old', {}), 'old')).toHaveLength(3);
  expect(unanimousMembers(pollOf('old', change), 'old')).toBeUndefined();
});

/** A poll of three listed replicas, in which the asker `unlisted` does not find itself. */
function pollWith(network: string | undefined, isFounding = false) {
  const answer = (start: string): Answer => {
    const { cluster, ...rest } = answerOf({ start, network });
    return { ...rest, cluster: cluster && { ...cluster, isFounding } };
  };
  return new Map(entries.map((entry) => [entry, ok(answer(entry))]));
}

it.each([
  ['are empty', pollWith(undefined), 'wait'],
  ['are founding', pollWith('new', true), 'wait'],
  ['have a cluster', pollWith('old'), 'join'],
])(
  'an unlisted peer never founds, and an unlisted replica waits, while the listed ones %s',
  (_, poll, type) => {
    expect(chooseFoundOrJoin(poll, 'unlisted', { mayBeUnlisted: true }).type).toBe(type);
    expect(chooseFoundOrJoin(poll, 'unlisted').type).toBe('wait');
  },
);

it.each([
  [{ awaitsOffers: true }, 'wait'],
  [{ offer: {} }, 'wait'],
  [{ offer: { obstacle: 'No quorum.' } }, 'wait'],
  [{ offer: { invitation: 'old' } }, 'join'],
])('empty listed peers found no cluster with %j', (facts, type) => {
  expect(chooseFoundOrJoin(pollWith(undefined), 'a:1', facts).type).toBe(type);
});

it.each(entries)('empty listed peers found no cluster if only %s has an offer', (offered) => {
  const poll = new Map(
    entries.map((start) => [start, ok({ ...answerOf({ start }), hasOffer: start === offered })]),
  );
  expect(chooseFoundOrJoin(poll, 'a:1').type).toBe('wait');
});
