// A replica that only passes rows over plain TCP, and stores them as the agent does. Its leader is fixed, and it
// chooses, checks and encrypts nothing. It shows what Node and the store cost without the rest of Hedgerow.

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { must } from '@hedgerow/core';
import { createStore, openStore, type Store } from '../../packages/node-agent/src/store/index.ts';
import { contents, persistNames } from '../../packages/node-agent/src/store/testStores.ts';
import { oncePerTurn } from '../../packages/node-agent/src/support/turns.ts';
import { serve } from '../../tests/support/remote.ts';
import { newName, newValue, timeCalls } from './subject.ts';

type Row = readonly [name: string, value: object];
type Message =
  | { readonly type: 'forward'; readonly rows: readonly Row[] }
  | { readonly type: 'lead'; readonly index: number; readonly rows: readonly Row[] }
  | { readonly type: 'vote'; readonly index: number }
  | { readonly type: 'decided' };
type Peer = (message: Message) => void;

let store: Store;
let leader: Peer = handle;
const replicas: Peer[] = [handle];
const callers = new Map<string, (value?: unknown) => void>();
const [unsent, queued]: [Row[], Row[]] = [[], []];
let accepted: readonly Row[] = [];
let [index, missingVotes, storedRows] = [0, 0, 0];

const forwardSoon = oncePerTurn(() => leader({ type: 'forward', rows: unsent.splice(0) }));

function handle(message: Message): void {
  if (message.type === 'lead') void vote(message.index, message.rows);
  if (message.type === 'decided') for (const [name] of accepted) callers.get(name)?.();
  if (message.type === 'forward') queued.push(...message.rows);
  if (message.type === 'vote' && message.index === index && --missingVotes === 0)
    broadcast({ type: 'decided' });
  if (missingVotes > 0 || queued.length === 0) return;
  missingVotes = 2;
  broadcast({ type: 'lead', index: ++index, rows: queued.splice(0) });
}

function broadcast(message: Message): void {
  for (const replica of replicas) replica(message);
}

/** Stores the new entry together with the rows of the last. */
async function vote(index: number, rows: readonly Row[]): Promise<void> {
  const decided = accepted.map((row) => [String(1e6 + storedRows++), JSON.stringify(row)]);
  accepted = rows;
  must(await persistNames(store, { ...Object.fromEntries(decided), head: JSON.stringify(rows) }));
  leader({ type: 'vote', index });
}

function peerOn(socket: Socket): Peer {
  createInterface(socket.setNoDelay()).on('line', (line) => handle(JSON.parse(line)));
  return (message) => socket.write(`${JSON.stringify(message)}\n`);
}

const functions = {
  /** Returns this replica's port. Without `leaderPort`, it leads. */
  async open(directory: string, leaderPort?: number): Promise<number> {
    must(createStore(directory, contents));
    store = must(openStore(directory));
    if (leaderPort) leader = peerOn(connect(leaderPort, '127.0.0.1'));
    const server = createServer((socket) => replicas.unshift(peerOn(socket)));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  },
  allocate: (count: number, concurrent: number) =>
    timeCalls(count, concurrent, async () => {
      const name = newName();
      unsent.push([name, newValue()]);
      forwardSoon();
      await new Promise((done) => callers.set(name, done));
      callers.delete(name);
    }),
};

export type BareHost = typeof functions;

serve(functions);
