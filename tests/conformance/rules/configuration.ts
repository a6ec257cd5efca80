// What a plugin makes of its configuration: what is its own it follows, what is not it leaves alone.

import { describeAnswer } from '../harness.ts';
import { abbreviate, type JsonObject, sameJson } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';
import { checkAddPerVersion } from './everyVersion.ts';
import { isInside } from './prefixes.ts';

/** Keys of others that stand in the configuration which an IPAM plugin is handed. */
const FOREIGN_KEYS: readonly (readonly [string, JsonObject])[] = [
  ['a key of the main plugin', { bridge: 'cni0', isGateway: true, keyA: ['some', { more: 1 }] }],
  ['a key of the protocol', { disableCheck: true, 'cni.dev/not-yet-known': { a: 1 } }],
  ['runtimeConfig', { runtimeConfig: { portMappings: [{ hostPort: 80 }], notYetKnown: 1 } }],
  ['args', { args: { cni: { labels: [{ key: 'a', value: 'b' }] }, other: { x: 1 } } }],
];

export const configuration: RuleGroup = {
  title: 'Configuration',
  rules: [
    {
      id: 'configuration-1',
      level: 'must',
      says: 'keys of other plugins and of the protocol are no error',
      source: '1.1.0, section 4, Delegated Plugin protocol; CONVENTIONS.md',
      check: (harness) =>
        checkEach(
          FOREIGN_KEYS,
          ([name]) => name,
          async ([, config]) => {
            await harness.add({ config });
            await harness.succeed('DEL', { config });
          },
        ),
    },
    {
      id: 'configuration-2',
      level: 'must',
      says: 'an unknown key of `ipam` is ignored, or refused by name',
      source: '1.1.0, section 1, Other keys; section 5, code 2',
      async check(harness) {
        const answer = await harness.call('ADD', { ipam: { notYetKnown: 'someValue' } });
        const text = `${answer.json?.['msg']} ${answer.json?.['details']}`;
        expect(answer.status === 0 || text.includes('notYetKnown'), describeAnswer(answer));
      },
    },
    {
      id: 'configuration-3',
      level: 'claim',
      says: 'each address is inside its range',
      source: "the plugin's documentation",
      needs: ['ranges'],
      check: (harness) =>
        checkAddPerVersion(harness, ({ addresses }) => {
          const ranges = harness.claims.ranges ?? [];
          expect(addresses.length === ranges.length, `there are ${addresses.length} addresses`);
          addresses.forEach((address, at) => {
            expect(isInside(address, ranges[at] ?? []), `address ${at + 1} is outside`);
          });
        }),
    },
    {
      id: 'configuration-4',
      level: 'claim',
      says: 'the gateways are those of the configuration',
      source: "the plugin's documentation",
      needs: ['gateways'],
      check: (harness) =>
        checkAddPerVersion(harness, ({ ips }) => {
          const gateways = ips.map(({ gateway }) => gateway);
          expect(sameJson(gateways, harness.claims.gateways), `they are ${abbreviate(gateways)}`);
        }),
    },
    {
      id: 'configuration-5',
      level: 'claim',
      says: 'the routes are those of the configuration',
      source: "the plugin's documentation",
      needs: ['routes'],
      async check(harness) {
        const { result } = await harness.add({ ipam: harness.claims.routes?.ipam });
        const { routes } = result;
        expect(sameJson(routes, harness.claims.routes?.expected), `they are ${abbreviate(routes)}`);
      },
    },
    {
      id: 'configuration-6',
      level: 'claim',
      says: 'the DNS configuration is that of the configuration',
      source: "the plugin's documentation",
      needs: ['dns'],
      async check(harness) {
        const { result } = await harness.add({ ipam: harness.claims.dns?.ipam });
        expect(
          sameJson(result['dns'], harness.claims.dns?.expected),
          `it is ${abbreviate(result['dns'])}`,
        );
      },
    },
  ],
};
