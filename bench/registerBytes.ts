// What a write of a register costs in bytes, for an owner that traded with few and with many members: one block of
// the reserve is committed, and everything is encoded as it is sent and stored.
import { encodeMessage } from '../packages/core/src/codec/index.ts';
import type { Change, Estate, Guardian } from '../packages/core/src/estate/index.ts';
import { estateBytes } from '../packages/core/src/register/estateBytes.ts';
import {
  acceptorStep,
  type Body,
  bornRecord,
  type Cell,
  estateRules,
  openAcceptor,
  successor,
} from '../packages/core/src/register/index.ts';
import {
  createKey,
  createVerify,
  signerOf,
} from '../packages/node-agent/src/member/identity/keys/index.ts';
import { encodeRegister } from '../packages/node-agent/src/member/store/registerRow.ts';

const network = 'a'.repeat(64);
const nonce = 'c'.repeat(32);
const epoch = 5;
const verify = createVerify();

/** Bytes of one write and of what it leaves. */
export interface RegisterBytes {
  /** The value. */
  readonly value: number;
  /** To one guardian. */
  readonly ask: number;
  /** From one guardian. */
  readonly answer: number;
  /** On one guardian's disk. */
  readonly row: number;
  /** What a new guardian starts from: the whole value with the votes for it. */
  readonly seed: number;
}

function buildEstate(
  member: string,
  members: readonly Guardian[],
  blocks: number,
  grantPartners: number,
): Estate {
  const others = Array.from({ length: grantPartners }, () => createKey().member);
  const counters = Object.fromEntries(others.map((other) => [other, 3]));
  const holding = { pool: 'default', version: 4, record: 'b'.repeat(64) };
  const committed = Array.from({ length: blocks }, (_, at) => {
    return {
      ...holding,
      prefix: `10.64.${at >> 6}.${(at & 63) * 4}/30`,
      use: 'committed' as const,
    };
  });
  return {
    member,
    holdings: [...committed, { ...holding, prefix: '10.65.0.0/20', use: 'reserve' }],
    out: counters,
    in: counters,
    outbox: [],
    guardians: { epoch, members },
    bootNonce: nonce,
  };
}

/** Measures an owner with `blocks` open blocks that has exchanged grants in both directions with `grantPartners` members. */
export function registerBytes(blocks: number, grantPartners: number): RegisterBytes {
  const [owner, ...guardianKeys] = Array.from({ length: 5 }, createKey);
  const [guardianKey] = guardianKeys;
  if (owner === undefined || guardianKey === undefined) throw new Error('no keys');
  const { member } = owner;
  const members = guardianKeys.map((each) => ({ member: each.member, store: 'd'.repeat(32) }));
  const [guardian = { member: '', store: '' }] = members;
  const set = { epoch, members };
  const [ownerRules, rules] = [owner, guardianKey].map((key) =>
    estateRules(network, signerOf(key), verify),
  );
  if (ownerRules === undefined || rules === undefined) throw new Error('no rules');
  const cell: Cell<Estate> = {
    version: 9,
    mark: `${nonce}/8`,
    value: buildEstate(member, members, blocks, grantPartners),
  };
  const ballot = { counter: 10, proposer: member, bootNonce: nonce };
  const change: Change = { kind: 'commit', pool: 'default', block: '10.65.0.0/30' };
  const step = { changes: [change], mark: `${nonce}/10` };
  const next = successor(ownerRules, cell, step);
  if (next === undefined) throw new Error('the change does not apply');
  const digest = ownerRules.digest(member, epoch, next);
  const signature = ownerRules.sign({ kind: 'proposal', owner: member, epoch, ballot, digest });
  const parent = ownerRules.digest(member, epoch, cell);
  const body: Body<Estate, Change> = { kind: 'step', parent, step };
  const registerRef = { owner: member, epoch };
  const ask = { ...registerRef, type: 'accept' as const, ballot, digest, signature, body };
  const initialRecord = { ...bornRecord(rules, member, guardian, cell, epoch), set, previous: set };
  const acceptResult = acceptorStep(rules, openAcceptor<Estate, Change>(initialRecord), {
    type: 'ask',
    from: member,
    ask,
  });
  const [sendEffect] = acceptorStep(rules, acceptResult.state, { type: 'persisted' }).effects;
  const [persistEffect] = acceptResult.effects;
  if (persistEffect?.type !== 'persist' || sendEffect?.type !== 'send')
    throw new Error('the write was refused');
  if (sendEffect.message.type !== 'accepted')
    throw new Error(`the answer is ${sendEffect.message.type}`);
  const vote = { guardian, signature: sendEffect.message.signature };
  const stop = { ...next, next: { epoch: epoch + 1, members } };
  const seed = { from: set, stop, ballot, votes: [vote, vote, vote] };
  return {
    value: estateBytes(next.value).length,
    ask: encodeMessage({ type: 'register', ask }).length,
    answer: encodeMessage({ type: 'registerAnswer', answer: sendEffect.message }).length,
    row: encodeRegister(persistEffect.record).text.length,
    seed: encodeMessage({ type: 'register', ask: { ...registerRef, type: 'seed', seed } }).length,
  };
}
