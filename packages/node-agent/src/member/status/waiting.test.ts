import { waiting } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import type { Parts } from '../runtime/parts.ts';
import type { DialFault } from '../transport/types.ts';
import { answeringMembers, markAsConnecting, waitingForDials } from './waiting.ts';

type Dial = Parameters<typeof waitingForDials>[0][number];

function dial(member: string, code: DialFault): Dial {
  return { member, addresses: [], connected: false, failures: 1, refusal: { code, message: code } };
}

const told = (...dials: readonly Dial[]) => waitingForDials(dials);

it('status suggests that the members have moved only if none answers at its known address', () => {
  const [birch, cedar] = [dial('birch', 'unreachable'), dial('cedar', 'no-answer')];
  expect(told(birch, cedar)).toMatchObject([
    { cause: 'all-moved' },
    { cause: 'failed', args: { target: 'birch', fault: 'unreachable' } },
    { cause: 'failed', args: { target: 'cedar', fault: 'no-answer' } },
  ]);
  expect(told(birch, dial('cedar', 'refused'))).toHaveLength(2);
  expect(told(birch, { ...cedar, connected: true })).toHaveLength(1);
});

it('status reports no failed connection once all other members have left', () => {
  expect(waitingForDials([dial('birch', 'unreachable')], true)).toEqual([]);
});

it('status shows a missing guardian as still connecting until a dial has failed', () => {
  const missing = waiting('guardians', 'unreachable', { members: ['birch'] });
  const failed = dial('birch', 'no-answer');
  const first = { ...failed, failures: 0, refusal: undefined };
  expect(markAsConnecting([first], missing).cause).toBe('connecting');
  expect(markAsConnecting([failed], missing)).toBe(missing);
  expect(markAsConnecting([], missing)).toBe(missing);
});

it('a member counts as running only if its own agent refused or attempted a connection', () => {
  const running = ['wrong-key', 'other-version', 'other-network', 'not-admitted'] as const;
  const others = ['refused', 'no-answer', 'unreachable', 'wrong-identity', 'not-hedgerow'] as const;
  const dials = [...running, ...others].map((code) => dial(code, code));
  const parts = {
    transport: { dials: () => [...dials, dial('revoked and off', 'not-admitted')] },
    shell: {
      state: { refusedDialsAtMs: new Map([['revoked and running', 0]]), nonMembers: new Map() },
    },
    env: { nowMs: 1, replica: { admissions: { isRevoked: (id: string) => /^revoked/.test(id) } } },
  } as unknown as Parts;
  expect([...answeringMembers(parts).keys()]).toEqual([...running, 'revoked and running']);
});
