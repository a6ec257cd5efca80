import type { Message } from '@hedgerow/core/internal/cluster';
import { decodeMessage, encodeMessage } from '@hedgerow/core/internal/codec';
import { afterEach, expect, it } from 'vitest';
import { type DirectProtocolVersion, directProtocolVersions } from './directVersions.ts';
import { closeAll, connect, type Peer, resend, startPeer, until } from './testPeers.ts';

afterEach(closeAll);

/** A type of message that only the next version has. */
const novelty = { type: 'novelty' } as unknown as Message;

/** A next version whose bytes differ in every message, so that a frame read by the wrong version is refused. */
const next: DirectProtocolVersion = {
  version: 1000,
  encode: (message) =>
    message === novelty ? Uint8Array.of(0xff) : Uint8Array.of(0xff, ...encodeMessage(message)),
  decode: (bytes) =>
    bytes.length === 1 ? { ok: true, value: novelty } : decodeMessage(bytes.subarray(1)),
};

const [current] = directProtocolVersions;
/** The current version, as it must be once the next one exists. */
const previous: DirectProtocolVersion = {
  ...current,
  encode: (message) => (message === novelty ? undefined : current.encode(message)),
};

const upgraded = (n: number) => startPeer(n, { versions: [next, previous] });
const released = (n: number) => startPeer(n, { versions: [previous] });
const receivedBy = ({ messages }: Peer) => messages.map(({ message }) => message);

it.each(['upgraded', 'released'])(
  'an upgraded and a released agent use the released version when the %s one dials',
  async (dialler) => {
    const [a, b] = [await upgraded(1), await released(2)];
    await (dialler === 'upgraded' ? connect(b, a) : connect(a, b));
    expect([a.transport.versionOf(b.member), b.transport.versionOf(a.member)]).toEqual([
      current.version,
      current.version,
    ]);
    a.transport.send(b.member, resend(1));
    b.transport.send(a.member, resend(2));
    await until(() => a.messages.length + b.messages.length === 2);
    expect([receivedBy(b), receivedBy(a)]).toEqual([[resend(1)], [resend(2)]]);
  },
);

it('an agent speaks two protocol versions at once, and withholds a new message from the older peer, which stays connected', async () => {
  const [a, newer, older] = [await upgraded(1), await upgraded(2), await released(3)];
  await connect(a, newer);
  await connect(a, older);
  expect([newer, older].map(({ member }) => a.transport.versionOf(member))).toEqual([
    1000,
    current.version,
  ]);
  for (const { member } of [newer, older]) {
    a.transport.send(member, novelty);
    a.transport.send(member, resend(1));
  }
  await until(() => newer.messages.length === 2 && older.messages.length === 1);
  expect(receivedBy(newer)).toEqual([novelty, resend(1)]);
  expect(receivedBy(older)).toEqual([resend(1)]);
  expect(older.events).toEqual([`+${a.member}`]);
  expect(a.transport.stats().dropped).toBe(1);
});

it('an agent switches to the newer protocol version when its peer reconnects after an upgrade', async () => {
  const [a, before] = [await upgraded(1), await released(2)];
  await connect(a, before);
  await before.transport.stop();
  await until(() => a.transport.versionOf(before.member) === undefined);
  const after = await upgraded(2);
  await connect(a, after);
  expect(a.transport.versionOf(after.member)).toBe(1000);
});
