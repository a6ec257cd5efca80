// GC releases what is not in the runtime's list of valid attachments, in this network, and nothing else.

import type { Harness } from '../harness.ts';
import { describeAnswer } from '../harness.ts';
import type { JsonObject } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';
import { exhaustRange } from './exhaustRange.ts';

const SOURCE = '1.1.0, section 2, GC';

type AttachmentList = readonly { readonly containerID: string; readonly ifname: string }[];

/** The key that says which attachments are valid. */
function validAttachments(attachments: AttachmentList | null): JsonObject {
  return { 'cni.dev/valid-attachments': attachments };
}

/** Attachments of `exhaustRange` from the given one on. */
function attachmentsFrom(harness: Harness, from: number): AttachmentList {
  const count = harness.claims.few?.addresses ?? 0;
  const numbers = Array.from({ length: count }, (_, at) => at + 1);
  return numbers
    .filter((at) => at >= from)
    .map((at) => ({ containerID: `fill-${at}`, ifname: 'eth0' }));
}

/** Uses all addresses up, makes them old, and runs GC with this laid over the configuration. */
async function fillAndCollect(harness: Harness, config: object, succeeds = true): Promise<void> {
  await exhaustRange(harness);
  harness.age();
  const ipam = harness.claims.few?.ipam;
  const text = JSON.stringify(config);
  const answer = await harness.call('GC', { ipam, config: JSON.parse(text) });
  expect(
    (answer.status === 0) === succeeds,
    `GC ${succeeds ? 'fails' : 'succeeds'}: ${describeAnswer(answer)}`,
  );
}

/** Expects exactly `count` addresses to be free. */
async function expectFree(harness: Harness, count: number): Promise<void> {
  const ipam = harness.claims.few?.ipam;
  let free = 0;
  while (free <= count) {
    const { status } = await harness.call('ADD', { ipam, id: `probe-${free}` });
    if (status !== 0) break;
    free += 1;
  }
  expect(free === count, `${free > count ? 'more' : free} addresses are free, not ${count}`);
}

export const gc: RuleGroup = {
  title: 'GC',
  rules: [
    {
      id: 'gc-1',
      level: 'should',
      says: 'GC releases attachments that are not in the list, and keeps those that are',
      source: SOURCE,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        await fillAndCollect(harness, validAttachments(attachmentsFrom(harness, 3)));
        await expectFree(harness, 2);
      },
    },
    {
      id: 'gc-2',
      level: 'should',
      says: 'an empty list means that no attachment is valid',
      source: SOURCE,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        await fillAndCollect(harness, validAttachments([]));
        await expectFree(harness, harness.claims.few?.addresses ?? 0);
      },
    },
    {
      id: 'gc-3',
      level: 'convention',
      says: 'null is an empty list, as the reference library writes it',
      source: 'libcni, GCNetworkList: a nil slice in JSON',
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        // A null in `config` would take the key out: the text is made by hand.
        await exhaustRange(harness);
        harness.age();
        const ipam = { ...harness.ipam, ...harness.claims.few?.ipam };
        const name = 'conformance';
        const input = JSON.stringify({
          cniVersion: '1.1.0',
          name,
          ipam,
          ...validAttachments(null),
        });
        await harness.succeed('GC', { input });
        await expectFree(harness, harness.claims.few?.addresses ?? 0);
      },
    },
    {
      id: 'gc-4',
      level: 'should',
      says: 'without a list GC releases nothing, and fails with code 7',
      source: `${SOURCE}; section 5, Error`,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        await fillAndCollect(harness, {}, false);
        await expectFree(harness, 0);
        const answer = await harness.call('GC', { ipam: harness.claims.few?.ipam });
        expect(answer.json?.['code'] === 7, describeAnswer(answer));
      },
    },
    {
      id: 'gc-5',
      level: 'should',
      says: 'with a list that cannot be read GC releases nothing, and fails with code 6 or 7',
      source: SOURCE,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        await exhaustRange(harness);
        harness.age();
        const ipam = harness.claims.few?.ipam;
        const malformedLists = [
          'all',
          7,
          {},
          ['fill-1'],
          [{ containerID: 1 }],
          [{ ifname: 'eth0' }],
        ];
        await checkEach(
          malformedLists,
          (list) => JSON.stringify(list),
          async (list) => {
            const config = { 'cni.dev/valid-attachments': list };
            const answer = await harness.call('GC', { ipam, config });
            const hasExpectedCode = answer.json?.['code'] === 6 || answer.json?.['code'] === 7;
            expect(answer.status !== 0 && hasExpectedCode, describeAnswer(answer));
          },
        );
        await expectFree(harness, 0);
      },
    },
    {
      id: 'gc-6',
      level: 'must',
      says: 'GC releases nothing of another network',
      source: `${SOURCE} ("attachments to this network")`,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        const ipam = harness.claims.few?.ipam;
        await exhaustRange(harness);
        harness.age();
        await harness.succeed('GC', { ipam, config: { name: 'another', ...validAttachments([]) } });
        await expectFree(harness, 0);
      },
    },
    {
      id: 'gc-7',
      level: 'should',
      says: 'attachments are told apart by their interface, too',
      source: SOURCE,
      needs: ['GC', 'reserves', 'few'],
      async check(harness) {
        const others = attachmentsFrom(harness, 2);
        const wrong = { containerID: 'fill-1', ifname: 'eth1' };
        await fillAndCollect(harness, validAttachments([wrong, ...others]));
        await expectFree(harness, 1);
      },
    },
    {
      id: 'gc-8',
      level: 'should',
      says: 'attachments in the list that the plugin does not know are ignored, as are unknown keys',
      source: SOURCE,
      needs: ['GC'],
      async check(harness) {
        const one = { containerID: 'never-added', ifname: 'eth0', notYetKnown: true };
        const config = { ...validAttachments([one]), 'cni.dev/not-yet-known': [] };
        for (let round = 0; round < 2; round++) await harness.succeed('GC', { config });
      },
    },
    {
      id: 'gc-9',
      level: 'must',
      says: 'GC needs no variable but CNI_COMMAND and CNI_PATH, and prints nothing',
      source: SOURCE,
      needs: ['GC'],
      async check(harness) {
        const answer = await harness.succeed('GC', { config: validAttachments([]) });
        expect(answer.stdout === '', describeAnswer(answer));
      },
    },
    {
      id: 'gc-10',
      level: 'claim',
      says: 'the list may be in `cni.dev/attachments`, as in an earlier text of the specification',
      source: 'libcni, GCNetworkList, which sends both',
      needs: ['GC', 'gcOldKey', 'few'],
      async check(harness) {
        await fillAndCollect(harness, { 'cni.dev/attachments': attachmentsFrom(harness, 3) });
        await expectFree(harness, 2);
      },
    },
  ],
};
