import { ok, refuse } from '@hedgerow/core';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { loopDelays } from '../../support/loopDelay.ts';
import { Redialer, type RedialOptions } from './redial.ts';
import type { DialFault } from './types.ts';

const place = '/ip4/192.0.2.1/tcp/4710';
const minute = 60_000;

/** A redialer in a world where dials end as told; `attempts` are the times at which it dialled. */
function world(
  outcome: (address: string) => DialFault | string,
  given: Partial<RedialOptions> = {},
) {
  const attempts: number[] = [];
  const faults: string[] = [];
  const connected = new Set<string>();
  let underway = 0;
  let most = 0;
  const dial: RedialOptions['dial'] = async ([address]) => {
    attempts.push(performance.now());
    underway += 1;
    most = Math.max(most, underway);
    await new Promise((resolve) => setTimeout(resolve, 100));
    underway -= 1;
    const end = outcome(String(address));
    if (!end.startsWith('member')) return refuse(end as DialFault, end);
    connected.add(end);
    redialer.connected(end);
    return ok(end);
  };
  const redialer = new Redialer({
    self: 'member-m',
    dial,
    isConnected: (member) => connected.has(member),
    freeSlot: () => true,
    onFault: (_where, { code }) => faults.push(code),
    random: () => 0.5,
    ...given,
  });
  return { attempts, faults, connected, redialer, mostAtOnce: () => most };
}

