/** Transports that record their events, for tests. */
import { createHash } from 'node:crypto';
import { must } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { type AgentKey, keyFromSeed } from '../identity/keys/index.ts';
import {
  createTransport,
  type GossipVerdict,
  type Transport,
  type TransportOptions,
} from './index.ts';

export const genesis: Uint8Array = new TextEncoder().encode('the genesis of these tests');
export const network: string = networkOf(genesis);
export const psk: Uint8Array = new Uint8Array(32).fill(1);
export const wrongPsk: Uint8Array = new Uint8Array(32).fill(2);
export const anyLoopbackPort: string[] = ['/ip4/127.0.0.1/tcp/0'];

export function networkOf(bytes: Uint8Array): string {
  return `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
}

export const keyOf = (n: number): AgentKey => keyFromSeed(new Uint8Array(32).fill(n));
const text = (update: Uint8Array): string => new TextDecoder().decode(update);
export const bytes = (content: string): Uint8Array => new TextEncoder().encode(content);

/** A transport that records its events. */
export interface Peer {
  readonly member: string;
  readonly transport: Transport;
  readonly messages: { readonly from: string; readonly message: Message }[];
  readonly gossip: string[];
  readonly events: string[];
  readonly log: string[];
}

interface Genesis {
  /** The genesis that this peer sends to the nodes that it admits. */
  readonly genesis?: Uint8Array;
  readonly psk?: Uint8Array;
}

const cleanups: (() => Promise<unknown>)[] = [];

/** Registers a cleanup function for `closeAll` to run after the test. */
export function closeLater(close: () => Promise<unknown>): void {
  cleanups.push(close);
}

/** Runs the registered cleanups. Call it after each test. */
export async function closeAll(): Promise<void> {
  await Promise.all(cleanups.splice(0).map((close) => close()));
}

export async function peer(
  n: number,
  {
    genesis: ownGenesis = genesis,
    psk: key = psk,
    ...options
  }: Partial<TransportOptions> & Genesis = {},
  verdict: (update: string) => GossipVerdict = () => 'accept',
): Promise<Peer> {
  const messages: Peer['messages'] = [];
  const gossip: string[] = [];
  const events: string[] = [];
  const log: string[] = [];
  const transport = await createTransport({
    key: keyOf(n),
    keys: () => [key],
    network,
    listen: anyLoopbackPort,
    handlers: {
      onConnected: (member) => events.push(`+${member}`),
      onDisconnected: (member) => events.push(`-${member}`),
      onJoin: (_peer, request) => {
        const { network: ours = network } = options;
        if (request.network !== ours) return { kind: 'other-network', network: ours };
        return { kind: 'welcome', genesis: ownGenesis, proof: [] };
      },
      onKeys: (from, keyRing) =>
        messages.push({ from, message: { type: 'syncHash', hash: text(keyRing) } }),
      rejectionReason: (member) => `${member} is no member`,
      onMessage: (from, message) => messages.push({ from, message }),
      checkGossip: (_from, update) => {
        const result = verdict(text(update));
        if (result === 'accept') gossip.push(text(update));
        return result;
      },
    },
    log: (level, line) => log.push(`${level} ${line}`),
    ...options,
  });
  cleanups.push(() => transport.stop());
  return { member: keyOf(n).member, transport, messages, gossip, events, log };
}

export async function startPeer(...args: Parameters<typeof peer>): Promise<Peer> {
  const created = await peer(...args);
  must(await created.transport.start());
  return created;
}

/** Resolves when the condition holds; the test's own time-out is the only clock. */
export async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await new Promise((resolve) => setTimeout(resolve, 5));
}

export async function connect(a: Peer, b: Peer): Promise<void> {
  must(await b.transport.dial(a.transport.addresses()));
  await until(() => a.transport.connected().includes(b.member));
}

export const resend = (after: number): Message => ({ type: 'resend', after });
