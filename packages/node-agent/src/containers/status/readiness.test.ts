import { waiting } from '@hedgerow/core/internal/diagnostics';
import { describe, expect, it } from 'vitest';
import { statusOf } from '../../member/status/reports.ts';
import { node } from '../../member/status/testParts.ts';
import { readinessOf } from './readiness.ts';

describe('the readiness report for plugins', () => {
  const status = { ...statusOf(node()), waiting: [], alarms: [] };
  const space = { code: 'space', pool: 'six', message: 'for a block of six' } as const;

  it("separates a pool's lack of space from the node's other problems", () => {
    const both = [space, { code: 'storage', message: 'for the disk' } as const];
    expect(readinessOf(node(), { ...status, state: 'ready', waiting: both })).toEqual({
      ready: true,
      confirmed: true,
      reasons: ['for the disk'],
      pools: { default: {}, six: { reason: 'for a block of six' } },
    });
  });

  it('marks a pool as blocked if the reason is a missing quorum', () => {
    const cutOff = waiting('space', 'no-quorum', { pool: 'six', free: 0 });
    const { pools } = readinessOf(node(), { ...status, state: 'isolated', waiting: [cutOff] });
    expect(pools.six).toEqual({ reason: cutOff.message, isBlocked: true });
  });

  describe('while other hosts are off', () => {
    const failed = (target: string, fault = 'no-answer') =>
      waiting('connection', 'failed', { target, fault, detail: fault });
    const start = waiting('start', 'confirmation', { members: ['Kb'] });
    function told(...entries: ReturnType<typeof statusOf>['waiting']) {
      const parts = node();
      const members = parts.env.replica.members as Map<string, unknown>;
      members.set('Kb', { name: 'h1', dial: ['/ip4/192.0.2.1/tcp/4710'] });
      members.set('Kc', { name: 'h3', dial: [] });
      return readinessOf(parts, { ...status, state: 'joining', waiting: entries });
    }

    it('names the unreachable host, and suggests no forget while the recovery plan has none', () => {
      const { reasons, pools } = told(
        waiting('start', 'offline-expired', { time: 'noon' }),
        start,
        waiting('space', 'no-quorum', { pool: 'six', free: 0 }),
        waiting('connection', 'all-moved', {}),
        failed('/ip4/192.0.2.1/tcp/4710'),
        failed('Kb'),
      );
      expect(reasons).toEqual([
        'this host cannot reach h1 (192.0.2.1). Start h1. If it runs or is permanently off, run `hedgerow doctor`',
      ]);
      expect(pools.six).toEqual({ reason: reasons[0], isBlocked: true });
    });

    it('names the missing host if a running node has no reachable donor', () => {
      const parts = node();
      (parts.env.replica.members as Map<string, unknown>).set('Kb', { name: 'h1', dial: [] });
      const args = { pool: 'six', free: 0, donors: 'unreachable', answers: [] } as const;
      const entries = [waiting('space', 'requesting', args), failed('Kb')];
      const { pools } = readinessOf(parts, { ...status, state: 'isolated', waiting: entries });
      expect(pools.six?.reason).toMatch(/^this host cannot reach h1\. Start h1\./);
    });

    it('names several unreachable hosts without suggesting a forget, and keeps unrelated reasons', () => {
      const clock = waiting('start', 'offline-clock', { time: 'noon' });
      expect(told(clock, start, failed('Kb'), failed('Kc')).reasons).toEqual([
        expect.stringMatching(/h1 \(192.0.2.1\), h3\. Start them.*`hedgerow doctor`$/),
        clock.message,
      ]);
    });

    it('suggests no forget for a host that answers, or that this node does not need', () => {
      expect(told(start, failed('Kb', 'wrong-key')).reasons.join()).not.toContain('forget');
      expect(told(failed('Kb')).reasons.join()).not.toContain('forget');
    });
  });

  it('shows a leaving node as not ready, and an isolated node as ready', () => {
    expect(readinessOf(node(), { ...status, state: 'leaving' })).toMatchObject({
      ready: false,
      confirmed: true,
      reasons: ['leaving'],
    });
    expect(readinessOf(node(), { ...status, state: 'isolated' }).ready).toBe(true);
  });

  it("gives the alarm as each pool's reason while the node is in quarantine", () => {
    const alarms = [{ code: 'clone', message: 'a copy runs' } as const];
    const told = (state: 'quarantined' | 'ready') =>
      readinessOf(node({ quarantined: true }), { ...status, state, alarms, waiting: [space] });
    const stopped = {
      ready: false,
      confirmed: true,
      reasons: ['a copy runs', 'quarantined'],
      pools: { default: { reason: 'a copy runs' }, six: { reason: 'a copy runs' } },
    };
    expect(told('quarantined')).toEqual(stopped);
    // Its run directory was wiped, and it goes on with other blocks until these are full.
    expect(told('ready')).toEqual({ ...stopped, ready: true, reasons: ['a copy runs'] });
  });
});
