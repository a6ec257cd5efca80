// Attackers that send updates of the replicated set which no correct member would send.

import { randomInt } from 'node:crypto';
import { yjsEncoding } from '@hedgerow/core/internal/replica';
import { gossipTopic } from '../../../packages/node-agent/src/member/transport/protocols.ts';
import type { Attack } from './attack.ts';
import { attackEachTarget, floodStream, messageFrame } from './rogueNode.ts';

function updateFrame(update: Uint8Array): Uint8Array {
  return messageFrame({ type: 'syncUpdate', update, more: true });
}

const fullSyncRequest = messageFrame({
  type: 'syncVector',
  hash: '0'.repeat(64),
  vector: yjsEncoding.vector(new Map()),
  reply: false,
});

/** What honest members published, again and again: as it was, and with one byte changed. */
export const replays: Attack = attackEachTarget(async (rogue, target, signal) =>
  floodStream(await rogue.open(target), signal, (n) => {
    const update = rogue.updates[n % rogue.updates.length];
    if (update === undefined || n % 50 === 0) return fullSyncRequest;
    const changed = Uint8Array.from(update);
    if (n % 2 === 1) changed[randomInt(changed.length)] = randomInt(256);
    return updateFrame(changed);
  }),
);

/**
 * Yjs updates by hand: one that deletes all of the first thousand publishers, one that says it has a billion structs, one
 * with a place far ahead of all others, whose turn would never come, and one of a root that is not ours.
 */
const hostileUpdates: readonly Uint8Array[] = [
  Uint8Array.of(0, 2, 1, 1, 0, 0xff, 0xff, 0x03, 2, 1, 0, 0xff, 0xff, 0x03),
  Uint8Array.of(1, 0xff, 0xff, 0xff, 0xff, 0x07, 1, 0),
  Uint8Array.of(1, 1, 1, 0xff, 0xff, 0xff, 0xff, 0x07, 0x23, 1, 1, 0x61, 1, 0x62, 1, 0, 0),
  Uint8Array.of(1, 1, 1, 0, 0x23, 1, 1, 0x61, 1, 0x62, 1, 0, 0),
];

/** Updates that would delete, mute or hang, directly and by gossip. */
export const yjsUpdates: Attack = attackEachTarget(async (rogue, target, signal) => {
  const { gossip } = rogue.node.services;
  const topic = gossipTopic;
  return floodStream(await rogue.open(target), signal, (n) => {
    const update = hostileUpdates[n % hostileUpdates.length] ?? new Uint8Array(0);
    if (n % 8 === 7)
      void gossip.publish(topic, Uint8Array.of(0, ...update, n & 255)).catch(() => {});
    return updateFrame(update);
  });
});
