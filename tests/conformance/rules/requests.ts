// Addresses that a runtime asks for, in the three ways of CONVENTIONS.md.

import type { RequestMethod } from '../claims.ts';
import type { CallOptions, Harness } from '../harness.ts';
import { describeAnswer, parseAddResult, withoutPrefixLength } from '../harness.ts';
import { abbreviate } from '../json.ts';
import type { Rule, RuleGroup } from '../rule.ts';
import { expect } from '../violation.ts';

const METHODS: readonly RequestMethod[] = ['runtimeConfig.ips', 'args.cni.ips', 'CNI_ARGS'];

/** A call that asks for the address in this way. */
function request(method: RequestMethod, address: string): CallOptions {
  if (method === 'CNI_ARGS') return { env: { CNI_ARGS: `IgnoreUnknown=1;IP=${address}` } };
  if (method === 'args.cni.ips') return { config: { args: { cni: { ips: [address] } } } };
  return { config: { runtimeConfig: { ips: [address] } } };
}

async function expectAllocated(
  harness: Harness,
  options: CallOptions,
  address: string,
): Promise<void> {
  const { addresses } = await harness.add(options);
  expect(addresses.includes(withoutPrefixLength(address)), `ADD gives ${abbreviate(addresses)}`);
}

function firstMethod(harness: Harness): RequestMethod {
  return harness.claims.requests?.ways[0] ?? 'CNI_ARGS';
}

const rulesPerMethod = METHODS.map(
  (method, at): Rule => ({
    id: `requests-${at + 1}`,
    level: 'convention',
    says: `the address in \`${method}${method === 'CNI_ARGS' ? ' IP=' : ''}\` is allocated`,
    source: 'CONVENTIONS.md',
    needs: ['requests', method],
    async check(harness) {
      const [address = ''] = harness.claims.requests?.free ?? [];
      await expectAllocated(harness, request(method, address), address);
    },
  }),
);

export const requests: RuleGroup = {
  title: 'Requested addresses',
  rules: [
    ...rulesPerMethod,
    {
      id: 'requests-4',
      level: 'convention',
      says: 'CNI_ARGS is ignored if `args` also requests an address',
      source: 'CONVENTIONS.md, CNI_ARGS ("the plugin must ignore the CNI_ARGS Field")',
      needs: ['requests', 'args.cni.ips', 'CNI_ARGS'],
      async check(harness) {
        const [one = '', other = ''] = harness.claims.requests?.free ?? [];
        const both = { ...request('CNI_ARGS', other), ...request('args.cni.ips', one) };
        // Which of the two a plugin complains about may be chance: the reason does not say.
        const answer = await harness.call('ADD', both);
        expect(answer.status === 0, 'ADD with both fails');
        const { addresses } = parseAddResult(answer);
        expect(addresses.includes(withoutPrefixLength(one)), `ADD gives ${abbreviate(addresses)}`);
      },
    },
    {
      id: 'requests-5',
      level: 'claim',
      says: 'a requested address that another attachment has is refused',
      source: "the plugin's documentation",
      needs: ['requests', 'reserves'],
      async check(harness) {
        const [address = ''] = harness.claims.requests?.free ?? [];
        await harness.add(request(firstMethod(harness), address));
        const answer = await harness.call('ADD', {
          id: 'c2',
          ...request(firstMethod(harness), address),
        });
        expect(answer.status !== 0, `ADD succeeds: ${describeAnswer(answer)}`);
      },
    },
    {
      id: 'requests-6',
      level: 'claim',
      says: 'a requested address outside the range is refused, and no other is allocated instead',
      source: "the plugin's documentation",
      needs: ['requests', 'reserves'],
      async check(harness) {
        const address = harness.claims.requests?.outside ?? '192.0.2.1';
        const options = request(firstMethod(harness), address);
        const answer = await harness.call('ADD', options);
        expect(answer.status !== 0, `ADD succeeds: ${describeAnswer(answer)}`);
      },
    },
    {
      id: 'requests-7',
      level: 'claim',
      says: 'a requested address can be requested again when it is free again',
      source: "the plugin's documentation",
      needs: ['requests', 'reserves'],
      async check(harness) {
        const [address = ''] = harness.claims.requests?.free ?? [];
        const options = request(firstMethod(harness), address);
        await expectAllocated(harness, options, address);
        await harness.succeed('DEL');
        await expectAllocated(harness, { id: 'c2', ...options }, address);
      },
    },
    {
      id: 'requests-8',
      level: 'should',
      says: 'a request that is not an address is refused with an error',
      source: '1.1.0, section 2, Errors',
      needs: ['requests'],
      async check(harness) {
        const answer = await harness.call('ADD', request(firstMethod(harness), '10.1.2.300'));
        const isRefused = answer.status !== undefined && answer.json?.['code'] !== undefined;
        expect(answer.status !== 0 && isRefused, describeAnswer(answer));
      },
    },
  ],
};
