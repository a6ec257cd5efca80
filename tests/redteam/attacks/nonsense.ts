// Attackers that break the protocols: streams without end, frames that are none, control messages in floods.

import { randomBytes } from 'node:crypto';
import { deflateRawSync } from 'node:zlib';
import { gossipTopic, joinProtocol } from '../../../packages/node-agent/src/transport/protocols.ts';
import type { Attack } from './attack.ts';
import { eachTarget, frameOf, pour } from './thief.ts';

/** Thousands of streams on one connection, none of which ever says anything. */
export const streams: Attack = eachTarget(async (thief, target) => {
  const protocols = [joinProtocol, '/ipfs/ping/1.0.0', '/ipfs/id/1.0.0', '/nobody/speaks/this'];
  const opened = await Promise.all(
    Array.from({ length: 200 }, (_, n) => thief.open(target, protocols[n % protocols.length])),
  );
  return opened.length;
});

/** Frames that are no messages. */
export const badFrames: Attack = eachTarget(async (thief, target, signal) =>
  pour(await thief.open(target), signal, (n) => frameOf(Uint8Array.of(n % 3, ...randomBytes(300)))),
);

const inflated = deflateRawSync(new Uint8Array(8 * 1024 * 1024));

/** Eight kilobytes that inflate to eight megabytes, directly and by gossip. */
export const bombs: Attack = eachTarget(async (thief, target, signal) => {
  const { gossip } = thief.node.services;
  const topic = gossipTopic;
  return pour(await thief.open(target), signal, (n) => {
    const bomb = Uint8Array.of(1, ...inflated, n & 255);
    if (n % 8 === 7) void gossip.publish(topic, bomb).catch(() => {});
    return frameOf(bomb);
  });
});

/** A frame that says it is a gigabyte long. */
export const endlessFrames: Attack = eachTarget(async (thief, target, signal) =>
  pour(await thief.open(target), signal, (n) =>
    n === 0 ? frameOf(randomBytes(64 * 1024), 2 ** 30) : randomBytes(64 * 1024),
  ),
);

/** A field of a protobuf message: its number, and bytes. */
function field(number: number, bytes: Uint8Array): Uint8Array {
  return Uint8Array.from([(number << 3) | 2, ...frameOf(bytes)]);
}

function rpc(...fields: readonly Uint8Array[]): Uint8Array {
  return frameOf(Buffer.concat(fields));
}

const gossipProtocol = '/meshsub/1.1.0';

/** Subscribes to a new topic, again and again. */
export const topics: Attack = eachTarget(async (thief, target, signal) =>
  pour(await thief.open(target, gossipProtocol), signal, () =>
    rpc(
      ...Array.from({ length: 16 }, () =>
        field(1, Buffer.concat([Buffer.of(8, 1), field(2, randomBytes(60))])),
      ),
    ),
  ),
);

/** Advertises and requests messages that do not exist, and grafts and prunes in turn. */
export const control: Attack = eachTarget(async (thief, target, signal) => {
  const topic = Buffer.from(gossipTopic);
  return pour(await thief.open(target, gossipProtocol), signal, () => {
    const ids = Array.from({ length: 500 }, () => field(2, randomBytes(20)));
    const wanted = Array.from({ length: 500 }, () => field(1, randomBytes(20)));
    const about = field(1, topic);
    return rpc(
      field(
        3,
        Buffer.concat([
          field(1, Buffer.concat([about, ...ids])),
          field(2, Buffer.concat(wanted)),
          field(3, about),
          field(4, about),
        ]),
      ),
    );
  });
});
