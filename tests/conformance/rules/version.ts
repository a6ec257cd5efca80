// VERSION tells a runtime which versions it may speak, before anything is configured.

import { describeAnswer } from '../harness.ts';
import { abbreviate } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';

const semver = /^\d+\.\d+\.\d+$/;

export const version: RuleGroup = {
  title: 'VERSION',
  rules: [
    {
      id: 'version-1',
      level: 'must',
      says: 'VERSION lists the versions that are supported',
      source: '1.1.0, section 5, VERSION Success',
      async check(harness) {
        const { json } = await harness.succeed('VERSION');
        const listed = json?.['supportedVersions'];
        expect(Array.isArray(listed) && listed.length > 0, 'there is no list of versions');
        const invalid = listed.find((one) => typeof one !== 'string' || !semver.test(one));
        expect(invalid === undefined, `${abbreviate(invalid)} is no version`);
        expect(new Set(listed).size === listed.length, 'a version is listed twice');
      },
    },
    {
      id: 'version-2',
      level: 'must',
      says: 'VERSION echoes the `cniVersion` of its input, whichever it is',
      source: '1.1.0, section 5, VERSION Success',
      check: (harness) =>
        checkEach(
          [...harness.listed, '9.9.9'],
          (requested) => requested,
          async (requested) => {
            const input = JSON.stringify({ cniVersion: requested });
            const { json } = await harness.succeed('VERSION', { input });
            expect(
              json?.['cniVersion'] === requested,
              `answers ${abbreviate(json?.['cniVersion'])}`,
            );
          },
        ),
    },
    {
      id: 'version-3',
      level: 'must',
      says: 'VERSION needs no variable but CNI_COMMAND',
      source: '1.1.0, section 2, VERSION',
      async check(harness) {
        await harness.succeed('VERSION', { input: '{"cniVersion":"1.0.0"}' });
      },
    },
    {
      id: 'version-4',
      level: 'must',
      says: 'each listed version works, and its results carry it',
      source: '1.1.0, section 5, ADD Success',
      check: (harness) =>
        checkEach(
          harness.listed,
          (listed) => listed,
          async (listed) => {
            const id = `v${listed.replaceAll('.', '-')}`;
            const { json } = await harness.succeed('ADD', { version: listed, id });
            expect(json?.['cniVersion'] === listed, `carries ${abbreviate(json?.['cniVersion'])}`);
            await harness.succeed('DEL', { version: listed, id });
          },
        ),
    },
    {
      id: 'version-5',
      level: 'must',
      says: 'a version that is not listed is refused with code 1',
      source: '1.1.0, section 5, Error',
      check: (harness) =>
        checkEach(
          ['0.9.9', '1.99.0', '99.0.0'],
          (requested) => requested,
          async (requested) => {
            const answer = await harness.call('ADD', { version: requested });
            expect(answer.status !== 0 && answer.json?.['code'] === 1, describeAnswer(answer));
          },
        ),
    },
    {
      id: 'version-6',
      level: 'convention',
      says: 'a configuration without `cniVersion` counts as 0.1.0',
      source: 'libcni, pkg/types/create, DecodeVersion',
      async check(harness) {
        const answer = await harness.call('ADD', { config: { cniVersion: null } });
        const isRefused = answer.status !== 0 && answer.json?.['code'] === 1;
        const isDone = answer.status === 0 && answer.json?.['cniVersion'] === '0.1.0';
        expect(harness.listed.includes('0.1.0') ? isDone : isRefused, describeAnswer(answer));
      },
    },
    {
      id: 'version-7',
      level: 'should',
      says: 'CHECK before 0.4.0 is refused with code 1',
      source: '1.1.0, section 5, Error; CHECK came with 0.4.0',
      needs: ['CHECK'],
      async check(harness) {
        const added = await harness.add({ version: '0.3.1' });
        const config = { prevResult: added.result };
        const answer = await harness.call('CHECK', { version: '0.3.1', config });
        expect(answer.status !== 0 && answer.json?.['code'] === 1, describeAnswer(answer));
      },
    },
    {
      id: 'version-8',
      level: 'should',
      says: 'GC and STATUS before 1.1.0 are refused with code 1',
      source: '1.1.0, section 5, Error; both came with 1.1.0',
      needs: ['GC'],
      check: (harness) =>
        checkEach(
          ['GC', 'STATUS'],
          (verb) => verb,
          async (verb) => {
            const config = { 'cni.dev/valid-attachments': [] };
            const answer = await harness.call(verb, { version: '1.0.0', config });
            expect(answer.status !== 0 && answer.json?.['code'] === 1, describeAnswer(answer));
          },
        ),
    },
  ],
};
