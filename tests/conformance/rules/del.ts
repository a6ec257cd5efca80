// DEL releases what an attachment holds, by the attachment alone, and never stands in a runtime's way.

import { rmSync } from 'node:fs';
import { describeAnswer } from '../harness.ts';
import type { JsonObject } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';
import { exhaustRange } from './exhaustRange.ts';

const PREV_RESULT_CASES: readonly (readonly [string, JsonObject])[] = [
  ['absent', {}],
  ['empty', { prevResult: {} }],
];

export const del: RuleGroup = {
  title: 'DEL',
  rules: [
    {
      id: 'del-1',
      level: 'must',
      says: 'DEL succeeds after ADD with its result, at each version',
      source: '1.1.0, section 2, DEL',
      check: (harness) =>
        checkEach(
          harness.versions,
          (version) => version,
          async (version) => {
            const { result } = await harness.add({ version });
            await harness.succeed('DEL', { version, config: { prevResult: result } });
          },
        ),
    },
    {
      id: 'del-2',
      level: 'must',
      says: 'DEL succeeds a second and a third time',
      source: '1.1.0, section 2, DEL',
      async check(harness) {
        await harness.add();
        for (let round = 0; round < 3; round++) await harness.succeed('DEL');
      },
    },
    {
      id: 'del-3',
      level: 'must',
      says: 'DEL of an attachment that was never added succeeds',
      source: '1.1.0, section 2, DEL',
      async check(harness) {
        await harness.succeed('DEL', { id: 'never-added' });
      },
    },
    {
      id: 'del-4',
      level: 'must',
      says: 'DEL works without CNI_NETNS, and with one that is gone',
      source: '1.1.0, section 2, DEL',
      check: (harness) =>
        checkEach(
          [undefined, '', '/run/netns/gone'],
          (netns) => `CNI_NETNS ${JSON.stringify(netns) ?? 'absent'}`,
          async (netns) => {
            await harness.add();
            await harness.succeed('DEL', { env: { CNI_NETNS: netns } });
          },
        ),
    },
    {
      id: 'del-5',
      level: 'should',
      says: 'DEL works without `prevResult` and with an empty one',
      source: '1.1.0, section 2, DEL',
      check: (harness) =>
        checkEach(
          PREV_RESULT_CASES,
          ([name]) => name,
          async ([, config]) => {
            await harness.add();
            await harness.succeed('DEL', { config });
          },
        ),
    },
    {
      id: 'del-6',
      level: 'should',
      says: 'DEL after an ADD that failed succeeds',
      source: '1.1.0, section 3, Lifecycle & Ordering',
      needs: ['reserves', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        const ipam = harness.claims.few?.ipam;
        const answer = await harness.call('ADD', { ipam, id: 'failed' });
        expect(answer.status !== 0, 'ADD does not fail with no address left');
        await harness.succeed('DEL', { ipam, id: 'failed' });
      },
    },
    {
      id: 'del-7',
      level: 'should',
      says: 'DEL releases the address',
      source: '1.1.0, section 2, DEL',
      needs: ['reserves', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        const ipam = harness.claims.few?.ipam;
        await harness.succeed('DEL', { ipam, id: 'fill-1' });
        await harness.add({ ipam, id: 'next' });
      },
    },
    {
      id: 'del-8',
      level: 'should',
      says: 'DEL releases nothing of another interface, nor of another container',
      source: '1.1.0, section 3, Attachment Parameters',
      needs: ['reserves', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        const ipam = harness.claims.few?.ipam;
        await harness.succeed('DEL', { ipam, id: 'fill-1', ifname: 'eth1' });
        await harness.succeed('DEL', { ipam, id: 'fill' });
        const answer = await harness.call('ADD', { ipam, id: 'next' });
        expect(answer.status !== 0, 'an address became free');
      },
    },
    {
      id: 'del-9',
      level: 'should',
      says: 'DEL follows the attachment: it does not release another address that `prevResult` names',
      source: '1.1.0, section 2, DEL; section 3, Attachment Parameters',
      needs: ['reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        const other = await harness.add({ ipam, id: 'other' });
        await exhaustRange(harness, 1);
        const config = { prevResult: other.result };
        await harness.succeed('DEL', { ipam, id: 'never-added', config });
        const answer = await harness.call('ADD', { ipam, id: 'next' });
        expect(answer.status !== 0, 'the address of the other became free');
      },
    },
    {
      id: 'del-10',
      level: 'should',
      says: 'DEL succeeds when all state of the plugin is gone',
      source: '1.1.0, section 2, DEL',
      async check(harness) {
        await harness.add();
        rmSync(harness.state, { recursive: true, force: true });
        const answer = await harness.call('DEL');
        expect(answer.status === 0, describeAnswer(answer));
      },
    },
    {
      id: 'del-11',
      level: 'claim',
      says: 'DEL releases the address even if the configuration names only the location of the state',
      source: "the plugin's documentation",
      needs: ['delNeeds', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        const needed = new Set(harness.claims.delNeeds);
        const omittedKeys = Object.keys(harness.ipam).filter((key) => !needed.has(key));
        const ipam = Object.fromEntries(omittedKeys.map((key) => [key, null]));
        await harness.succeed('DEL', { ipam, id: 'fill-1' });
        await harness.add({ ipam: harness.claims.few?.ipam, id: 'next' });
      },
    },
  ],
};
