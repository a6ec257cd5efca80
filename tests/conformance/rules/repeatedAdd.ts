// ADD for an attachment that is there already: runtimes should not, and do after a lost answer.

import { describeAnswer, parseAddResult } from '../harness.ts';
import { abbreviate, sameJson } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';
import { exhaustRange } from './exhaustRange.ts';

export const repeatedAdd: RuleGroup = {
  title: 'Repeated ADD',
  rules: [
    {
      id: 'repeat-1',
      level: 'should',
      says: 'a repeated ADD returns the same addresses or an error, never further ones',
      source: '1.1.0, section 2, ADD',
      async check(harness) {
        const first = await harness.add();
        const repeat = await harness.call('ADD');
        if (repeat.status !== 0) return;
        const { addresses } = parseAddResult(repeat);
        expect(sameJson(addresses, first.addresses), `answers ${abbreviate(addresses)}`);
      },
    },
    {
      id: 'repeat-2',
      level: 'claim',
      says: 'a repeated ADD of a container that has its address is refused, and the container keeps it',
      source:
        "the plugin's documentation; ptp and bridge release by DEL what a repeated ADD returned",
      needs: ['refusesRepeats', 'reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        const { addresses } = await harness.add({ ipam });
        await checkEach(
          harness.versions,
          (version) => version,
          async (version) => {
            const repeat = await harness.call('ADD', { ipam, version });
            expect(repeat.status !== 0, describeAnswer(repeat));
          },
        );
        for (let other = 1; other < (harness.claims.few?.addresses ?? 0); other++) {
          const added = await harness.add({ ipam, id: `other-${other}` });
          const shared = added.addresses.find((address) => addresses.includes(address));
          expect(shared === undefined, `${shared} is given to another container`);
        }
      },
    },
    {
      id: 'repeat-3',
      level: 'should',
      says: 'one DEL releases everything that repeated ADDs allocated',
      source: '1.1.0, section 2, DEL',
      needs: ['reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        for (let round = 0; round < 4; round++) await harness.call('ADD', { ipam });
        await harness.succeed('DEL', { ipam });
        await exhaustRange(harness);
      },
    },
    {
      id: 'repeat-4',
      level: 'must',
      says: 'another interface of the same container is another attachment',
      source: '1.1.0, section 2, ADD; section 3',
      async check(harness) {
        const first = await harness.add();
        const second = await harness.add({ ifname: 'eth1' });
        if (harness.claims.reserves === undefined) return;
        const shared = second.addresses.find((address) => first.addresses.includes(address));
        expect(shared === undefined, `both have ${shared}`);
      },
    },
    {
      id: 'repeat-5',
      level: 'should',
      says: 'a repeated ADD that requests another address allocates no second one',
      source:
        '1.1.0, section 2, ADD ("more than once only if ... with a different interface name")',
      needs: ['reserves', 'CNI_ARGS'],
      async check(harness) {
        const first = await harness.add();
        const env = { CNI_ARGS: `IP=${harness.claims.requests?.free[0]}` };
        const repeat = await harness.call('ADD', { env });
        if (repeat.status !== 0) return;
        const { addresses } = parseAddResult(repeat);
        expect(
          sameJson(addresses, first.addresses),
          `it is allocated, and the first is still held`,
        );
      },
    },
    {
      id: 'repeat-6',
      level: 'must',
      says: 'after DEL the same attachment can be added again',
      source: '1.1.0, section 2, ADD',
      async check(harness) {
        for (let round = 0; round < 3; round++) {
          const answer = await harness.call('ADD');
          expect(answer.status === 0, `round ${round + 1}: ${describeAnswer(answer)}`);
          await harness.succeed('DEL');
        }
      },
    },
  ],
};
