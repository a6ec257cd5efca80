// A plugin that is killed half-way: a node loses power, a runtime's deadline passes, memory runs out. A runtime
// then sends DEL (section 3), and after that nothing may be lost.
//
// strace ends the process at the n-th of its calls that change files, for each n until it survives, so that
// each run hits the same places. It hits each thread's n-th call, and there are never fewer.

import { type Harness, parseAddResult, type Verb } from '../harness.ts';
import type { RuleGroup } from '../rule.ts';
import { expect } from '../violation.ts';

/** Calls that change files, by the names of both new and old kernels' interfaces. */
const MUTATING_SYSCALLS = [
  ['write', 'writev', 'pwrite64', 'ftruncate'],
  ['openat', 'open', 'creat'],
  ['mkdir', 'mkdirat', 'symlink', 'symlinkat', 'link', 'linkat'],
  ['rename', 'renameat', 'renameat2', 'unlink', 'unlinkat', 'rmdir'],
  ['flock', 'fcntl', 'utimensat'],
];
const MAX_KILL_POINTS = 60;

/** Runs the verb again and again, killed one call later each time; `before` and `after` frame each run. */
async function killAtEachSyscall(
  harness: Harness,
  verb: Verb,
  before: (id: string) => Promise<unknown>,
  after: (id: string) => Promise<unknown>,
): Promise<void> {
  const ipam = harness.claims.few?.ipam;
  for (const [kind, names] of MUTATING_SYSCALLS.entries()) {
    const calls = names.map((name) => `?${name}`).join(',');
    for (let nth = 1; nth <= MAX_KILL_POINTS; nth++) {
      const id = `killed-${kind}-${nth}`;
      await before(id);
      const inject = `inject=${calls}:signal=SIGKILL:when=${nth}`;
      const tracer = ['/usr/bin/strace', '-f', '-qq', '-o', '/dev/null', '-e', inject];
      const { status } = await harness.call(verb, { id, ipam, tracer });
      await after(id);
      if (status === 0) break;
    }
  }
}

/** Nothing is lost. How much is may depend on the scheduler, so the reason does not count. */
async function expectNoLeak(harness: Harness): Promise<void> {
  const ipam = harness.claims.few?.ipam;
  for (let at = 0; at < (harness.claims.few?.addresses ?? 0); at++) {
    const { status } = await harness.call('ADD', { ipam, id: `next-${at}` });
    expect(status === 0, 'an address is leaked permanently');
  }
}

export const interrupted: RuleGroup = {
  title: 'Killed part-way',
  rules: [
    {
      id: 'interrupted-1',
      level: 'should',
      says: 'wherever ADD is killed, DEL releases what it had allocated',
      source: '1.1.0, section 3, Lifecycle & Ordering; section 2, DEL',
      needs: ['strace', 'reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        const noop = async (): Promise<void> => undefined;
        await killAtEachSyscall(harness, 'ADD', noop, async (id) => {
          await harness.succeed('DEL', { ipam, id });
        });
        await expectNoLeak(harness);
      },
    },
    {
      id: 'interrupted-2',
      level: 'should',
      says: 'wherever DEL is killed, a second DEL releases the address',
      source: '1.1.0, section 2, DEL',
      needs: ['strace', 'reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        await killAtEachSyscall(
          harness,
          'DEL',
          (id) => harness.add({ ipam, id }),
          (id) => harness.succeed('DEL', { ipam, id }),
        );
        await expectNoLeak(harness);
      },
    },
    {
      id: 'interrupted-3',
      level: 'claim',
      says: 'an ADD killed anywhere can be repeated, at the latest after a DEL',
      source: "the plugin's documentation",
      needs: ['strace', 'refusesRepeats', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        const noop = async (): Promise<void> => undefined;
        await killAtEachSyscall(harness, 'ADD', noop, async (id) => {
          // Killed when all was in place, it cannot be told from one that was answered.
          const retry = await harness.call('ADD', { ipam, id });
          if (retry.status !== 0) await harness.succeed('DEL', { ipam, id });
          const { addresses } =
            retry.status === 0 ? parseAddResult(retry) : await harness.add({ ipam, id });
          expect(addresses.length > 0, 'it gives no address');
          await harness.succeed('DEL', { ipam, id });
        });
        await expectNoLeak(harness);
      },
    },
  ],
};
