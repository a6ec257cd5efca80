import { encode } from 'cborg';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Message } from '../cluster/contract/index.ts';
import { fakeSigner, toHex } from '../crypto/index.ts';
import type { MembershipEntry } from '../entries/index.ts';
import { signRecord } from '../entries/index.ts';
import { membership } from '../replica/fixtures.ts';
import { must } from '../result.ts';
import { ballot, signature } from './estates.fixture.ts';
import { bytesOf, decodeMessage, encodeMessage, maxFrameBytes, maxSyncIds } from './index.ts';

const blocks = fc.subarray([
  '10.0.0.0/26',
  '10.0.0.200/32',
  'fd00::/122',
] as const satisfies unknown[]);
const base58 = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';
const member = fc
  .string({ unit: fc.constantFrom(...base58), minLength: 44, maxLength: 44 })
  .map((tail) => `12D3KooW${tail}`);
const hash = fc.uint8Array({ minLength: 32, maxLength: 32 }).map(toHex);
const network = hash.map((hex) => `sha256:${hex}`);
const counter = fc.maxSafeNat();
const pool = fc.constantFrom('default', 'blue', 'v6');
const bytes = fc.uint8Array({ maxLength: 200 });
const hint = fc.record({ left: counter, better: fc.array(member, { maxLength: 3 }) });
const record = fc
  .record({
    network,
    pool,
    prefix: fc.constantFrom('10.0.0.0/16', '10.1.2.0/26', 'fd00::/64'),
    version: fc.integer({ min: 2, max: 1_000_000 }),
    owner: member,
    predecessors: fc.uniqueArray(hash, { minLength: 1, maxLength: 3 }).map((ids) => ids.sort()),
    kind: fc.constant('grant' as const),
    writer: member,
  })
  .map(({ writer, ...body }) => signRecord(fakeSigner(writer), body));

/** Messages about registers are tested in register.test.ts. */
type Others = Exclude<Message['type'], 'register' | 'registerAnswer' | 'errand' | 'errandDone'>;

const stuck = fc.record({ member, epoch: counter, store: hash, signature });
const order = fc.record({ member, heir: member, by: member, signature });
const censusOf = {
  owners: fc.array(member, { maxLength: 3 }),
  stuck: fc.array(stuck, { maxLength: 2 }),
};
const piece = { pool, prefix: fc.constantFrom('10.0.0.0/16', '10.1.2.0/26', 'fd00::/64') };