describe('the redialer', () => {
  beforeEach(() => {
    vi.useFakeTimers();
    vi.spyOn(loopDelays, 'within').mockReturnValue([]);
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  it('doubles its pause after each failure, up to 30 s, and reports the reason once', async () => {
    const { attempts, faults, redialer } = world(() => 'refused');
    redialer.addBootstrap(place, undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(10 * minute);
    const pauses = attempts.slice(1).map((at, i) => Math.round(at - (attempts[i] ?? 0)));
    expect(pauses.slice(0, 9)).toEqual([288, 475, 850, 1600, 3100, 6100, 12100, 22600, 22600]);
    expect(attempts.length).toBeLessThan(40);
    expect(faults).toEqual(['refused']);
    redialer.stop();
  });

  it('dials a member that dials back only once after each disconnect, unless it reaches no member', async () => {
    const { attempts, connected, redialer } = world(() => 'refused');
    const members = new Map(['member-b', 'member-w'].map((member) => [member, [place]]));
    connected.add('member-b');
    redialer.setMembers(members, new Set(), false, new Set(['member-w']));
    redialer.start();
    await vi.advanceTimersByTimeAsync(10 * minute);
    expect(attempts.length).toBe(1);
    redialer.connected('member-w');
    redialer.disconnected('member-w');
    await vi.advanceTimersByTimeAsync(10 * minute);
    expect(attempts.length).toBe(2);
    members.delete('member-b');
    redialer.setMembers(members, new Set(), false, new Set(['member-w']));
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts.length).toBeGreaterThan(4);
    redialer.stop();
  });

  it('retries only rarely after a failure that needs an operator, such as a wrong key', async () => {
    const { attempts, redialer } = world(() => 'wrong-key');
    redialer.addBootstrap(place, undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(10 * minute);
    expect(attempts.length).toBeLessThan(30);
    redialer.stop();
  });

  it.each([
    [500, 4],
    [minute, 2],
  ])('after an event loop stall of %i ms, runs only %i dials at once', async (delayMs, most) => {
    vi.spyOn(loopDelays, 'within').mockReturnValue([delayMs]);
    const { connected, redialer, mostAtOnce } = world((address) => `member-${address}`);
    for (let n = 0; n < 20; n += 1) redialer.addBootstrap(`${n}`, undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect([connected.size, mostAtOnce()]).toEqual([20, most]);
    redialer.stop();
  });

  it('does not retry an IP address that led to this node itself', async () => {
    const { attempts, redialer } = world(() => 'self');
    redialer.addBootstrap(place, undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(10 * minute);
    expect(attempts.length).toBe(1);
    redialer.stop();
  });

  it('keeps dialling a name that led to itself, because its record may be stale', async () => {
    const { attempts, redialer } = world(() => 'self');
    redialer.addBootstrap('/dns/ctl-1.test/tcp/4710', undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts.length).toBeGreaterThan(1);
    redialer.stop();
  });

  it('does not dial a connected peer, and redials within a second of a disconnection', async () => {
    const { attempts, connected, redialer } = world(() => 'member-z');
    redialer.addBootstrap(place, undefined);
    redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts.length).toBe(1);
    connected.delete('member-z');
    redialer.disconnected('member-z');
    await vi.advanceTimersByTimeAsync(1000);
    expect(attempts.length).toBe(2);
    expect(redialer.states()).toMatchObject([{ member: 'member-z', connected: true, failures: 0 }]);
    redialer.stop();
  });

  it('lets the member with the lower id dial first', async () => {
    const first = world(() => 'refused');
    first.redialer.setMembers(new Map([['member-z', [place]]]));
    first.redialer.start();
    const second = world(() => 'refused');
    second.redialer.setMembers(new Map([['member-a', [place]]]));
    second.redialer.start();
    await vi.advanceTimersByTimeAsync(1400);
    expect(first.attempts.length).toBeGreaterThan(0);
    expect(second.attempts.length).toBe(0);
    await vi.advanceTimersByTimeAsync(200);
    expect(second.attempts.length).toBe(1);
    first.redialer.stop();
    second.redialer.stop();
  });

  it('dials all chosen peers, eight at a time, and no on-demand member at the connection limit', async () => {
    const members = new Map<string, readonly string[]>();
    for (let i = 0; i < 100; i += 1) members.set(`member-x${i}`, [`/ip4/192.0.2.1/tcp/${i + 1}`]);
    const nameOf = (address: string): string => `member-x${Number(address.split('/').at(-1)) - 1}`;
    const many = world(nameOf);
    many.redialer.setMembers(members);
    many.redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect(many.connected.size).toBe(100);
    expect(many.mostAtOnce()).toBe(8);
    expect(many.attempts.length).toBe(100);
    many.redialer.stop();
    const full = world(nameOf, { freeSlot: () => false });
    full.redialer.setMembers(members);
    full.redialer.dialOnDemand('member-x100', ['/ip4/192.0.2.1/tcp/101']);
    full.redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect([...full.connected].sort()).toEqual([...members.keys()].sort());
    full.redialer.stop();
  });

  it.each([
    ['answer', 200, (address: string) => `member-${address}`],
    ['do not answer', 64, () => 'refused'],
  ])(
    'limits on-demand dials: if the members %s, it dials %i of them in five seconds',
    async (_, count, end) => {
      const { attempts, redialer } = world(end);
      redialer.start();
      for (let at = 0; at < 200; at += 1) redialer.dialOnDemand(`member-${at}`, [`${at}`]);
      await vi.advanceTimersByTimeAsync(5_000);
      expect(attempts).toHaveLength(count);
      redialer.stop();
    },
  );

  it('dials a member on demand without delay while it retries twenty unreachable ones', async () => {
    const { connected, redialer } = world((address) =>
      address === 'on' ? 'member-on' : 'refused',
    );
    redialer.start();
    for (let at = 0; at < 20; at += 1) redialer.dialOnDemand(`member-${at}`, ['off']);
    await vi.advanceTimersByTimeAsync(9_000);
    redialer.dialOnDemand('member-on', ['on']);
    await vi.advanceTimersByTimeAsync(500);
    expect([...connected]).toEqual(['member-on']);
    redialer.stop();
  });

  it('does not dial a departed member, even at a bootstrap address', async () => {
    const { attempts, connected, redialer } = world(() => 'member-z');
    redialer.addBootstrap(place, 'member-z');
    redialer.start();
    await vi.advanceTimersByTimeAsync(1000);
    redialer.setMembers(new Map([['member-y', []]]), new Set(['member-z']));
    connected.clear();
    redialer.disconnected('member-z');
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts).toHaveLength(1);
    expect(redialer.states()).toEqual([]);
    redialer.stop();
  });

  it('stops dialling members that are no longer listed, and retries nothing once stopped', async () => {
    const { attempts, redialer } = world(() => 'refused');
    redialer.setMembers(new Map([['member-z', [place]]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(1000);
    redialer.setMembers(new Map());
    await vi.advanceTimersByTimeAsync(200);
    const before = attempts.length;
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts.length).toBe(before);
    redialer.addBootstrap(place, undefined);
    redialer.stop();
    await vi.advanceTimersByTimeAsync(minute);
    expect(attempts.length).toBe(before + 1);
  });

  it("dials a token's address only while no member is connected", async () => {
    const { attempts, connected, redialer } = world((address) =>
      address.includes('192.0.2.1') ? 'refused' : 'member-z',
    );
    redialer.addBootstrap(place, undefined, true);
    redialer.start();
    await vi.advanceTimersByTimeAsync(1000);
    expect(redialer.states()).toMatchObject([{ refusal: { code: 'refused' } }]);
    redialer.setMembers(new Map([['member-z', ['/ip4/192.0.2.7/tcp/4710']]]));
    await vi.advanceTimersByTimeAsync(minute);
    expect(redialer.states()).toMatchObject([{ member: 'member-z', connected: true }]);
    const before = attempts.length;
    await vi.advanceTimersByTimeAsync(5 * minute);
    expect(attempts).toHaveLength(before);
    connected.clear();
    redialer.disconnected('member-z');
    expect(redialer.states()).toHaveLength(2);
    redialer.stop();
  });

  it('dials a contact address only while a member is missing, and not again after it answered while peers remain', async () => {
    let dials = 0;
    const { connected, redialer } = world((address) => {
      if (address !== place) return 'refused';
      dials += 1;
      return 'member-x';
    });
    const lose = (member: string): Promise<unknown> => {
      connected.delete(member);
      redialer.disconnected(member);
      return vi.advanceTimersByTimeAsync(minute);
    };
    connected.add('member-y').add('member-z');
    redialer.setMembers(new Map([...connected].map((member) => [member, [`/at/${member}`]])));
    redialer.setContacts(new Map([[place, undefined]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect(dials).toBe(0);
    await lose('member-y');
    await lose('member-x');
    expect(dials).toBe(1);
    await lose('member-z');
    expect(dials).toBe(2);
    redialer.stop();
  });

  it("dials a missing member's contact address even if all of this node's chosen peers are connected", async () => {
    const { connected, redialer } = world(() => 'member-z');
    connected.add('member-y');
    redialer.setMembers(new Map([['member-y', ['/at/member-y']]]));
    redialer.setContacts(new Map([[place, 'member-z']]), ['member-z']);
    redialer.start();
    await vi.advanceTimersByTimeAsync(minute);
    expect(connected.has('member-z')).toBe(true);
    redialer.stop();
  });

  it.each([
    ['refused', 0],
    ['wrong-key', 1],
  ])(
    'after the dial of a contact address fails with %s, lists %i such addresses in its status',
    async (fault, count) => {
      const { redialer } = world(() => fault);
      redialer.setContacts(new Map([[place, 'member-z']]));
      redialer.start();
      await vi.advanceTimersByTimeAsync(minute);
      expect(redialer.states()).toHaveLength(count);
      redialer.stop();
    },
  );

  it('dials a member immediately at a newly announced address', async () => {
    const { attempts, connected, redialer } = world((address) =>
      address.includes('192.0.2.1') ? 'no-answer' : 'member-z',
    );
    redialer.setMembers(new Map([['member-z', [place]]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(5 * minute);
    const before = attempts.length;
    redialer.setMembers(new Map([['member-z', ['/ip4/192.0.2.7/tcp/4710']]]));
    await vi.advanceTimersByTimeAsync(200);
    expect(attempts).toHaveLength(before + 1);
    expect(connected.has('member-z')).toBe(true);
    redialer.stop();
  });

  it('ignores the late failure of a dial to the former address of a member', async () => {
    const { faults, redialer } = world((address) => (address === place ? 'no-answer' : 'refused'));
    redialer.setMembers(new Map([['member-z', [place]]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(50);
    redialer.setMembers(new Map([['member-z', ['/ip4/192.0.2.7/tcp/4710']]]));
    await vi.advanceTimersByTimeAsync(160);
    expect(faults).toEqual(['refused']);
    expect(redialer.states()).toMatchObject([{ failures: 1, refusal: { code: 'refused' } }]);
    redialer.stop();
  });

  it('ignores the late failure of a dial to a member that has connected meanwhile', async () => {
    const { connected, faults, redialer } = world(() => 'no-answer');
    redialer.setMembers(new Map([['member-z', [place]]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(50);
    connected.add('member-z');
    redialer.connected('member-z');
    await vi.advanceTimersByTimeAsync(minute);
    expect(faults).toEqual([]);
    expect(redialer.states()).toMatchObject([{ failures: 0, refusal: undefined }]);
    redialer.stop();
  });

  it("rotates through a member's addresses when the first ones do not answer", async () => {
    const hosts = [1, 2, 3, 4, 5, 6].map((at) => `/ip4/192.0.2.${at}/tcp/4710`);
    const { connected, redialer } = world((address) =>
      address.includes('192.0.2.5') ? 'member-z' : 'no-answer',
    );
    redialer.setMembers(new Map([['member-z', hosts]]));
    redialer.start();
    await vi.advanceTimersByTimeAsync(5000);
    expect(connected.has('member-z')).toBe(true);
    redialer.stop();
  });
});
