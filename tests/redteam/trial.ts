// One attack on a cluster, and what it did.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Cleanup } from '../support/cleanup.ts';
import { until } from '../support/until.ts';
import type { Identity } from './attacks/identity.ts';
import { addsOn, agreed, openIn, type Stand, settled, stateOf, useOf } from './stand.ts';
import { startAttack } from './startAttack.ts';

/** What an attack led to. */
export interface Outcome {
  readonly attacks: string;
  readonly struck: Readonly<Record<string, number>>;
  /** Resident memory of the agent that used most, at its highest. */
  readonly mostMb: number;
  readonly logBytes: number;
  /** What is not as it was: the blocks that are open for containers, or anything else in a database. */
  readonly changed: 'nothing' | 'entries' | 'blocks';
  /** The highest CPU time of any agent, per second of the attack. */
  readonly cpuMs: number;
}

/** How to attack. */
export interface Assault {
  readonly names: readonly string[];
  readonly seconds: number;
  /** The attacker's identity, if it is a member. */
  readonly identity?: Identity;
  /** The pause between rounds of ADDs. Without one, a busy machine leaves almost no CPU time to the attacker. */
  readonly pauseMs?: number;
}

/** Attacks for `seconds`, then waits until the agents agree and hold no more connections than before. */
export async function tryAttack(
  cleanup: Cleanup,
  stand: Stand,
  { names, seconds, identity, pauseMs = 0 }: Assault,
): Promise<Outcome> {
  const before = useOf(stand);
  const open = await openIn(stand);
  const state = stateOf(stand).join();
  const begunMs = performance.now();
  const { struck } = startAttack(cleanup, names, seconds, {
    ...stand.order,
    ...(identity && { identity }),
  });
  let isOver = false;
  const over = struck.finally(() => {
    isOver = true;
  });
  // The `await` below reports a failure.
  over.catch(() => {});
  let mostMb = 0;
  const sampleMemory = (): void => {
    mostMb = Math.max(mostMb, useOf(stand).residentMb);
  };
  while (!isOver) {
    sampleMemory();
    await addsOn(stand, 3);
    await sleep(pauseMs);
  }
  const lastedMs = performance.now() - begunMs;
  const after = useOf(stand);
  await until('the connections of the attacker are gone', () => {
    sampleMemory();
    return useOf(stand).files <= before.files + 8;
  });
  await agreed(stand);
  await settled(stand);
  const isAsBefore = stateOf(stand).join() === state;
  const isOpen = (await openIn(stand)) === open;
  return {
    attacks: names.join(', '),
    struck: await over,
    mostMb,
    logBytes: useOf(stand).logBytes - before.logBytes,
    changed: !isOpen ? 'blocks' : isAsBefore ? 'nothing' : 'entries',
    cpuMs: ((after.cpuMs - before.cpuMs) / lastedMs) * 1000,
  };
}
