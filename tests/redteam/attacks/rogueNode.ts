// A node with the pre-shared key from a join token, the basis of all attacks that need this key. The attack's
// configuration says whether the node was admitted.

import { setTimeout as sleep } from 'node:timers/promises';
import { must } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { encodeMessage } from '@hedgerow/core/internal/codec';
import { decodeEntry, entryId, type SignedEntry } from '@hedgerow/core/internal/entries';
import { yjsEncoding } from '@hedgerow/core/internal/replica';
import {
  createKey,
  keyFromSeed,
  signerOf,
} from '../../../packages/node-agent/src/member/identity/keys/index.ts';
import { decodeToken } from '../../../packages/node-agent/src/member/identity/token/index.ts';
import { Compressor } from '../../../packages/node-agent/src/member/transport/compression.ts';
import { gossipService } from '../../../packages/node-agent/src/member/transport/gossip.ts';
import { readMessages } from '../../../packages/node-agent/src/member/transport/inbox.ts';
import { MembershipCheck } from '../../../packages/node-agent/src/member/transport/membershipCheck.ts';
import { parseDialAddress } from '../../../packages/node-agent/src/member/transport/multiaddrs.ts';
import {
  createNode,
  defaultLimits,
} from '../../../packages/node-agent/src/member/transport/node.ts';
import { directProtocol } from '../../../packages/node-agent/src/member/transport/protocols.ts';
import type { Attack, AttackConfig } from './attack.ts';

type Node = Awaited<ReturnType<typeof createNode>>;
type Connection = Awaited<ReturnType<Node['dial']>>;
type Stream = Awaited<ReturnType<Connection['newStream']>>;

/** As many updates of others are kept to send them again. */
const maxUpdates = 64;

/** A rogue node on the network. */
export interface RogueNode {
  readonly network: string;
  readonly signer: ReturnType<typeof signerOf>;
  /** The entries that prove its admission. Empty for a non-member. */
  readonly proof: readonly SignedEntry[];
  readonly node: Node;
  /** What agents sent of their set: signed entries of honest members. */
  readonly updates: readonly Uint8Array[];
  /** Connects to an agent. Undefined if the agent refuses. */
  connect(target: string): Promise<Connection | undefined>;
  /** Opens a stream to an agent. Undefined if it is refused. Direct streams begin with `hello`. */
  open(target: string, protocol?: string): Promise<Stream | undefined>;
}

/** Joins the network as far as a token leads, or as the member that the order names. */
export async function createRogueNode({
  token,
  identity,
}: Pick<AttackConfig, 'token' | 'identity'>): Promise<RogueNode> {
  const { invitation, psk } = must(decodeToken(token));
  const { network } = invitation;
  const key = identity ? keyFromSeed(Buffer.from(identity.seed, 'hex')) : createKey();
  const signer = signerOf(key);
  const proof = (identity?.proof ?? []).map((hex) => must(decodeEntry(Buffer.from(hex, 'hex'))));
  const node = await createNode(
    {
      key,
      keys: () => [psk],
      listen: [],
      advertise: [],
      limits: defaultLimits,
      onWrongKey: () => {},
    },
    gossipService(new MembershipCheck(() => true)),
  );
  const direct = directProtocol(network);
  const updates: Uint8Array[] = [];
  // Agents send `hello` to every peer, and their entries to members.
  const listen: Parameters<Node['handle']>[1] = (stream) =>
    void readMessages(stream, Promise.resolve(true), new Compressor(network), (message) => {
      const helloProof = message.type === 'hello' ? message.proof : undefined;
      const update = message.type === 'syncUpdate' ? message.update : helloProof;
      if (update !== undefined && updates.length < maxUpdates) updates.push(update as Uint8Array);
      return undefined;
    });
  await node.handle(direct, listen, { maxInboundStreams: 1000 });
  await node.start();
  const hello = helloFrame({ network, signer, proof });
  const connect: RogueNode['connect'] = (target) =>
    node.dial(must(parseDialAddress(target)).address).catch(() => undefined);
  return {
    network,
    signer,
    proof,
    node,
    updates,
    connect,
    async open(target, protocol = direct) {
      const connection = await connect(target);
      const signal = AbortSignal.timeout(5000);
      const options = { signal, maxOutboundStreams: 100_000 };
      const stream = await connection?.newStream(protocol, options).catch(() => undefined);
      // The agent disconnects an earlier offender at once.
      if (protocol === direct && stream?.status === 'open') stream.send(hello);
      return stream;
    },
  };
}

/** Returns the `hello` of a member, with the proof of its admission. */
function helloFrame({ network, signer, proof }: Pick<RogueNode, 'network' | 'signer' | 'proof'>) {
  const [entry, ...before] = [...proof].reverse();
  const proofField = entry && {
    proof: yjsEncoding.update({
      network,
      signer,
      storeId: 'store',
      proof: before.reverse(),
      id: entryId(entry),
      entry,
    }),
  };
  const about = { epoch: 0, taken: 0, given: 0 };
  const hash = '0'.repeat(64);
  return messageFrame({ type: 'hello', network, bootNonce: 'thief', hash, about, ...proofField });
}

/** Returns the update that begins a log of the rogue node with this entry. */
export function firstLogUpdate(
  { network, signer, proof }: RogueNode,
  storeId: string,
  entry: SignedEntry,
): Uint8Array {
  const published = { network, signer, storeId, proof, id: entryId(entry), entry };
  return yjsEncoding.update(published) as Uint8Array;
}

/** Attacks all agents at once, each from a separate rogue node. */
export function attackEachTarget(
  attack: (rogue: RogueNode, target: string, signal: AbortSignal) => Promise<number>,
): Attack {
  return async (config) => {
    const rogues = await Promise.all(config.targets.map(() => createRogueNode(config)));
    return async (signal) => {
      const attemptCounts = config.targets.map(async (target, at) => {
        const rogue = rogues[at] as RogueNode;
        let count = 0;
        while (!signal.aborted) {
          count += await attack(rogue, target, signal);
          await sleep(5);
        }
        return count;
      });
      return (await Promise.all(attemptCounts)).reduce((sum, count) => sum + count, 0);
    };
  };
}

/** A message as the direct protocol has it: nothing is deflated here. */
export function messageFrame(message: Message): Uint8Array {
  return frameOf(Uint8Array.of(0, ...encodeMessage(message)));
}

/** A frame: the length as a varint before the bytes. */
export function frameOf(bytes: Uint8Array, length: number = bytes.length): Uint8Array {
  const head: number[] = [];
  let rest = length;
  for (; rest > 0x7f; rest = Math.floor(rest / 128)) head.push(0x80 | (rest % 128));
  return Uint8Array.from([...head, rest, ...bytes]);
}

/** Sends as fast as the other side reads, until it hangs up or the time is over. */
export async function floodStream(
  stream: Stream | undefined,
  signal: AbortSignal,
  next: (n: number) => Uint8Array,
): Promise<number> {
  let sent = 0;
  try {
    for (; stream?.status === 'open' && !signal.aborted; sent += 1) {
      if (!stream.send(next(sent))) await stream.onDrain({ signal });
      if (sent % 16 === 15) await new Promise((resolve) => setImmediate(resolve));
    }
    stream?.abort(new Error('enough'));
  } catch {
    // The agent hung up, or the time is over.
  }
  return sent;
}
