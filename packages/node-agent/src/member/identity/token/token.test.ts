import { must } from '@hedgerow/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { createKey, keyFromSeed, signerOf } from '../keys/index.ts';
import { invite, tokenText, tokenWarnings } from './issue.ts';
import { decodeToken, encodeToken, type JoinToken } from './token.ts';

const founder = keyFromSeed(new Uint8Array(32).fill(1));
const bearer = keyFromSeed(new Uint8Array(32).fill(2));
const network = `sha256:${'ab'.repeat(32)}`;
const nowMs = 1_700_000_000_000;
const issuer = { network, signer: signerOf(founder), counter: founder.member, nowMs };
const token: JoinToken = {
  psk: new Uint8Array(32).fill(7),
  dial: ['/ip4/127.0.0.1/tcp/4710', '/ip6/::1/tcp/4710'],
  signed: invite(issuer, bearer.member, {}),
  bearer: new Uint8Array(32).fill(2),
};

function codeOf(result: ReturnType<typeof decodeToken>): string {
  return result.ok ? 'accepted' : result.error.code;
}

describe('a token', () => {
  test('decodes to what was encoded, even with white space around it', () => {
    const invitation = {
      network,
      id: bearer.member,
      role: 'member',
      madeAtMs: nowMs,
      expiresAtMs: nowMs + 86_400_000,
    };
    expect(decodeToken(` ${encodeToken(token)}\n`)).toEqual({
      ok: true,
      value: { ...token, invitation },
    });
  });

  test('has the requested lifetime, use limit, role and member', () => {
    const member = createKey().member;
    const request = { ttlMs: 60_000, uses: 3, role: 'sponsor', member } as const;
    const { bearer: _, ...rest } = token;
    const text = must(tokenText({ ...rest, signed: invite(issuer, bearer.member, request) }));
    expect(must(decodeToken(text)).invitation).toEqual({
      network,
      id: bearer.member,
      role: 'sponsor',
      madeAtMs: nowMs,
      expiresAtMs: nowMs + 60_000,
      uses: { max: 3, counter: founder.member },
      member,
    });
    expect(must(decodeToken(text)).bearer).toBeUndefined();
  });

  test('stays decodable if the host has too many long addresses', () => {
    const name = `${'a'.repeat(60)}.`.repeat(4);
    const dial = Array.from(
      { length: 40 },
      (_, at) => `/dns4/${name}${at}/tcp/4710/p2p/${founder.member}`,
    );
    const read = must(decodeToken(must(tokenText({ ...token, dial }))));
    expect(read.dial).toEqual(dial.slice(0, 32));
  });

  const whole = encodeToken(token);
  const lines = whole.match(/.{1,72}/g) ?? [];
  test.each([
    ['in quotes', `"${whole}"\n`],
    ['in typographic quotes', `“${whole}”`],
    ['wrapped', lines.join('\r\n')],
    ['wrapped and unwrapped by a shell', lines.join(' ')],
    ['wrapped with backslashes', `'${lines.join(' \\\n  ')}'`],
    ['quoted in an email', `> ${lines.join('\n> ')}\nThanks\nhedgerow2-host`],
    ['in JSON', JSON.stringify({ token: whole, role: 'member' }, undefined, 2)],
    ['in a command', `TOKEN=${whole} hedgerow join`],
    ['after an older one', `${encodeToken({ ...token, dial: ['old'] })}\n${whole}\n`],
  ])('is recognized when it is pasted %s', (_, text) => {
    expect(must(decodeToken(text))).toMatchObject(token);
  });

  test('that is truncated is refused, even if a complete older one precedes it', () => {
    expect(codeOf(decodeToken(`${whole}\n${whole.slice(0, 200)}`))).toBe('token-truncated');
  });

  test('needs no quoting in a shell', () => {
    expect(encodeToken(token)).toMatch(/^hedgerow2-[\w-]+$/);
  });

  test('is refused when cut off anywhere', () => {
    const text = encodeToken(token);
    for (let length = 'hedgerow2-'.length; length < text.length; length++) {
      expect(codeOf(decodeToken(text.slice(0, length)))).toBe('token-truncated');
    }
  });

  test('never decodes to a different token when a character was changed', async () => {
    const text = encodeToken(token);
    const position = fc.integer({ min: 0, max: text.length - 1 });
    const character = fc.constantFrom(...'ABCxyz019-_ ');
    await fc.assert(
      fc.property(position, character, (at, replacement) => {
        const changed = text.slice(0, at) + replacement + text.slice(at + 1);
        const read = decodeToken(changed);
        // The last base64 character may hold bits that stand for nothing.
        if (read.ok) expect(read.value).toMatchObject(token);
      }),
    );
  });

  test.each([
    ['hello', 'token-malformed'],
    ['', 'token-malformed'],
    ['hedgerow1-abc', 'token-version'],
    [`hedgerow2-${'A'.repeat(30_000)}`, 'token-malformed'],
    ['hedgerow2-@@@', 'token-truncated'],
    [encodeToken({ ...token, signed: new Uint8Array(9) }), 'token-malformed'],
  ])('%s is refused', (text, code) => {
    expect(codeOf(decodeToken(text))).toBe(code);
  });

  test('has at most 32 host addresses, and cannot be created without any', () => {
    const many = Array.from({ length: 40 }, (_, at) => `/ip4/10.0.0.${at}/tcp/4710`);
    expect(must(decodeToken(must(tokenText({ ...token, dial: many })))).dial).toEqual(
      many.slice(0, 32),
    );
    expect(tokenText({ ...token, dial: [] })).toMatchObject({
      error: { code: 'no-address', message: expect.stringContaining('`advertise`') },
    });
  });
});

describe('a token that was just made', () => {
  const warned = (...dial: readonly string[]): number =>
    tokenWarnings(encodeToken({ ...token, dial })).length;

  test('gets a warning if it has only loopback addresses', () => {
    expect(warned('/ip4/127.0.0.1/tcp/4710', '/ip6/::1/tcp/4710')).toBe(1);
    expect(warned('/ip4/127.0.0.1/tcp/4710', '/ip4/192.0.2.1/tcp/4710')).toBe(0);
    expect(warned('/dns4/localhost.example/tcp/4710')).toBe(0);
  });
});
