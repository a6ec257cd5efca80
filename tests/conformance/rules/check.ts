// CHECK compares the result that a runtime received with the current allocation.

import type { AddResult, Harness } from '../harness.ts';
import { describeAnswer } from '../harness.ts';
import type { JsonObject } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';
import { versionsInRange } from './everyVersion.ts';

/** CHECK of this attachment with this result in `prevResult`. */
async function mustFail(harness: Harness, prevResult: JsonObject | null, id = 'c1'): Promise<void> {
  const answer = await harness.call('CHECK', { id, config: { prevResult } });
  expect(answer.status !== 0, `CHECK succeeds: ${describeAnswer(answer)}`);
}

/** The result as a main plugin makes it of ours, with interfaces, an address and a route of others. */
function asMainPluginResult({ result, ips }: AddResult): JsonObject {
  const interfaces = [{ name: 'cni0' }, { name: 'eth0', sandbox: '/run/netns/conformance' }];
  const foreignIp = { address: '203.0.113.77/24', interface: 1 };
  const all = [foreignIp, ...ips.map((ip) => ({ ...ip, interface: 1 }))];
  return { ...result, interfaces, ips: all, routes: [{ dst: '198.51.100.0/24' }] };
}

export const check: RuleGroup = {
  title: 'CHECK',
  rules: [
    {
      id: 'check-1',
      level: 'must',
      says: 'CHECK succeeds right after ADD with its result, at each version that has it',
      source: '1.1.0, section 2, CHECK',
      needs: ['CHECK'],
      check: (harness) =>
        checkEach(
          versionsInRange(harness, '0.4.0'),
          (version) => version,
          async (version) => {
            const { result } = await harness.add({ version });
            await harness.succeed('CHECK', { version, config: { prevResult: result } });
            await harness.succeed('DEL', { version });
          },
        ),
    },
    {
      id: 'check-2',
      level: 'must',
      says: 'a CHECK that succeeds prints nothing',
      source: '0.4.0, Parameters, CHECK',
      needs: ['CHECK'],
      async check(harness) {
        const { result } = await harness.add();
        const answer = await harness.succeed('CHECK', { config: { prevResult: result } });
        expect(answer.stdout === '', describeAnswer(answer));
      },
    },
    {
      id: 'check-3',
      level: 'must',
      says: 'interfaces, addresses and routes of other plugins in `prevResult` are no error',
      source: '1.1.0, section 2, CHECK',
      needs: ['CHECK'],
      async check(harness) {
        const added = await harness.add();
        await harness.succeed('CHECK', { config: { prevResult: asMainPluginResult(added) } });
      },
    },
    {
      id: 'check-4',
      level: 'must',
      says: 'CHECK consults `prevResult`: one without the allocated address is an error',
      source: '1.1.0, section 2, CHECK',
      needs: ['CHECK'],
      async check(harness) {
        const { result, ips } = await harness.add();
        const others = ips.map((ip) => ({
          ...ip,
          address: ip.address.includes(':') ? '2001:db8:77::7/64' : '203.0.113.77/24',
        }));
        await mustFail(harness, { ...result, ips: others });
      },
    },
    {
      id: 'check-5',
      level: 'should',
      says: 'CHECK without `prevResult` is an error',
      source: '1.1.0, section 2, CHECK',
      needs: ['CHECK'],
      async check(harness) {
        await harness.add();
        await mustFail(harness, null);
      },
    },
    {
      id: 'check-6',
      level: 'should',
      says: 'CHECK fails when `prevResult` has the address of another attachment',
      source: '1.1.0, section 2, CHECK',
      needs: ['CHECK', 'reserves'],
      async check(harness) {
        await harness.add();
        const other = await harness.add({ id: 'c2' });
        await mustFail(harness, other.result);
      },
    },
    {
      id: 'check-7',
      level: 'should',
      says: 'CHECK of an attachment that was never added is an error',
      source: '1.1.0, section 2, CHECK (IP reservations)',
      needs: ['CHECK', 'reserves'],
      async check(harness) {
        const { result } = await harness.add();
        await mustFail(harness, result, 'never-added');
      },
    },
    {
      id: 'check-8',
      level: 'should',
      says: 'CHECK after DEL is an error',
      source: '1.1.0, section 2, CHECK (IP reservations)',
      needs: ['CHECK', 'reserves'],
      async check(harness) {
        const { result } = await harness.add();
        await harness.succeed('DEL');
        await mustFail(harness, result);
      },
    },
  ],
};
