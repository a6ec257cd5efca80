import { describe, expect, it } from 'vitest';
import { fakeSigner, fakeVerify } from '../../crypto/index.ts';
import { recordId, signRecord } from '../../entries/idsAndSignatures.ts';
import { type Estate, firstEstate, mostTraded } from '../../estate/index.ts';
import { genesisHoldings, genesisRecords, networkIdOf } from '../../membership/genesis.ts';
import type { Genesis } from '../../membership/types.ts';
import { createLedger, createPlainReplica } from '../../replica/index.ts';
import { type Env, type Input, type Message, maxCensusItems } from '../contract/index.ts';
import { step, waitingOf } from '../reducer/index.ts';
import { createNode } from '../state/index.ts';

const pool = { name: 'default', prefix: '10.0.0.0/14', blockLength: 26, subnet: 'pool' } as const;
const founder = 'a';
const genesis: Genesis = {
  cluster: 'test',
  nonce: '0'.repeat(32),
  pools: [pool],
  founders: [
    { member: founder, prefixes: [{ pool: pool.name, prefix: pool.prefix }] },
    ...['b', 'm7', 'new'].map((member) => ({ member, prefixes: [] })),
  ],
  authorities: [founder],
};

/** Grant counters for `count` members. */
function counters(count: number): Estate['out'] {
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [`m${at}`, 1]));
}

/** A started node with this estate. `take` returns the messages that it sends. */
function nodeOf(member: string, past: Partial<Estate>) {
  const network = networkIdOf(genesis);
  const verify = fakeVerify;
  const roots = genesisRecords(genesis);
  const ledger = createLedger({ network, roots, verify, trust: genesis });
  const replica = createPlainReplica({ network, member, storeId: 's', verify, ledger });
  const estate = { ...firstEstate(member, genesisHoldings(genesis, member)), ...past };
  const register = { ballot: { counter: 0, proposer: member, bootNonce: '' }, estate };
  const state = createNode({ member, genesis, register, store: 's' });
  let nowMs = 1_000;
  const signer = fakeSigner(member);
  const env = (): Env => ({ nowMs, random: () => 0.5, signer, verify, replica });
  const take = (input: Input): readonly { to: string; message: Message }[] => {
    return step(state, input, env()).effects.flatMap((effect) => {
      if (effect.type === 'persist') return take({ type: 'persisted', write: effect.write });
      return effect.type === 'send' ? [{ to: effect.to, message: effect.message }] : [];
    });
  };
  take({ type: 'start', register, bootNonce: 'n', isAlone: true });
  nowMs += 10_000;
  take({ type: 'tick' });
  expect(state.booted).toBe(true);
  return { state, take, env };
}

const request = {
  type: 'request',
  pool: pool.name,
  length: 26,
  needed: true,
  inCounter: 0,
} as const;

describe("the limit on a register's grant partners", () => {
  it('makes a donor refuse a new partner, and state the limit', () => {
    const { take } = nodeOf(founder, { out: counters(mostTraded) });
    take({ type: 'connected', peer: 'new' });
    const [answer] = take({ type: 'message', from: 'new', message: request });
    expect(answer).toMatchObject({ to: 'new', message: { type: 'refusal', reason: 'quota' } });
    expect(answer?.message).toMatchObject({ message: expect.stringContaining(`${mostTraded}`) });
  });

  it('lets a donor keep granting to existing partners', () => {
    const { take } = nodeOf(founder, { out: counters(mostTraded) });
    take({ type: 'connected', peer: 'm7' });
    const asked = { ...request, inCounter: 1 };
    const said = take({ type: 'message', from: 'm7', message: asked });
    expect(said.map(({ message }) => message.type)).toContain('grant');
  });

  it('counts a member once, even if grants went in both directions', () => {
    const most = counters(mostTraded - 1);
    const { take } = nodeOf(founder, { out: most, in: most });
    take({ type: 'connected', peer: 'new' });
    const said = take({ type: 'message', from: 'new', message: request });
    expect(said.map(({ message }) => message.type)).toContain('grant');
  });

  it('keeps a requester from asking a new partner, and appears as the reason for waiting', () => {
    const { state, take, env } = nodeOf('b', { in: counters(mostTraded) });
    const asked = (input: Input): readonly string[] =>
      take(input).flatMap(({ to, message }) => (message.type === 'request' ? [to] : []));
    asked({ type: 'connected', peer: 'new' });
    expect(asked({ type: 'wanted', pool: pool.name })).toEqual([]);
    const space = waitingOf(state, env()).find(({ code }) => code === 'space');
    expect(space).toMatchObject({ args: { partnerLimit: mostTraded } });
  });

  it('lets a requester keep asking existing partners', () => {
    const { take } = nodeOf('b', { in: counters(mostTraded) });
    const said = ['new', 'm7'].flatMap((peer) => take({ type: 'connected', peer }));
    said.push(...take({ type: 'wanted', pool: pool.name }));
    const asked = said.filter(({ message }) => message.type === 'request');
    expect(asked.map(({ to }) => to)).toEqual(['m7']);
  });
});

it('a node accepts no grant while it has as many holdings as a census reply can list', () => {
  const [root] = genesisRecords(genesis);
  if (root === undefined) throw new Error('the genesis gives nothing to anybody');
  const body = { ...root, version: 2, owner: 'b', predecessors: [recordId(root)] };
  const record = signRecord(fakeSigner(founder), {
    ...body,
    prefix: '10.3.0.64/26',
    kind: 'grant',
  });
  const holdings = Array.from({ length: maxCensusItems }, (_, at) => ({
    pool: pool.name,
    prefix: `10.${at >> 9}.${(at >> 1) & 255}.${(at & 1) * 128}/26`,
    version: 2,
    record: at.toString(16).padStart(64, '0'),
    use: 'resting' as const,
  }));
  const answers = [holdings, holdings.slice(1)].map((held) => {
    const { take } = nodeOf('b', { holdings: held });
    take({ type: 'connected', peer: founder });
    const grant = { type: 'grant', record, counter: 1 } as const;
    return take({ type: 'message', from: founder, message: grant }).map(({ message }) => message);
  });
  expect(answers[0]).toEqual([]);
  expect(answers[1]).toContainEqual(expect.objectContaining({ type: 'ack', counter: 1 }));
});
