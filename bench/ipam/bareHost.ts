// A replica that only exchanges and stores what the name log's formats require. Its leader is fixed and counts addresses
// up. It has no table, no election, no retry and no API, so it shows what Hedgerow's own logic cannot save.

import { must, ok } from '@hedgerow/core';
import type { Body, CommandBatch, Message } from '../../packages/core/src/nameLog/messages.ts';
import { type Entry, keyOf, type Row } from '../../packages/core/src/nameLog/rows.ts';
import type { NameCommand } from '../../packages/core/src/nameLog/types.ts';
import {
  createStore,
  openStore,
  type Store,
} from '../../packages/node-agent/src/member/store/index.ts';
import { contents, persistNames } from '../../packages/node-agent/src/member/store/testStores.ts';
import { keyOf as agentKeyOf } from '../../packages/node-agent/src/member/transport/testPeers.ts';
import { nextTurn, oncePerTurn } from '../../packages/node-agent/src/support/turns.ts';
import { serve } from '../../tests/support/remote.ts';
import { type Link, type LinkName, links, type Send } from './bareLinks.ts';
import { newName, newValue, timeCalls } from './subject.ts';

const pool = 'vpn';
const id = '0123456789abcdef';
const header = { store: id, term: 1, isLeaving: false, hasLeader: true };
const callers = new Map<string, (value?: unknown) => void>();
const unsent: NameCommand[] = [];
const queued: CommandBatch[] = [];
let store: Store;
let link: Link;
let member: string;
let toLeader: Send = handle;
let toFollowers: Send;
let accepted: Entry = { index: 0, author: id, rows: [] };
let missingVotes = 0;
let revision = 0;

const forwardSoon = oncePerTurn(() => {
  const batch = { member, id, seen: accepted.index, commands: unsent.splice(0) };
  toLeader(messageOf({ type: 'forward', batch }));
});

function messageOf(body: Body): Message {
  return { ...header, at: { index: accepted.index, author: id }, ...body };
}

function handle(message: Message): void {
  if (message.type === 'lead' && message.entry) void vote(message.entry);
  if (message.type === 'decided')
    for (const row of accepted.rows) if (row.kind === 'bound') callers.get(row.name)?.();
  if (message.type === 'forward') queued.push(message.batch);
  if (message.type === 'vote' && message.entry.index === accepted.index && --missingVotes === 0)
    broadcast({ type: 'decided' });
  if (missingVotes > 0 || queued.length === 0) return;
  missingVotes = 2;
  const rows = queued.splice(0).flatMap(rowsOf);
  broadcast({ type: 'lead', entry: { index: accepted.index + 1, author: id, rows } });
}

function broadcast(body: Body): void {
  const message = messageOf(body);
  toFollowers(message);
  handle(message);
}

/** One row for each name, and one with the results of the batch. */
function rowsOf(batch: CommandBatch): readonly Row[] {
  const requests = batch.commands.flatMap((each) => ('requests' in each ? each.requests : []));
  const rows = requests.map(({ name, value }) => {
    const address = `10.8.${++revision >> 8}.${revision & 255}`;
    return { kind: 'bound', pool, address, name, value, revision } as const;
  });
  const outcomes = rows.map(({ address, name, revision }) =>
    ok([{ pool, address, name, revision }]),
  );
  return [...rows, { kind: 'session', member: batch.member, batch: id, index: 0, outcomes }];
}

/** Stores the new entry together with the rows of the last, once the messages of this turn have left. */
async function vote(entry: Entry): Promise<void> {
  const decided = accepted.rows.map((row) => [keyOf(row), JSON.stringify(row)]);
  accepted = entry;
  await nextTurn();
  must(await persistNames(store, { ...Object.fromEntries(decided), head: JSON.stringify(entry) }));
  toLeader(messageOf({ type: 'vote', entry: { index: entry.index, author: id } }));
}

const functions = {
  /** Returns this replica's address. */
  async open(directory: string, linkName: LinkName, replica: number): Promise<string> {
    must(createStore(directory, contents));
    store = must(openStore(directory));
    member = agentKeyOf(replica).member;
    link = await links[linkName](handle, replica);
    return link.address;
  },
  /** Takes the addresses of all replicas. The first leads. */
  async connect(addresses: readonly string[]): Promise<void> {
    if (addresses[0] === link.address) toFollowers = await link.connect(addresses.slice(1));
    else toLeader = await link.connect(addresses.slice(0, 1));
  },
  allocate: (count: number, concurrent: number) =>
    timeCalls(count, concurrent, async () => {
      const name = newName();
      const value = JSON.stringify(newValue());
      unsent.push({ type: 'allocate', requests: [{ name, pools: [pool], value }] });
      forwardSoon();
      await new Promise((done) => callers.set(name, done));
      callers.delete(name);
    }),
};

export type BareHost = typeof functions;

serve(functions);
