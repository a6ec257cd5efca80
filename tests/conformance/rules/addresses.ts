// Which addresses are given: each to one attachment only, all of them, and again when they are free.

import { describeAnswer } from '../bench.ts';
import { expect } from '../broken.ts';
import { brief } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { emptyAgain, fillUp } from './fillUp.ts';

const CLAIM = "the plugin's documentation";

export const addresses: RuleGroup = {
  title: 'Addresses',
  rules: [
    {
      id: 'addresses-1',
      level: 'claim',
      says: 'sequential ADDs never allocate an address twice',
      source: CLAIM,
      needs: ['reserves'],
      async check(bench) {
        const allocated: string[] = [];
        for (let at = 0; at < 24; at++)
          allocated.push(...(await bench.add({ id: `c${at}` })).addresses);
        const again = allocated.find((address, at) => allocated.indexOf(address) !== at);
        expect(again === undefined, `${again} is given twice`);
      },
    },
    {
      id: 'addresses-2',
      level: 'claim',
      says: 'all addresses of a range can be allocated, and no more: then ADD fails with code 11 or one of its own',
      source: CLAIM,
      needs: ['reserves', 'few'],
      async check(bench) {
        await fillUp(bench);
        const answer = await bench.call('ADD', { ipam: bench.claims.few?.ipam, id: 'next' });
        expect(answer.status !== 0, `ADD succeeds: ${describeAnswer(answer)}`);
        const code = Number(answer.json?.['code']);
        expect(code === 11 || code >= 100, describeAnswer(answer));
      },
    },
    {
      id: 'addresses-3',
      level: 'claim',
      says: 'the gateway is never allocated',
      source: CLAIM,
      needs: ['reserves', 'few'],
      async check(bench) {
        const { ips } = await bench.add({ ipam: bench.claims.few?.ipam });
        const gateway = String(ips[0]?.gateway);
        await bench.succeed('DEL', { ipam: bench.claims.few?.ipam });
        const allocated = await fillUp(bench);
        expect(!allocated.includes(gateway), `${brief(gateway)} is given`);
      },
    },
    {
      id: 'addresses-4',
      level: 'should',
      says: 'released addresses are reused: a range can be exhausted three times',
      source: '1.1.0, section 2, DEL',
      needs: ['reserves', 'few'],
      async check(bench) {
        for (let round = 0; round < 3; round++) {
          await fillUp(bench);
          await emptyAgain(bench);
        }
      },
    },
    {
      id: 'addresses-5',
      level: 'should',
      says: 'failed ADDs leak no address',
      source: '1.1.0, section 2, Errors',
      needs: ['reserves', 'few'],
      async check(bench) {
        const ipam = bench.claims.few?.ipam;
        const bad = [
          { id: 'a/b' },
          { version: '99.0.0' },
          { config: { name: '..' } },
          { env: { CNI_NETNS: undefined } },
          { env: { CNI_ARGS: 'IP=192.0.2.300' } },
        ];
        for (const options of bad) {
          const { status } = await bench.call('ADD', { id: 'failed', ipam, ...options });
          if (status === 0) await bench.succeed('DEL', { ipam, id: 'failed' });
        }
        await fillUp(bench);
      },
    },
  ],
};
