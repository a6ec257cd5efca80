import { must } from '@hedgerow/core';
import type { Message } from '@hedgerow/core/internal/cluster';
import { encodeMessage } from '@hedgerow/core/internal/codec';
import { expect, it } from 'vitest';
import { directProtocolVersions, version9, version10, version11 } from './directVersions.ts';

const released = [version9, version10, version11];

function refused(message: string, cause?: string): Message {
  const result = { outcome: 'refused', message, ...(cause && { cause }) } as const;
  return { type: 'errandDone', owner: 'birch', result };
}

it.each([
  ['still-running', 'birch is still running'],
  ['connected', 'birch is connected right now'],
  ['not-operator', 'only an operator or an authority may forget a member'],
  ['starting', 'this node has not read its own register yet'],
  ['durable', 'durable addresses would be released'],
  ['quarantined', 'this node is in quarantine'],
])(
  'the cause %s of a refused forget is exchanged with older agents as the start of its message',
  (cause, opening) => {
    const text = `${opening}: other words`;
    const bytes = encodeMessage(refused(text));
    for (const { encode, decode } of released) {
      expect(encode(refused('other words', cause))).toEqual(bytes);
      expect(encode(refused(text, cause))).toEqual(bytes);
      expect(must(decode(bytes))).toEqual(refused(text, cause));
    }
  },
);

it.each([
  ['still-running', 'oak hears birch: it runs, and may be cut off from this node only'],
  ['still-running', 'ash, oak hear birch: it runs, and may be cut off from this node only'],
  ['connected', 'birch is connected again: stop it first, or run leave there'],
  ['not-operator', 'only an operator or an authority may order that a member is forgotten: have'],
  [undefined, 'no member birch is known here'],
])('the cause %s of a refused forget is inferred from a message of 0.1.1', (cause, text) => {
  expect(must(version9.decode(encodeMessage(refused(text))))).toEqual(refused(text, cause));
});

it('older agents get a refused forget without its cause field, even for a cause that has no fixed wording', () => {
  for (const { encode } of released)
    expect(encode(refused('frozen', 'frozen'))).toEqual(encodeMessage(refused('frozen')));
});

it('the current protocol version carries the cause of a refused forget, and infers none from the message', () => {
  const [{ encode, decode }] = directProtocolVersions;
  for (const message of [refused('other words', 'connected'), refused('birch is still running')])
    expect(must(decode(encode(message) ?? new Uint8Array()))).toEqual(message);
});