const messages: Record<Others, fc.Arbitrary<Message>> = {
  findVm: fc.record({
    type: fc.constant('findVm'),
    id: hash,
    key: fc.constant('1f'),
    vm: fc.string(),
  }),
  vmFound: fc.record({
    type: fc.constant('vmFound'),
    id: hash,
    addresses: fc.array(fc.record({ ...piece, network: fc.string(), ifname: fc.string() })),
    bindings: fc.constant([]),
  }),
  handover: fc.record({
    type: fc.constant('handover'),
    ...piece,
    id: hash,
    step: fc.constantFrom(
      { kind: 'request', vm: 'lan/lab/virt-launcher-db-:net1' },
      { kind: 'refused', reason: 'busy' },
      { kind: 'promised' },
      { kind: 'reminder' },
      { kind: 'released' },
    ),
  }),
  names: fc.record(
    {
      type: fc.constant('names'),
      bindings: fc.array(
        fc.record(
          {
            ...piece,
            version: fc.integer({ min: 1 }),
            key: fc.constantFrom('', 'c0ffee'),
            sinceMs: counter,
            releasedAtMs: counter,
            isHeldDown: fc.constant(true as const),
          },
          { requiredKeys: ['pool', 'prefix', 'version', 'key', 'sinceMs'] },
        ),
        { maxLength: 3 },
      ),
      hash,
    },
    { requiredKeys: ['type', 'bindings'] },
  ),
  census: fc.record({
    type: fc.constant('census'),
    ...censusOf,
    orders: fc.array(order, { maxLength: 3 }),
  }),
  censusAnswer: fc.record(
    {
      type: fc.constant('censusAnswer'),
      ...censusOf,
      isShut: fc.boolean(),
      own: stuck,
      consent: signature,
      held: fc.array(fc.record(piece), { maxLength: 3 }),
      leaving: fc.array(fc.record({ ...piece, to: member }), { maxLength: 3 }),
      additions: fc.array(fc.record({ record, epoch: counter, ballot }), { maxLength: 2 }),
      dealings: fc.array(fc.record({ member, out: counter, given: counter, taken: counter })),
      owned: fc.oneof(hash, fc.constant('')),
      problem: fc.string({ maxLength: 50 }),
    },
    {
      requiredKeys: [
        'type',
        'owners',
        'stuck',
        'isShut',
        'held',
        'leaving',
        'additions',
        'dealings',
        'owned',
      ],
    },
  ),
  hello: fc.record(
    {
      type: fc.constant('hello'),
      network,
      bootNonce: hash,
      hash,
      about: fc.record({ epoch: counter, taken: counter, given: counter }),
      proof: bytes,
      isSmall: fc.constant(true),
      asks: fc.constant(true),
    },
    { requiredKeys: ['type', 'network', 'bootNonce', 'hash', 'about'] },
  ),
  request: fc.record(
    {
      type: fc.constant('request'),
      pool,
      length: fc.integer({ min: 0, max: 128 }),
      needed: fc.boolean(),
      inCounter: counter,
      denies: counter,
      block: piece.prefix,
    },
    { requiredKeys: ['type', 'pool', 'length', 'needed', 'inCounter'] },
  ),
  grant: fc.record(
    { type: fc.constant('grant'), record, counter, isLeaving: fc.constant(true) },
    { requiredKeys: ['type', 'record', 'counter'] },
  ),
  refusal: fc.record(
    {
      type: fc.constant('refusal'),
      pool,
      reason: fc.constantFrom('no-reserve', 'too-fast', 'quota', 'rolled-back', 'not-ready'),
      message: fc.string({ unit: 'grapheme', maxLength: 40 }),
      hint,
      acknowledged: counter,
      block: piece.prefix,
    },
    { requiredKeys: ['type', 'pool', 'reason', 'message', 'hint'] },
  ),
  ack: fc.record(
    { type: fc.constant('ack'), counter, update: bytes, isLeaving: fc.constant(true) },
    { requiredKeys: ['type', 'counter'] },
  ),
  resend: fc.record({ type: fc.constant('resend'), after: counter }),
  survey: fc.record({
    type: fc.constant('survey'),
    pool: fc.constant('default'),
    id: counter,
    excluded: blocks,
  }),
  stock: fc.record({
    type: fc.constant('stock'),
    pool: fc.constant('default'),
    id: counter,
    reserve: blocks,
    idle: blocks,
    moving: counter,
    cooling: counter,
    cooldownMs: counter,
    stranded: counter,
    held: counter,
    owned: counter,
  }),
  syncHash: fc.record(
    { type: fc.constant('syncHash'), hash, checkpoint: hash },
    { requiredKeys: ['type', 'hash'] },
  ),
  syncVector: fc.record({
    type: fc.constant('syncVector'),
    hash,
    vector: bytes,
    reply: fc.boolean(),
  }),
  syncUpdate: fc.record({ type: fc.constant('syncUpdate'), update: bytes, more: fc.boolean() }),
  syncSlice: fc.record({
    type: fc.constant('syncSlice'),
    slice: fc.constantFrom('', '0', 'abc'),
    hashes: fc.array(fc.oneof(hash, fc.constant('')), { minLength: 16, maxLength: 16 }),
  }),
  syncIds: fc.record({
    type: fc.constant('syncIds'),
    slice: fc.constantFrom('', '0', 'abc'),
    ids: fc.array(hash, { maxLength: 5 }),
    reply: fc.boolean(),
  }),
  heartbeat: fc.record({ type: fc.constant('heartbeat'), bootNonce: hash, isLast: fc.boolean() }),
  disowned: fc.constant({
    type: 'disowned',
    disowned: [{ member: 'a', start: 'x', signature: 'ab'.repeat(64) }],
  } as const),
  heartbeatReply: fc.record({ type: fc.constant('heartbeatReply'), bootNonce: hash }),
  collect: fc.record({ type: fc.constant('collect'), owner: member }),
  stillHeard: fc.record({ type: fc.constant('stillHeard'), owner: member }),
  checkpoint: fc.record({
    type: fc.constant('checkpoint'),
    generation: counter,
    id: hash,
    proof: fc.constantFrom([], [membership(0) as MembershipEntry]),
  }),
  checkpointRequest: fc.record({
    type: fc.constant('checkpointRequest'),
    id: hash,
    offset: counter,
  }),
  checkpointPart: fc.record({
    type: fc.constant('checkpointPart'),
    id: hash,
    offset: counter,
    total: counter,
    bytes,
  }),
  holdDown: fc.constant({
    type: 'holdDown',
    owner: `12D3KooW${'A'.repeat(44)}`,
    blocks: [{ record: '0123456789abcdef', leftMs: 86_400_000 }],
  } as const),
  pins: fc.constant({ type: 'pins', id: 'ab'.repeat(32), members: 'cd'.repeat(32) } as const),
  drains: fc.constant({
    type: 'drains',
    order: { sequence: 1, draining: ['a'], deleted: ['b'], by: 'c', signature: new Uint8Array(64) },
    leftMs: 1,
  } as const),
  cooldowns: fc.constant({
    type: 'cooldowns',
    blocks: [{ pool: 'p', prefix: '10.0.0.0/26', leftMs: 1 }],
  } as const),
  standDown: fc.constant({ type: 'standDown' } as const),
  pinsStored: fc.constant({ type: 'pinsStored', id: 'ab'.repeat(32) } as const),
  handOut: fc.constant({ type: 'handOut', pool: 'default', block: '10.0.0.0/26' } as const),
  stillUsed: fc.constant({ type: 'stillUsed', pool: 'default', prefix: '10.0.0.0/26' } as const),
};
const message = fc.oneof(...Object.values(messages));

