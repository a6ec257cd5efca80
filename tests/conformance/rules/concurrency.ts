// Many containers at once: runtimes start them in parallel, and no runtime locks for a plugin.

import { parseAddResult } from '../harness.ts';
import type { RuleGroup } from '../rule.ts';
import { expect } from '../violation.ts';
import { exhaustRange } from './exhaustRange.ts';

const SOURCE = '1.1.0, section 3, Lifecycle & Ordering';
const CONCURRENT_CALLS = 32;

export const concurrency: RuleGroup = {
  title: 'Concurrency',
  rules: [
    {
      id: 'concurrency-1',
      level: 'must',
      says: `${CONCURRENT_CALLS} ADDs at once all succeed, with different addresses`,
      source: SOURCE,
      needs: ['reserves'],
      async check(harness) {
        const ids = Array.from({ length: CONCURRENT_CALLS }, (_, at) => `c${at}`);
        const all = await Promise.all(ids.map((id) => harness.add({ id })));
        const allocated = all.flatMap(({ addresses }) => addresses);
        expect(new Set(allocated).size === allocated.length, 'an address is given twice');
      },
    },
    {
      id: 'concurrency-2',
      level: 'must',
      says: 'with more concurrent ADDs than addresses, each address is allocated exactly once',
      source: SOURCE,
      needs: ['reserves', 'few'],
      async check(harness) {
        const { ipam, addresses = 0 } = harness.claims.few ?? {};
        const ids = Array.from({ length: 2 * addresses }, (_, at) => `c${at}`);
        const answers = await Promise.all(ids.map((id) => harness.call('ADD', { ipam, id })));
        const successes = answers.filter(({ status }) => status === 0);
        const allocated = successes.flatMap((answer) => parseAddResult(answer).addresses);
        expect(new Set(allocated).size === allocated.length, 'an address is given twice');
        expect(successes.length === addresses, 'fewer get one than there are');
      },
    },
    {
      id: 'concurrency-3',
      level: 'must',
      says: 'ADDs and DELs of different containers at once leave nothing behind',
      source: SOURCE,
      needs: ['reserves', 'few'],
      async check(harness) {
        const { ipam, addresses = 0 } = harness.claims.few ?? {};
        const half = Math.floor(addresses / 2);
        let live: readonly string[] = [];
        for (let round = 0; round < 4; round++) {
          const next = Array.from({ length: half }, (_, at) => `r${round}-${at}`);
          await Promise.all([
            ...live.map((id) => harness.succeed('DEL', { ipam, id })),
            ...next.map((id) => harness.add({ ipam, id })),
          ]);
          live = next;
        }
        await Promise.all(live.map((id) => harness.succeed('DEL', { ipam, id })));
        await exhaustRange(harness);
      },
    },
    {
      id: 'concurrency-4',
      level: 'must',
      says: `CHECKs and ADDs at once, ${CONCURRENT_CALLS} in all, succeed`,
      source: SOURCE,
      needs: ['CHECK', 'reserves'],
      async check(harness) {
        const { result } = await harness.add();
        const config = { prevResult: result };
        const ids = Array.from({ length: CONCURRENT_CALLS / 2 }, (_, at) => `c${at + 2}`);
        await Promise.all(
          ids.flatMap((id): Promise<unknown>[] => [
            harness.add({ id }),
            harness.succeed('CHECK', { config }),
          ]),
        );
      },
    },
  ],
};
