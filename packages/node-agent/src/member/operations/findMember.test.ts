import type { MemberBody } from '@hedgerow/core/internal/entries';
import { describe, expect, it } from 'vitest';
import { findMember } from './findMember.ts';

type Known = Parameters<typeof findMember>[0];

/** Members by id, with their names; `gone` have left. */
function known(
  names: Readonly<Record<string, string>>,
  gone: readonly string[] = [],
  { silent = [], revoked = [] }: { silent?: readonly string[]; revoked?: readonly string[] } = {},
): Known {
  const members = new Map(
    Object.entries(names).map(([member, name]) => [member, { member, name } as MemberBody]),
  );
  const registers = { isGone: (member: string) => gone.includes(member) };
  const admissions = {
    members: () => [...members.keys(), ...silent],
    wasAdmitted: (member: string) =>
      members.has(member) || [...silent, ...revoked].includes(member),
  };
  const replica = { members, registers, admissions };
  return { state: { key: { member: 'Kself' } }, env: { replica } };
}

const three = { Kself: 'alder', Kab1: 'birch', Kab2: 'cedar' };

function found(text: string, among: Known = known(three)): string {
  const result = findMember(among, text);
  return result.ok ? result.value : result.error.code;
}

describe('findMember', () => {
  it('finds a member by its id, its name, or a unique prefix of its id', () => {
    expect(found('Kab1')).toBe('Kab1');
    expect(found('cedar')).toBe('Kab2');
    expect(found('Kab1', known({ Kself: '', Kab1: '', Kab12: 'Kab1' }))).toBe('Kab1');
    expect(found('Kb', known({ Kself: '', Kb1: 'x' }))).toBe('Kb1');
    expect(found('Kab')).toBe('ambiguous');
  });

  it('finds a member without an announcement by its id, and a revoked one only by its full id', () => {
    const among = known(three, [], { silent: ['Kc1'], revoked: ['Kd1'] });
    expect(['Kc1', 'Kc', 'Kd1', 'Kd'].map((text) => found(text, among))).toEqual([
      'Kc1',
      'Kc1',
      'Kd1',
      'unknown-member',
    ]);
  });

  it('refuses an unknown name, and lists the known members', () => {
    expect(found('')).toBe('unknown-member');
    expect(found('elder')).toBe('unknown-member');
    expect(findMember(known(three), 'elder')).toMatchObject({
      error: { message: expect.stringContaining('Known hosts: birch (Kab1), cedar (Kab2).') },
    });
    expect(findMember(known({ Kself: 'alder' }), 'elder')).toMatchObject({
      error: { message: expect.stringContaining('Known hosts: none besides this one.') },
    });
  });

  it('gives the ids of the members that announce a rewritten name, and selects none', () => {
    expect(findMember(known({ ...three, Kt: '--' }), '東京')).toMatchObject({
      error: { code: 'unknown-member', message: expect.stringMatching(/as "--".*: Kt\./) },
    });
  });

  it("refuses this node's own name or id", () => {
    expect(found('alder')).toBe('self');
    expect(found('Ks')).toBe('self');
  });

  it('refuses a name that several members have or had', () => {
    const twice = { Kself: 'alder', Ka: 'birch', Kb: 'birch' };
    expect(found('birch', known(twice))).toBe('ambiguous');
    expect(found('birch', known(twice, ['Ka']))).toBe('ambiguous');
    expect(findMember(known(twice, ['Ka']), 'birch')).toMatchObject({
      error: { message: expect.stringMatching(/removed had this name \(Ka\).* now \(Kb\)/) },
    });
    expect(found('Kb', known(twice, ['Ka']))).toBe('Kb');
    expect(found('alder', known({ Kself: 'alder', Ka: 'alder' }, ['Ka']))).toBe('ambiguous');
    expect(found('birch', known(twice, ['Ka', 'Kb']))).toBe('ambiguous');
    expect(found('birch', known({ Kself: 'alder', Ka: 'birch' }, ['Ka']))).toBe('Ka');
  });
});
