// Hosts with systemd under faults: one seed in the system tier, and six in the soak tier. CHAOS_SEED selects the first seed,
// CHAOS_SEEDS how many run, and CHAOS_FAULTS which of their faults.

import { describe, expect, it, vi } from 'vitest';
import { requires } from '../../support/requires.ts';
import { sample } from '../../support/sample.ts';
import { needs, runSeed } from './run.ts';
import { defaultSeed } from './schedule.ts';

const first = Number(process.env['CHAOS_SEED'] ?? defaultSeed);
const count = process.env['CHAOS_SEEDS'];
const kinds = process.env['CHAOS_FAULTS']?.split(',');
const seeds = Array.from({ length: Number(count ?? 6) }, (_, at) => first + at);

vi.setConfig({ maxConcurrency: 3 });

describe.skipIf(requires(needs))('hosts that the package and `up` set up', () => {
  it.concurrent.each(count === undefined ? sample(seeds, seeds.length) : seeds)(
    'duplicate no address, bring every container back and can be taken down, with CHAOS_SEED=%i',
    { timeout: 1_800_000 },
    (seed) => expect(runSeed(seed, kinds)).resolves.toBeUndefined(),
  );
});
