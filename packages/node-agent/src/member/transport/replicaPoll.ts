// Carries the poll between listed replicas: one question and one answer per stream. It shares the agent's port, and
// needs no membership. Each frame is authenticated with the replicas' secret, and names both ends of its connection.
import { createHmac, timingSafeEqual } from 'node:crypto';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Connection, Stream } from '@libp2p/interface';
import { lpStream } from '@libp2p/utils';
import type { Libp2p } from 'libp2p';
import { createKey } from '../identity/keys/index.ts';
import { parseAgentAddress } from './agentAddress.ts';
import { explainDialFailure, explainListenFailure } from './failures.ts';
import { roundTripsTimeoutMs } from './protocols.ts';
import type { PollKeys, PollService } from './types.ts';

const protocol = '/hedgerow/replicas/1';
const maxDataLength = 64 * 1024;
const tagBytes = 32;

/** Answers polls on a node that has not started yet. */
export async function handlePolls(node: Libp2p, { keys, answer }: PollService): Promise<void> {
  await node.handle(protocol, async (stream, connection) => {
    try {
      const frames = authenticatedFrames(node, connection, stream, keys);
      await frames.write(answer(await frames.read()));
      await stream.close();
    } catch (error) {
      stream.abort(error as Error);
    }
  });
}

/** Answers polls for a replica that has no agent yet. Returns the function that frees the port. */
export async function listenForPolls(
  listen: readonly string[],
  service: PollService,
): Promise<Result<() => Promise<void>>> {
  const node = await createPollNode(service.keys, listen);
  await handlePolls(node, service);
  try {
    await node.start();
    return ok(async () => node.stop());
  } catch (error) {
    await node.stop();
    return explainListenFailure(error, listen);
  }
}

/** Asks the replica at a multiaddr. Codes: those of a failed dial. */
export async function pollReplica(
  address: string,
  keys: PollKeys,
  question: unknown,
  signal: AbortSignal,
): Promise<Result<unknown>> {
  // A new identity lets a replica reach its own listener.
  const node = await createPollNode(keys, []);
  try {
    await node.start();
    const connection = await node.dial(parseAgentAddress(address), { signal });
    const stream = await connection.newStream(protocol, { signal });
    const frames = authenticatedFrames(node, connection, stream, keys);
    await frames.write(question);
    return ok(await frames.read());
  } catch (error) {
    const { code, message } = explainDialFailure(error, address);
    return refuse(code, message);
  } finally {
    await node.stop();
  }
}

async function createPollNode({ psk }: PollKeys, listen: readonly string[]): Promise<Libp2p> {
  const { createNodeWithoutGossip, defaultLimits } = await import('./node.ts');
  // Without a cluster's key, the listener hangs up on members that dial it. They would take a wrong key for another cluster.
  const keyOptions = listen.length > 0 ? { keys: () => [], pollKey: psk } : { keys: () => [psk] };
  return createNodeWithoutGossip({
    ...keyOptions,
    key: createKey(),
    listen,
    advertise: [],
    limits: defaultLimits,
    onWrongKey: () => {},
  });
}

function authenticatedFrames(
  { peerId }: Libp2p,
  { remotePeer }: Connection,
  stream: Stream,
  keys: PollKeys,
): { read(): Promise<unknown>; write(value: unknown): Promise<void> } {
  const frames = lpStream(stream, { maxDataLength });
  const signal = AbortSignal.timeout(roundTripsTimeoutMs(3));
  const tagOf = (route: string, body: Uint8Array): Buffer =>
    createHmac('sha256', keys.mac).update(`${route}\n`).update(body).digest();
  return {
    async read() {
      const frame = Buffer.from((await frames.read({ signal })).subarray());
      const body = frame.subarray(tagBytes);
      if (!timingSafeEqual(frame.subarray(0, tagBytes), tagOf(`${remotePeer} ${peerId}`, body)))
        throw new Error('the peer has another secret');
      return JSON.parse(body.toString());
    },
    write(value) {
      const body = Buffer.from(JSON.stringify(value));
      return frames.write(Buffer.concat([tagOf(`${peerId} ${remotePeer}`, body), body]), {
        signal,
      });
    },
  };
}
