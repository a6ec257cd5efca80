import { expect, test } from 'vitest';
import { createDebouncer } from './debouncer.ts';
import { viewOf } from './testCluster.ts';

/** What is shown of these verdicts, which are 15 s apart, on a Node whose condition has this reason. */
function shown(reason: string | undefined, codes: readonly string[]): readonly string[] {
  const problem = reason === undefined ? undefined : { type: '', status: '', reason };
  const nodes = new Map(
    [...viewOf([], ['a']).nodes].map(([name, node]) => [name, { ...node, problem }]),
  );
  const debouncer = createDebouncer();
  return codes.map((code, at) => {
    const verdict = code === 'healthy' ? code : { code, message: '' };
    return debouncer.settle(new Map([['a', verdict]]), nodes, 15_000 * at).has('a') ? code : '';
  });
}

const times = (count: number, code: string): string[] => Array(count).fill(code);

test("a Node's problem is reported only after a grace period, and its recovery immediately", () => {
  const codes = ['agent-down', 'no-allocation', 'agent-down', 'healthy', 'agent-down'];
  expect(shown('HedgerowHasNoProblem', codes)).toEqual(['', '', 'agent-down', 'healthy', '']);
});

test.each([undefined, 'HedgerowNoMember'])(
  'a new Node with the reason %s shows no stage of a slow start',
  (reason) => {
    const stages = ['not-checked', 'no-member', 'agent-down', 'no-allocation', 'network-unused'];
    const codes = [...stages.flatMap((code) => times(4, code)), 'healthy'];
    expect(shown(reason, codes).join('')).toBe('healthy');
  },
);

test.each([
  ['network-unused', 4],
  ['no-route', 2],
])('a new Node shows %s after %i checks', (code, count) => {
  expect(shown(undefined, times(9, code)).indexOf(code)).toBe(count);
});
