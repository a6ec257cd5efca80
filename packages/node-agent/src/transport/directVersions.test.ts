import type { Message } from '@hedgerow/core/internal/cluster';
import { decodeMessage, encodeMessage } from '@hedgerow/core/internal/codec';
import { afterEach, expect, it } from 'vitest';
import {
  type DirectProtocolVersion,
  directProtocolVersions,
  version9,
  version10,
} from './directVersions.ts';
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

const upgraded = (n: number) => startPeer(n, { versions: [next, version9] });
const released = (n: number) => startPeer(n, { versions: [version9] });
const receivedBy = ({ messages }: Peer) => messages.map(({ message }) => message);

it('the agent speaks protocol versions 9 to 16', () => {
  expect(directProtocolVersions.map(({ version }) => version)).toEqual([
    16, 15, 14, 13, 12, 11, 10, 9,
  ]);
});

it('protocol version 10 (0.1.2) carries no message of a later version', () => {
  expect(version10.encode(novelty)).toBeUndefined();
  expect(version10.encode(resend(1))).toEqual(encodeMessage(resend(1)));
});

it('protocol version 9 carries no survey, and omits isWaiting from requests', () => {
  const request = { type: 'request', pool: 'p', length: 32, needed: true, inCounter: 0 } as const;
  expect(version9.encode({ ...request, isWaiting: true })).toEqual(encodeMessage(request));
  expect(version9.encode({ type: 'survey', pool: 'p', id: 1, excluded: [] })).toBeUndefined();
});

it('requests have the batch field only from protocol version 13', () => {
  const request = { type: 'request', pool: 'p', length: 32, needed: true, inCounter: 0 } as const;
  const marked = { ...request, batch: 'more' } as const;
  const [current] = directProtocolVersions;
  const released = directProtocolVersions.filter(({ version }) => version < 13);
  expect(current.decode(current.encode(marked) as Uint8Array)).toEqual({ ok: true, value: marked });
  for (const { encode } of released) expect(encode(marked)).toEqual(encodeMessage(request));
});

it('protocol versions 9 and 10 carry nothing that version 11 adds for fixed addresses', () => {
  const request = { type: 'request', pool: 'p', length: 32, needed: true, inCounter: 0 } as const;
  const hint = { left: 0, better: [] };
  const refusal = { type: 'refusal', pool: 'p', reason: 'quota', message: '', hint } as const;
  const step = { changes: [{ kind: 'reclaim', isPartial: true }] };
  const write = { type: 'register', ask: { type: 'accept', body: { kind: 'step', step } } };
  for (const { encode } of [version9, version10]) {
    expect(encode({ ...request, isRequested: true })).toEqual(encodeMessage(request));
    expect(encode({ ...refusal, cause: 'pool' })).toEqual(encodeMessage(refusal));
    expect(encode({ type: 'handOut', pool: 'p', block: '10.0.0.1/32' })).toBeUndefined();
    expect(encode(write as unknown as Message)).toBeUndefined();
  }
});

it('protocol version 9 carries no register write that coalesces pieces', () => {
  const write = (kind: string) =>
    ({
      type: 'register',
      ask: { type: 'accept', body: { kind: 'step', step: { changes: [{ kind }] } } },
    }) as unknown as Message;
  expect(version9.encode(write('boot'))).toEqual(encodeMessage(write('boot')));
  expect(version9.encode(write('coalesce'))).toBeUndefined();
});

it('protocol versions 9 and 10 carry no register write with an address in handover', () => {
  const write = (more: object) =>
    ({
      type: 'register',
      ask: {
        type: 'accept',
        body: { kind: 'step', step: { changes: [{ kind: 'accept', ...more }] } },
      },
    }) as unknown as Message;
  for (const version of [version9, version10]) {
    expect(version.encode(write({}))).toBeDefined();
    expect(version.encode(write({ promisedTo: { member: 'birch', id: '1' } }))).toBeUndefined();
  }
});

it.each(['upgraded', 'released'])(
  'an upgraded and a released agent use the released version when the %s one dials',
  async (dialler) => {
    const [a, b] = [await upgraded(1), await released(2)];
    await (dialler === 'upgraded' ? connect(b, a) : connect(a, b));
    expect([a.transport.versionOf(b.member), b.transport.versionOf(a.member)]).toEqual([9, 9]);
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
  expect([newer, older].map(({ member }) => a.transport.versionOf(member))).toEqual([1000, 9]);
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

it('protocol version 9 carries no checkpoint messages', () => {
  const id = 'ab'.repeat(32);
  const messages: readonly Message[] = [
    { type: 'checkpoint', generation: 1, id, proof: [] },
    { type: 'checkpointRequest', id, offset: 0 },
    { type: 'checkpointPart', id, offset: 0, total: 1, bytes: Uint8Array.of(1) },
    { type: 'syncHash', hash: id, checkpoint: id },
  ];
  for (const message of messages) expect(version9.encode(message)).toBeUndefined();
  expect(version9.encode({ type: 'syncHash', hash: id })).toBeDefined();
});

it.each([{ durableName: 'laptop' }, { durableNames: '' }, { keepsDurable: true }])(
  'a register write with %j is sent only from protocol version 13',
  (field) => {
    const versionsOf = (change: object) => {
      const ask = { type: 'accept', body: { kind: 'step', step: { changes: [change] } } };
      const write = { type: 'register', ask } as unknown as Message;
      return directProtocolVersions
        .filter(({ encode }) => encode(write))
        .map(({ version }) => version);
    };
    expect(versionsOf({ kind: 'bindDurable' })).toEqual([16, 15, 14, 13, 12, 11]);
    expect(versionsOf({ kind: 'accept', ...field })).toEqual([16, 15, 14, 13]);
  },
);

it('messages about clones and copied disks are sent only from protocol version 14', () => {
  const disowned = [{ member: 'a', start: 'x', signature: 'ab'.repeat(64) }];
  const hash = '0'.repeat(64);
  const about = { epoch: 0, taken: 0, given: 0 };
  const plain = { type: 'hello', network: `sha256:${hash}`, bootNonce: 'y', hash, about } as const;
  const full = { ...plain, isCopied: true, awaitsOperator: true, disowned } as const;
  const released = directProtocolVersions.find(({ version }) => version === 14);
  expect(released?.encode(full)).toEqual(released?.encode({ ...plain, isCopied: true, disowned }));
  const [current] = directProtocolVersions;
  expect(current.decode(current.encode(full) as Uint8Array)).toEqual({ ok: true, value: full });
  for (const { encode } of directProtocolVersions.filter(({ version }) => version < 14)) {
    expect(encode(full)).toEqual(encode(plain));
    expect(encode({ type: 'disowned', disowned })).toBeUndefined();
  }
});
