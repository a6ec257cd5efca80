import { must, ok } from '@hedgerow/core';
import { describe, expect, it } from 'vitest';
import { createKey, signerOf, signKeyRing } from '../identity/keys/index.ts';
import type { OpenedState } from '../store/index.ts';
import { addTokenKey, PreSharedKeys } from './preSharedKeys.ts';

const network = `sha256:${'0'.repeat(64)}`;
const operator = createKey();

const other = createKey();

interface Node {
  readonly keys: PreSharedKeys;
  readonly state: OpenedState;
  /** The members that an authority has revoked. */
  readonly revoked: Set<string>;
  /** The same disk, after a restart. */
  readonly again: () => PreSharedKeys;
}

/** The keys of a node for which `operator` and `other` may change them. */
function node(self = operator): Node {
  const notes: Record<string, string | undefined> = {};
  const store = {
    identity: { network, psk: new Uint8Array(32) },
    note: (name: string) => ok(notes[name]),
    putNotes: (more: Record<string, string | undefined>) => ok(void Object.assign(notes, more)),
  };
  const revoked = new Set<string>();
  const members = [operator.member, other.member];
  const admissions = {
    members: () => members,
    mayOrder: (member: string) => members.includes(member) && !revoked.has(member),
  };
  const registers = { isGone: () => false };
  const state = { store, key: self } as unknown as OpenedState;
  const parts = { state, env: { replica: { admissions, registers } }, log: {} };
  const again = (): PreSharedKeys =>
    must(PreSharedKeys.open(parts as unknown as Parameters<typeof PreSharedKeys.open>[0]));
  return { keys: again(), state, revoked, again };
}

/** Whether the node accepts a key ring of this generation. */
function hears(at: PreSharedKeys, generation: number, by = operator): boolean {
  const ring = { generation, keys: [new Uint8Array(32).fill(generation % 251)] };
  return at.receiveKeyRing('somebody', signKeyRing(signerOf(by), network, ring));
}

/** The two nodes exchange their key rings. */
function meet(one: PreSharedKeys, two: PreSharedKeys): void {
  if (one.encodedRing !== undefined) two.receiveKeyRing('one', one.encodedRing);
  if (two.encodedRing !== undefined) one.receiveKeyRing('two', two.encodedRing);
}

it('a node accepts new pre-shared keys only from an operator, and rejects an old or far too high generation', () => {
  const { keys } = node();
  expect(hears(keys, 1, createKey())).toBe(false);
  expect([2 ** 53 - 1, 5000, 3, 2, 900].map((generation) => hears(keys, generation))).toEqual([
    false,
    false,
    true,
    false,
    true,
  ]);
  must(keys.rotate(false));
  expect(keys.keys).toHaveLength(2);
});

describe('a key rotation whose operator has since been revoked', () => {
  it('cannot end until another operator restarts it, because the revoked one knows the new key', () => {
    const [thief, honest] = [node(other), node()];
    must(thief.keys.rotate(false));
    meet(thief.keys, honest.keys);
    const [known] = honest.keys.keys;
    honest.revoked.add(other.member);
    expect(honest.keys.rotate(true)).toMatchObject({ error: { code: 'key-change' } });
    must(honest.keys.rotate(false));
    // A member that was offline has only the key from before the rotation.
    expect(honest.keys.keys.slice(1)).toEqual([known, new Uint8Array(32)]);
    must(honest.keys.rotate(true));
    expect(honest.keys.keys).not.toContainEqual(known);
  });

  it('is known to have reached a member once that member sends the same keys, despite the revoked signer', () => {
    const [thief, one, two] = [node(other), node(), node()];
    must(thief.keys.rotate(false));
    for (const { keys } of [one, two]) meet(thief.keys, keys);
    one.revoked.add(other.member);
    expect(one.keys.isKnownTo('two')).toBe(false);
    meet(one.keys, two.keys);
    expect(one.keys.isKnownTo('two')).toBe(true);
  });

  it('is not adopted by a new member, whose own rotation still supersedes it', () => {
    const [thief, old, newcomer] = [node(other), node(), node()];
    must(thief.keys.rotate(false));
    must(thief.keys.rotate(true));
    meet(thief.keys, old.keys);
    for (const { revoked } of [old, newcomer]) revoked.add(other.member);
    meet(old.keys, newcomer.keys);
    expect(newcomer.keys.encodedRing).toBeUndefined();
    must(newcomer.keys.rotate(false));
    meet(newcomer.keys, old.keys);
    expect(old.keys.encodedRing).toEqual(newcomer.keys.encodedRing);
  });
});

describe('the pre-shared key in a token that an existing member receives', () => {
  const given = new Uint8Array(32).fill(7);

  it("is kept beside the member's own keys until a peer confirms them, because the token may be older", () => {
    const [one, two] = [node(), node()];
    must(one.keys.rotate(false));
    meet(one.keys, two.keys);
    const before = two.keys.keys;
    expect(must(addTokenKey(two.state, given))).toBe(true);
    const started = two.again();
    expect(started.keys).toEqual([...before, given]);
    meet(one.keys, started);
    expect(started.keys).toEqual(before);
    expect(two.again().keys).toEqual(before);
  });

  it('changes nothing if the member already has it', () => {
    const { state, keys } = node();
    expect(must(addTokenKey(state, new Uint8Array(32)))).toBe(false);
    expect(keys.keys).toHaveLength(1);
  });
});

it('a node replies with its pre-shared keys only to a member that sends an earlier generation', () => {
  const [{ keys: first }, { keys: second }] = [node(), node(other)];
  must(first.rotate(false));
  meet(first, second);
  const open = second.encodedRing as Uint8Array;
  expect(first.ringIfNewerThan(open)).toBe(undefined);
  must(first.rotate(true));
  const ended = first.ringIfNewerThan(open) as Uint8Array;
  expect(second.ringIfNewerThan(ended)).toBe(undefined);
  second.receiveKeyRing(operator.member, ended);
  expect(second.keys).toHaveLength(1);
});
