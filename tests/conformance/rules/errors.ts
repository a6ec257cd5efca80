// What a plugin prints when it cannot do what it is asked.

import type { Answer } from '../callPlugin.ts';
import type { Harness } from '../harness.ts';
import { describeAnswer } from '../harness.ts';
import { abbreviate } from '../json.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';

/** Codes that the specification has; from 100 on they are the plugin's own. */
const SPEC_CODES = new Set([1, 2, 3, 4, 5, 6, 7, 11, 50, 51]);

interface InvalidCall {
  readonly name: string;
  make(harness: Harness): Promise<Answer>;
}

const INVALID_CALLS: readonly InvalidCall[] = [
  {
    name: 'a version that is not known',
    make: (harness) => harness.call('ADD', { version: '99.0.0' }),
  },
  { name: 'input that is not JSON', make: (harness) => harness.call('ADD', { input: 'not JSON' }) },
  { name: 'no network name', make: (harness) => harness.call('ADD', { config: { name: null } }) },
  {
    name: 'no CNI_CONTAINERID',
    make: (harness) => harness.call('ADD', { env: { CNI_CONTAINERID: undefined } }),
  },
  { name: 'a CNI_COMMAND that is not known', make: (harness) => harness.call('REMOVE') },
  {
    name: 'an ipam that is no object',
    make: (harness) => harness.call('ADD', { config: { ipam: 'x' } }),
  },
];

function checkInvalidCalls(harness: Harness, check: (answer: Answer) => void): Promise<void> {
  return checkEach(
    INVALID_CALLS,
    ({ name }) => name,
    async ({ make }) => check(await make(harness)),
  );
}

export const errors: RuleGroup = {
  title: 'Errors',
  rules: [
    {
      id: 'errors-1',
      level: 'must',
      says: 'the exit status is not 0',
      source: '1.1.0, section 2, Errors',
      check: (harness) =>
        checkInvalidCalls(harness, (answer) => {
          expect(answer.status !== 0, describeAnswer(answer));
          expect(answer.status !== undefined, describeAnswer(answer));
        }),
    },
    {
      id: 'errors-2',
      level: 'should',
      says: 'standard output is one JSON object with a numeric `code` and a `msg`',
      source: '1.1.0, section 5, Error',
      check: (harness) =>
        checkInvalidCalls(harness, ({ json, stdout }) => {
          expect(json !== undefined, `it is ${abbreviate(stdout)}`);
          expect(Number.isInteger(json['code']), `code is ${abbreviate(json['code'])}`);
          expect(typeof json['msg'] === 'string' && json['msg'] !== '', 'msg is no text');
          const { details = '' } = json;
          expect(typeof details === 'string', `details is ${abbreviate(details)}`);
        }),
    },
    {
      id: 'errors-3',
      level: 'should',
      says: 'the object has `cniVersion`',
      source: '1.1.0, section 5, Error',
      check: (harness) =>
        checkInvalidCalls(harness, ({ json }) => {
          const version = json?.['cniVersion'];
          expect(typeof version === 'string', `it is ${abbreviate(version)}`);
        }),
    },
    {
      id: 'errors-4',
      level: 'should',
      says: '`cniVersion` is that of the request, where that is one that the plugin speaks',
      source: '1.0.0, section 5, Error',
      check: (harness) =>
        checkEach(
          harness.versions,
          (version) => version,
          async (version) => {
            const env = { CNI_CONTAINERID: undefined };
            const { json } = await harness.call('ADD', { version, env });
            expect(json?.['cniVersion'] === version, `it is ${abbreviate(json?.['cniVersion'])}`);
          },
        ),
    },
    {
      id: 'errors-5',
      level: 'must',
      says: 'codes below 100 are those of the specification; ADD never returns 3, 50 or 51',
      source: '1.1.0, section 5, Error; section 2, STATUS',
      check: (harness) =>
        checkInvalidCalls(harness, (answer) => {
          const code = answer.json?.['code'];
          if (typeof code !== 'number') return;
          expect(code >= 100 || SPEC_CODES.has(code), `code ${code} is not known`);
          expect(![3, 50, 51].includes(code), `code ${code}`);
        }),
    },
    {
      id: 'errors-6',
      level: 'must',
      says: 'a successful call writes no log to standard output',
      source: '1.1.0, section 5, Error ("stderr can be used for logs")',
      async check(harness) {
        const { stdout } = await harness.succeed('ADD');
        expect(stdout.trim().startsWith('{') && stdout.trim().endsWith('}'), abbreviate(stdout));
      },
    },
  ],
};
