// Two pre-shared keys at once, as while they change.
import { must } from '@hedgerow/core';
import { afterEach, expect, it } from 'vitest';
import { bytes, closeAll, keyOf, psk, startPeer, until, wrongPsk } from './testPeers.ts';

afterEach(closeAll);

it('a member with both pre-shared keys connects with members that have either, in both directions', async () => {
  const both = () => [wrongPsk, psk];
  const a = await startPeer(1, { keys: both });
  const old = await startPeer(2);
  const fresh = await startPeer(3, { psk: wrongPsk });
  must(await old.transport.dial(a.transport.addresses()));
  must(await fresh.transport.dial(a.transport.addresses()));
  const late = await startPeer(4);
  must(await a.transport.dial(late.transport.addresses()));
  expect(await fresh.transport.dial(old.transport.addresses())).toMatchObject({
    error: { code: 'wrong-key' },
  });
  await until(() => a.transport.connected().length === 3);
});

it('connected members can send each other their pre-shared keys', async () => {
  const a = await startPeer(1);
  const b = await startPeer(2);
  must(await b.transport.dial(a.transport.addresses()));
  await until(() => a.transport.connected().length === 1);
  a.transport.sendKeys(bytes('keys'));
  b.transport.sendKeys(bytes('more'), a.member);
  b.transport.sendKeys(bytes('lost'), keyOf(9).member);
  await until(() => a.messages.length + b.messages.length === 2);
  expect(b.messages).toEqual([{ from: a.member, message: { type: 'syncHash', hash: 'keys' } }]);
});
