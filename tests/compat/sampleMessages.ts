// For `record.ts`: a message of each type for which the codec has no generator, with all optional fields. Grants, which need a
// signed record, are exchanged in the upgrade test.

const hash = 'ab'.repeat(32);
const member = `12D3KooW${'A'.repeat(44)}`;
const bootNonce = 'cd'.repeat(16);
const signature = new Uint8Array(64).fill(7);
const payload = Uint8Array.of(1, 2, 3);
const piece = { pool: 'default', prefix: '10.45.0.8/29' };
const stuck = { member, epoch: 2, store: 'store', signature };
const census = { owners: [member], stuck: [stuck] };
const disowned = [{ member, start: bootNonce, signature: 'ef'.repeat(64) }];

/** The members that the drain orders below cordon, by naming them twice. */
export const cordoned: readonly string[] = [member];

/** Plain data: the release that is recorded checks them. */
export const sampleMessages: readonly object[] = [
  {
    type: 'hello',
    network: `sha256:${hash}`,
    bootNonce,
    hash,
    about: { epoch: 2, taken: 3, given: 4, durableSerial: 5 },
    proof: payload,
    isSmall: true,
    asks: true,
    isCopied: true,
    awaitsOperator: true,
    disowned,
    checkpoint: hash,
  },
  {
    type: 'request',
    pool: 'default',
    length: 29,
    needed: true,
    inCounter: 1,
    denies: 2,
    block: piece.prefix,
    isWaiting: true,
    floor: 1,
  },
  { type: 'survey', pool: 'default', id: 1, excluded: [piece.prefix] },
  {
    type: 'stock',
    pool: 'default',
    id: 1,
    reserve: [piece.prefix],
    idle: [piece.prefix],
    moving: 1,
    cooling: 2,
    cooldownMs: 3,
    stranded: 4,
    held: 5,
    owned: 6,
  },
  {
    type: 'names',
    bindings: [{ ...piece, version: 1, key: 'ab', sinceMs: 2, releasedAtMs: 3, isHeldDown: true }],
    hash,
  },
  { type: 'checkpoint', generation: 1, id: hash, proof: [] },
  { type: 'checkpointRequest', id: hash, offset: 3 },
  { type: 'checkpointPart', id: hash, offset: 3, total: 6, bytes: payload },
  { type: 'ack', counter: 1, update: payload, isLeaving: true },
  { type: 'resend', after: 1 },
  { type: 'syncHash', hash, checkpoint: hash },
  { type: 'syncVector', hash, vector: payload, reply: true },
  { type: 'syncUpdate', update: payload, more: false },
  { type: 'syncSlice', slice: 'a', hashes: Array.from({ length: 16 }, () => hash) },
  { type: 'syncIds', slice: 'a', ids: [hash], reply: false },
  { type: 'heartbeat', bootNonce, isLast: false },
  { type: 'heartbeatReply', bootNonce },
  { type: 'collect', owner: member },
  { type: 'stillHeard', owner: member },
  { type: 'holdDown', owner: member, blocks: [{ record: hash.slice(0, 16), leftMs: 1 }] },
  { type: 'stillUsed', ...piece },
  { type: 'disowned', disowned },
  { type: 'pins', id: hash, members: hash },
  { type: 'pinsStored', id: hash },
  { type: 'standDown' },
  {
    type: 'drains',
    order: { sequence: 1, draining: [member], deleted: [], by: member, signature },
    leftMs: 1,
  },
  {
    type: 'drains',
    order: { sequence: 2, draining: [member, member], deleted: [], by: member, signature },
    leftMs: 1,
  },
  { type: 'cooldowns', blocks: [{ ...piece, leftMs: 1 }] },
  { type: 'census', ...census, orders: [{ member, heir: member, by: member, signature }] },
  {
    type: 'censusAnswer',
    ...census,
    isShut: true,
    own: stuck,
    consent: signature,
    held: [piece],
    leaving: [{ ...piece, to: member }],
    additions: [],
    dealings: [{ member, out: 1, given: 2, taken: 3 }],
    owned: hash,
    problem: 'none',
  },
  {
    type: 'refusal',
    pool: 'default',
    reason: 'quota',
    message: 'no',
    hint: { left: 1, better: [member] },
    acknowledged: 1,
    block: piece.prefix,
  },
];
