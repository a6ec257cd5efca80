// Attackers that send well-formed messages with false content.

import { type SignedEntry, signMember } from '@hedgerow/core/internal/entries';
import { yjsEncoding } from '@hedgerow/core/internal/replica';
import {
  createKey,
  signerOf,
} from '../../../packages/node-agent/src/member/identity/keys/index.ts';
import type { Attack } from './attack.ts';
import {
  attackEachTarget,
  firstLogUpdate,
  floodStream,
  messageFrame,
  type RogueNode,
} from './rogueNode.ts';

const fakeHash = (n: number): string => n.toString(16).padStart(64, '0');

/** Repeatedly requests the whole set, with an empty vector and an unknown hash. */
export const vectors: Attack = attackEachTarget(async (rogue, target, signal) =>
  floodStream(await rogue.open(target), signal, (n) =>
    messageFrame({
      type: 'syncVector',
      hash: fakeHash(n),
      vector: yjsEncoding.vector(new Map()),
      reply: true,
    }),
  ),
);

/** Sends, in turn, every request that costs an answer or a lookup. */
export const questions: Attack = attackEachTarget(async (rogue, target, signal) => {
  const { network } = rogue;
  const about = { epoch: 0, taken: 0, given: 0 };
  return floodStream(await rogue.open(target), signal, (n) => {
    const hash = fakeHash(n);
    const requests = [
      { type: 'hello', network, bootNonce: `${n}`, hash, about },
      { type: 'syncHash', hash },
      { type: 'syncSlice', slice: '', hashes: Array.from({ length: 16 }, () => hash) },
      { type: 'syncIds', slice: '', ids: [], reply: true },
      { type: 'request', pool: 'default', length: 32, needed: true, inCounter: 0 },
      { type: 'resend', after: 0 },
      { type: 'heartbeat', bootNonce: `${n}`, isLast: false },
      { type: 'collect', owner: rogue.signer.member },
      { type: 'ack', counter: n },
    ] as const;
    return messageFrame(requests[n % requests.length] ?? requests[0]);
  });
});

/** Sends `hello` with grant counters and an epoch ahead of the agent's. If true, they would indicate a rollback. */
export const greetings: Attack = attackEachTarget(async (rogue, target, signal) => {
  const { network } = rogue;
  return floodStream(await rogue.open(target), signal, (n) => {
    const about = { epoch: 9 + n, taken: 1000 + n, given: 1000 + n };
    return messageFrame({ type: 'hello', network, bootNonce: `${n}`, hash: fakeHash(n), about });
  });
});

/** The update that announces a member that does not exist, with places to dial, in a log of its own. */
function fakeMemberUpdate(rogue: RogueNode, n: number): Uint8Array {
  const fakeSigner = signerOf(createKey());
  const entry: SignedEntry = signMember(fakeSigner, {
    network: rogue.network,
    member: fakeSigner.member,
    sequence: 1,
    name: `invented-${n}`,
    zone: '',
    store: 'store',
    nodeAddresses: ['192.0.2.1'],
    dial: Array.from({ length: 16 }, (_, port) => `/ip4/127.0.0.9/tcp/${1000 + port}`),
  });
  return firstLogUpdate(rogue, `store-${n}`, entry);
}

/** Three thousand members that do not exist. */
export const announcements: Attack = attackEachTarget(async (rogue, target, signal) =>
  floodStream(await rogue.open(target), signal, (n) =>
    n < 1000
      ? messageFrame({ type: 'syncUpdate', update: fakeMemberUpdate(rogue, n), more: false })
      : messageFrame({ type: 'resend', after: 0 }),
  ),
);
