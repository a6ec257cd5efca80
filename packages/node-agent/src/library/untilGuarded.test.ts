import { expect, it, onTestFinished, vi } from 'vitest';
import { nextTurn } from '../support/turns.ts';
import { waitForGuardians } from './untilGuarded.ts';

/** An agent that reports these members, all as voters. By default each is connected, and has the guardians a, b and c. */
function agentWith(members: Record<string, object>, isPeer = false) {
  const guardians = { members: ['a', 'b', 'c'], quorum: 2 };
  return {
    member: 'a',
    status: () => (isPeer ? {} : { sharedNames: { voters: Object.keys(members) } }),
    members: () =>
      Object.entries(members).map(([member, differences]) => ({
        member,
        name: member,
        connected: true,
        isGone: false,
        guardians,
        ...differences,
      })),
  } as unknown as Parameters<typeof waitForGuardians>[0];
}

/** True if the call has not returned by the next turn of the event loop. */
async function waitsFor(members: Record<string, object>, isPeer = false): Promise<boolean> {
  const caller = new AbortController();
  const call = waitForGuardians(agentWith(members, isPeer), caller.signal).then(() => false);
  const isWaiting = await Promise.race([call, nextTurn().then(() => true)]);
  caller.abort();
  await call;
  return isWaiting;
}

const unguarded = { guardians: undefined };

it('waitForGuardians waits for a connected replica without guardians', async () => {
  expect(await waitsFor({ a: {}, b: unguarded, c: {} })).toBe(true);
});

it('waitForGuardians waits while a removed replica is one of only three guardians', async () => {
  expect(await waitsFor({ a: {}, b: {}, c: { isGone: true }, d: {} })).toBe(true);
});

it('waitForGuardians returns once all replicas have guardians', async () => {
  expect(await waitsFor({ a: {}, b: {}, c: {} })).toBe(false);
});

it('waitForGuardians does not wait for an unreachable replica', async () => {
  const lost = { ...unguarded, connected: false };
  expect(await waitsFor({ a: {}, b: {}, c: {}, d: lost })).toBe(false);
});

it('waitForGuardians does not wait in a cluster of two', async () => {
  expect(await waitsFor({ a: unguarded, b: unguarded })).toBe(false);
});

it('waitForGuardians stops waiting after 15 s', async () => {
  const clock = vi.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValue(15_000);
  onTestFinished(() => clock.mockRestore());
  const agent = agentWith({ a: {}, b: unguarded, c: {} });
  await expect(waitForGuardians(agent, undefined)).resolves.toBeUndefined();
});

const off = { connected: false };

/** Lets each later reading of the clock be this many milliseconds after the first. */
function skipTime(ms: number): void {
  const clock = vi.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValue(ms);
  onTestFinished(() => clock.mockRestore());
}

it('a new peer that has connected only to its sponsor waits for guardians, also beyond 15 s', async () => {
  skipTime(20_000);
  expect(await waitsFor({ a: unguarded, b: {}, c: off, d: off }, true)).toBe(true);
});

it('a new peer does not wait for a third member that has never started', async () => {
  expect(await waitsFor({ a: unguarded, b: unguarded, c: { ...off, name: '' } }, true)).toBe(false);
});

it('a new peer that cannot get guardians opens with a warning', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  skipTime(15_000);
  await waitForGuardians(agentWith({ a: unguarded, b: unguarded, c: off }, true), undefined);
  expect(warn).toHaveBeenCalledWith(expect.any(String), { code: 'HEDGEROW_UNGUARDED' });
});
