// STATUS tells a runtime whether ADD can work now.

import { describeAnswer } from '../harness.ts';
import type { RuleGroup } from '../rule.ts';
import { expect } from '../violation.ts';
import { exhaustRange } from './exhaustRange.ts';

const SOURCE = '1.1.0, section 2, STATUS';

export const status: RuleGroup = {
  title: 'STATUS',
  rules: [
    {
      id: 'status-1',
      level: 'must',
      says: 'STATUS succeeds when ADD can, without any variable but CNI_COMMAND',
      source: SOURCE,
      needs: ['STATUS'],
      async check(harness) {
        await harness.succeed('STATUS', { env: { CNI_PATH: undefined } });
        await harness.add();
        await harness.succeed('STATUS');
      },
    },
    {
      id: 'status-2',
      level: 'must',
      says: 'STATUS fails with 50 or 51 when the plugin cannot work',
      source: SOURCE,
      needs: ['STATUS', 'unready'],
      async check(harness) {
        const answer = await harness.call('STATUS', { ipam: harness.claims.unready?.ipam });
        const hasExpectedCode = answer.json?.['code'] === 50 || answer.json?.['code'] === 51;
        expect(answer.status !== 0 && hasExpectedCode, describeAnswer(answer));
      },
    },
    {
      id: 'status-3',
      level: 'should',
      says: 'STATUS fails when no address is left, and succeeds again when one is',
      source: SOURCE,
      needs: ['STATUS', 'reserves', 'few'],
      async check(harness) {
        const ipam = { ...harness.claims.few?.ipam, ...harness.claims.statusWhenFull?.ipam };
        await harness.succeed('STATUS', { ipam });
        await exhaustRange(harness);
        const answer = await harness.call('STATUS', { ipam });
        expect(answer.status !== 0, `STATUS succeeds: ${describeAnswer(answer)}`);
        await harness.succeed('DEL', { ipam, id: 'fill-1' });
        await harness.succeed('STATUS', { ipam });
      },
    },
    {
      id: 'status-4',
      level: 'must',
      says: 'DEL works also when STATUS fails',
      source: SOURCE,
      needs: ['STATUS', 'unready'],
      async check(harness) {
        await harness.succeed('DEL', { ipam: harness.claims.unready?.ipam });
      },
    },
  ],
};
