// Which addresses are given: each to one attachment only, all of them, and again when they are free.

import { describeAnswer } from '../harness.ts';
import { abbreviate } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { expect } from '../violation.ts';
import { exhaustRange, releaseRange } from './exhaustRange.ts';

const SOURCE = "the plugin's documentation";

export const addresses: RuleGroup = {
  title: 'Addresses',
  rules: [
    {
      id: 'addresses-1',
      level: 'claim',
      says: 'sequential ADDs never allocate an address twice',
      source: SOURCE,
      needs: ['reserves'],
      async check(harness) {
        const allocated: string[] = [];
        for (let at = 0; at < 24; at++)
          allocated.push(...(await harness.add({ id: `c${at}` })).addresses);
        const duplicate = allocated.find((address, at) => allocated.indexOf(address) !== at);
        expect(duplicate === undefined, `${duplicate} is given twice`);
      },
    },
    {
      id: 'addresses-2',
      level: 'claim',
      says: 'all addresses of a range can be allocated, and no more: then ADD fails with code 11 or one of its own',
      source: SOURCE,
      needs: ['reserves', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        const answer = await harness.call('ADD', { ipam: harness.claims.few?.ipam, id: 'next' });
        expect(answer.status !== 0, `ADD succeeds: ${describeAnswer(answer)}`);
        const code = Number(answer.json?.['code']);
        expect(code === 11 || code >= 100, describeAnswer(answer));
      },
    },
    {
      id: 'addresses-3',
      level: 'claim',
      says: 'the gateway is never allocated',
      source: SOURCE,
      needs: ['reserves', 'few'],
      async check(harness) {
        const { ips } = await harness.add({ ipam: harness.claims.few?.ipam });
        const gateway = String(ips[0]?.gateway);
        await harness.succeed('DEL', { ipam: harness.claims.few?.ipam });
        const allocated = await exhaustRange(harness);
        expect(!allocated.includes(gateway), `${abbreviate(gateway)} is given`);
      },
    },
    {
      id: 'addresses-4',
      level: 'should',
      says: 'released addresses are reused: a range can be exhausted three times',
      source: '1.1.0, section 2, DEL',
      needs: ['reserves', 'few'],
      async check(harness) {
        for (let round = 0; round < 3; round++) {
          await exhaustRange(harness);
          await releaseRange(harness);
        }
      },
    },
    {
      id: 'addresses-5',
      level: 'should',
      says: 'failed ADDs leak no address',
      source: '1.1.0, section 2, Errors',
      needs: ['reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        const invalidCalls = [
          { id: 'a/b' },
          { version: '99.0.0' },
          { config: { name: '..' } },
          { env: { CNI_NETNS: undefined } },
          { env: { CNI_ARGS: 'IP=192.0.2.300' } },
        ];
        for (const options of invalidCalls) {
          const { status } = await harness.call('ADD', { id: 'failed', ipam, ...options });
          if (status === 0) await harness.succeed('DEL', { ipam, id: 'failed' });
        }
        await exhaustRange(harness);
      },
    },
  ],
};
