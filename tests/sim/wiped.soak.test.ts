// A run directory is wiped under containers: blocks that were open before are not used again, and others are, whatever change
// the agent is killed before.
import { allCheckers, mixFaults, Random, simulate } from '@hedgerow/core/testing';
import { describe, expect, it } from 'vitest';
import { claimsRunDir } from '../../packages/node-agent/src/testing/claimsRunDir.ts';
import { World } from './quarantine/world.ts';

/** More than one block is full of them. */
const many = 20;

describe('a run directory that was wiped under containers', () => {
  it.each([true, false])(
    'is told, and what is missing is not given again, but for new blocks, whatever change its agent is killed before (agent down: %s)',
    (isDown) => {
      for (let killed = 1, kills = 1; kills > 0; killed += 1) {
        const world = new World(3, 2, many);
        const { victim, cluster } = world;
        const lost = new Set(
          victim.disk.register.estate.holdings.flatMap(({ use, prefix }) => {
            return use === 'committed' ? [prefix] : [];
          }),
        );
        expect(lost.size).toBeGreaterThan(1);
        if (isDown) victim.crash('goes down', false);
        world.wipe();
        world.killBefore(killed);
        world.survive(() => victim.start());
        victim.pollSoon(1);
        world.pass(60);
        kills = world.kills;
        expect(victim.state?.quarantined).toBe(true);
        expect(victim.alarms.map(({ code }) => code)).toContain('wiped');
        for (let count = 0; count < many; count += 1) {
          const [address = 0] =
            victim.run.add(`probe-${count}`, cluster.poolNames, cluster.nowMs) ?? [];
          expect(address).toBeGreaterThan(0);
          expect(lost).not.toContain(cluster.space.prefixOf(address >> 8));
          victim.pollSoon(1);
          world.pass(2);
        }
      }
    },
  );
});

describe.each([
  ['the model', {}, 24],
  ['the real run directory', { runDir: claimsRunDir }, 6],
])('%s', (_, options, seeds) => {
  it('keeps every promise while directories are wiped and tidied all the time', () => {
    let given = 0;
    /** Counts addresses that nodes give while the alarm stands. */
    const count = {
      invariant: 'none',
      says: 'nothing',
      claimed({ state }: { readonly state?: { readonly quarantined: boolean } | undefined }) {
        if (state?.quarantined === true) given += 1;
        return undefined;
      },
    };
    for (let seed = 0; seed < seeds; seed += 1) {
      const mixed = mixFaults(new Random(seed, 9), []);
      const faults = { ...mixed, wipeRun: 3, tidyRun: 1, crash: 10, crashAfterPersist: 0.01 };
      const script = { seed, nodes: 1 + (seed % 7), lastsMs: 1_800_000, events: { faults } };
      const checkers = () => [...allCheckers(), count];
      const { violation } = simulate(script, { ...options, checkers });
      expect(violation && `seed ${seed}: ${violation.message}`).toBe(undefined);
    }
    expect(given).toBeGreaterThan(100);
  });
});
