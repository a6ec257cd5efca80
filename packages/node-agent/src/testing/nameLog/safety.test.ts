import { expect, it } from 'vitest';
import { NameLogSafetyChecker } from './safety.ts';

/** Of two voters, b alone applies entry 2. Then a applies it as the only voter. Returns the violations. */
function redecide(departed: readonly string[], address: string): readonly string[] {
  const violations: string[] = [];
  const replica = {
    registers: { isGone: (member: string) => departed.includes(member) },
    admissions: { isRevoked: () => false },
  };
  const [a, b] = ['a', 'b'].map((member) => ({ member, name: member, replica }));
  const violated = (invariant: string) => violations.push(invariant);
  const safety = new NameLogSafetyChecker({
    nodes: [a, b],
    say() {},
    excuse() {},
    violated,
  } as never);
  const apply = (node: unknown, index: number, voters: string[], held: string) => {
    const table = { list: () => [{ name: 'laptop', address: held }] };
    safety.observe({
      node,
      rows: new Map(),
      names: { status: () => ({ index, voters, rivals: [] }), table },
    } as never);
  };
  apply(a, 1, ['a', 'b'], '10.0.0.2');
  apply(b, 2, ['a', 'b'], '10.0.0.3');
  apply(a, 2, ['a'], address);
  return violations;
}

it('the name log checker lets a census change the voters of an entry that only a departed member applied', () => {
  expect(redecide(['b'], '10.0.0.3')).toEqual([]);
});

it('the name log checker reports a census that loses a binding which only a departed member applied', () => {
  expect(redecide(['b'], '10.0.0.2')).toEqual(['S23']);
});

it('the name log checker reports two current members that apply one entry with different voters', () => {
  expect(redecide([], '10.0.0.3')).toEqual(['S23']);
});

/**
 * The voters are a and b. After b and c are force-forgotten, a marks its table as unverified, and then contradicts an
 * earlier answer. Before that, a has voted for the voters `proposed`, if any. Returns the violations.
 */
function loseHalf(
  guardianOfB: string,
  continuesAlone: boolean,
  proposed: readonly string[] = [],
): readonly string[] {
  const violations: string[] = [];
  const isGone = (member: string): boolean => member !== 'a';
  const latest = () => ({ members: [{ member: guardianOfB }] });
  const replica = {
    registers: { isGone, isOverridden: isGone, latest, hasKept: () => false },
    admissions: { isRevoked: () => false },
  };
  const nodes = [...'abc'].map((member) => ({
    member,
    name: member,
    replica,
    isGone: isGone(member),
  }));
  const violated = (_: string, what: string) => violations.push(what);
  const safety = new NameLogSafetyChecker({ nodes, say() {}, excuse() {}, violated } as never);
  const row = { kind: 'voters', voters: proposed.map((member) => ({ member })) };
  const accepted = { entry: { index: 2, rows: proposed.length > 0 ? [row] : [] } };
  const rows = new Map([['head', JSON.stringify({ accepted })]]);
  const apply = (node: unknown, status: object) => {
    const names = { status: () => ({ ...status, rivals: [] }), table: { list: () => [] } };
    safety.observe({ node, names, rows } as never);
  };
  apply(nodes[0], { index: 1, voters: ['a', 'b'] });
  if (continuesAlone) apply(nodes[1], { index: 2, voters: ['b'] });
  apply(nodes[0], { index: 2, voters: ['a'], isUnverified: true });
  safety.reportContradiction('a name is lost');
  return violations;
}

it('the name log checker excuses a lost name only if a force-forgotten voter had continued the log alone', () => {
  expect(loseHalf('c', true)).toEqual([]);
  expect(loseHalf('c', false)).toEqual(['a name is lost']);
});

it("the name log checker reports an unverified table if the lost voter's guardian has survived", () => {
  expect(loseHalf('a', true)).toEqual([expect.stringContaining('is unverified'), 'a name is lost']);
});

it('the name log checker accepts an unverified table after an undecided change of the voters only if most new voters are lost', () => {
  expect(loseHalf('a', false, ['a', 'b', 'c'])).toEqual(['a name is lost']);
  expect(loseHalf('a', false, ['a', 'c'])).toContainEqual(expect.stringContaining('is unverified'));
});