/** Decodes a value that a peer has encoded without `encodeMessage`. */
const raw = (plain: unknown): string => {
  const result = decodeMessage(encode(plain));
  return result.ok ? 'ok' : result.error.message;
};

describe('a direct message', () => {
  it.each(Object.entries(messages))(
    'of type %s round-trips through the codec',
    async (_type, arbitrary) => {
      await fc.assert(
        fc.property(arbitrary, (sent) => {
          expect(must(decodeMessage(encodeMessage(sent)))).toEqual(sent);
        }),
        { numRuns: 40 },
      );
    },
  );

  it('with corrupted bytes is refused or decodes to a valid message, and never throws', async () => {
    const mutated = fc
      .tuple(message, fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 4 }))
      .map(([sent, changes]) => {
        const frame = Uint8Array.from(encodeMessage(sent));
        for (const [at, value] of changes) frame[at % frame.length] = value;
        return frame;
      });
    const truncated = fc.tuple(message, fc.nat()).map(([sent, at]) => {
      const frame = encodeMessage(sent);
      return frame.subarray(0, at % frame.length);
    });
    await fc.assert(
      fc.property(fc.oneof(mutated, truncated, fc.uint8Array({ maxLength: 300 })), (frame) => {
        const decoded = decodeMessage(frame);
        if (decoded.ok)
          expect(must(decodeMessage(encodeMessage(decoded.value)))).toEqual(decoded.value);
        else expect(decoded.error.message).toMatch(/^a (malformed )?message/);
      }),
      { numRuns: 1500 },
    );
  });

  it('that is malformed is refused with the name of the invalid field', () => {
    expect(raw({ type: 'resend', after: -1 })).toContain('at after');
    expect(raw({ type: 'resend', after: 1.5 })).toContain('at after');
    expect(raw({ type: 'resend', after: 1, more: 1 })).toContain('more');
    expect(raw({ type: 'resend' })).toContain('at after');
    expect(raw({ type: 'obey' })).toContain('at type');
    expect(raw({ type: 'syncHash', hash: 'AB'.repeat(32) })).toContain('at hash');
    expect(raw({ type: 'syncIds', slice: '', ids: new Uint8Array(33), reply: false })).toContain(
      'at ids',
    );
    expect(raw({ type: 'grant', record: new Uint8Array(3), counter: 1 })).toContain('at record');
    expect(raw({ type: 'heartbeat', bootNonce: '', isLast: false })).toContain('at bootNonce');
    expect(raw({ type: 'collect', owner: '0' })).toContain('at owner');
    expect(raw({ type: 'stillHeard', owner: '0' })).toContain('at owner');
    expect(raw([])).toContain('malformed');
    expect(
      raw({ type: 'request', pool: 'x'.repeat(64), length: 1, needed: true, inCounter: 1 }),
    ).toContain('at pool');
  });

  it('is refused if it is too long, too deeply nested, or declares a huge length', () => {
    expect(decodeMessage(new Uint8Array(maxFrameBytes).fill(0x81)).ok).toBe(false);
    expect(decodeMessage(Uint8Array.of(0x9b, 0, 0, 0, 1, 0, 0, 0, 0)).ok).toBe(false);
    expect(decodeMessage(Uint8Array.of(0x5b, 0, 0, 0, 1, 0, 0, 0, 0)).ok).toBe(false);
    expect(decodeMessage(new Uint8Array(maxFrameBytes + 1))).toMatchObject({
      error: { code: 'message-too-long' },
    });
  });

  it('with the maximum number of ids fits into a frame, and encoding an oversized one throws', () => {
    const ids = Array.from({ length: maxSyncIds }, () => 'ab'.repeat(32));
    const full: Message = { type: 'syncIds', slice: '', ids, reply: false };
    expect(must(decodeMessage(encodeMessage(full)))).toEqual(full);
    expect(() =>
      encodeMessage({ type: 'syncUpdate', update: new Uint8Array(maxFrameBytes), more: false }),
    ).toThrow(/over/);
  });

  it("has its human-readable text truncated to the receiver's limit", () => {
    const sent: Message = {
      type: 'refusal',
      pool: 'default',
      reason: 'quota',
      message: 'long '.repeat(1000),
      hint: { left: 0, better: [] },
    };
    expect(must(decodeMessage(encodeMessage(sent)))).toMatchObject({
      message: 'long '.repeat(200),
    });
  });

  it("cannot carry an update in the simulator's unencoded form", () => {
    expect(bytesOf(Uint8Array.of(1))).toEqual(Uint8Array.of(1));
    const plain = { entries: [] } as unknown as Parameters<typeof bytesOf>[0];
    expect(() => bytesOf(plain)).toThrow(/plain replica/);
  });
});
