// The variables of the protocol: missing, hostile, or more of them than needed.

import type { Answer } from '../callPlugin.ts';
import { describeAnswer } from '../harness.ts';
import type { RuleGroup } from '../rule.ts';
import { checkEach, expect } from '../violation.ts';

const SOURCE = '1.1.0, section 5, Error; section 2, Parameters';

const REQUIRED_VARIABLES: readonly (readonly [string, readonly string[]])[] = [
  ['ADD', ['CNI_CONTAINERID', 'CNI_IFNAME', 'CNI_NETNS']],
  ['DEL', ['CNI_CONTAINERID', 'CNI_IFNAME']],
  ['CHECK', ['CNI_CONTAINERID', 'CNI_IFNAME', 'CNI_NETNS']],
];

function expectEnvironmentError(answer: Answer): void {
  expect(answer.status !== 0 && answer.json?.['code'] === 4, describeAnswer(answer));
}

export const environment: RuleGroup = {
  title: 'Environment',
  rules: [
    {
      id: 'environment-1',
      level: 'should',
      says: 'an unknown CNI_COMMAND is code 4',
      source: SOURCE,
      check: (harness) =>
        checkEach(
          ['add', 'REMOVE', 'ADD '],
          (command) => JSON.stringify(command),
          async (command) =>
            expectEnvironmentError(await harness.call('ADD', { env: { CNI_COMMAND: command } })),
        ),
    },
    {
      id: 'environment-2',
      level: 'must',
      says: 'a missing or empty variable that a verb needs is code 4, and the message names it',
      source: SOURCE,
      async check(harness) {
        const verbs = REQUIRED_VARIABLES.filter(
          ([verb]) => verb !== 'CHECK' || harness.newest >= '0.4.0',
        );
        const cases = verbs.flatMap(([verb, names]) =>
          names.flatMap((name) => [undefined, ''].map((value) => ({ verb, name, value }))),
        );
        await checkEach(
          cases,
          ({ verb, name, value }) => `${verb}, ${value === '' ? 'empty' : 'no'} ${name}`,
          async ({ verb, name, value }) => {
            const answer = await harness.call(verb, { env: { [name]: value } });
            expectEnvironmentError(answer);
            const text = `${answer.json?.['msg']} ${answer.json?.['details']}`;
            expect(
              text.includes(name),
              `the message does not name ${name}: ${describeAnswer(answer)}`,
            );
          },
        );
      },
    },
    {
      id: 'environment-3',
      level: 'must',
      says: 'CNI_PATH is optional',
      source: '1.1.0, section 2, ADD, DEL, CHECK',
      async check(harness) {
        const env = { CNI_PATH: undefined };
        const { result } = await harness.add({ env });
        if (harness.newest >= '0.4.0')
          await harness.succeed('CHECK', { env, config: { prevResult: result } });
        await harness.succeed('DEL', { env });
      },
    },
    {
      id: 'environment-4',
      level: 'must',
      says: 'a container id that does not start with a letter or digit, or has other characters than letters, digits, `_`, `.` and `-`, is code 4',
      source: SOURCE,
      check: (harness) =>
        checkEach(
          ['../../etc/x', 'a/b', '.', '..', '-a', '_a', ' a', 'a b', 'a\nb', 'é', 'a:b', '$(x)'],
          (id) => JSON.stringify(id),
          async (id) => expectEnvironmentError(await harness.call('ADD', { id })),
        ),
    },
    {
      id: 'environment-5',
      level: 'should',
      says: 'an interface name that Linux cannot have is code 4',
      source: `${SOURCE}; 0.4.0, Parameters`,
      check: (harness) =>
        checkEach(
          ['..', '.', 'a/b', 'a b', 'a:b', 'sixteencharacter', '\t'],
          (ifname) => JSON.stringify(ifname),
          async (ifname) => expectEnvironmentError(await harness.call('ADD', { ifname })),
        ),
    },
    {
      id: 'environment-6',
      level: 'must',
      says: 'container ids of 64 and of 4,000 characters are accepted, or refused with an error',
      source: '1.1.0, section 2, Parameters, Errors',
      async check(harness) {
        const id = 'a'.repeat(64);
        await harness.add({ id });
        await harness.succeed('DEL', { id });
        const answer = await harness.call('ADD', { id: 'b'.repeat(4000) });
        const isRefused = answer.status !== undefined && answer.json?.['code'] !== undefined;
        expect(answer.status === 0 || isRefused, describeAnswer(answer));
      },
    },
    {
      id: 'environment-7',
      level: 'must',
      says: 'malformed CNI_ARGS is ignored or refused with an error',
      source: '1.1.0, section 2, Parameters, Errors',
      check: (harness) =>
        checkEach(
          ['text', '=', ';;;', 'A=', '=B', 'A=B=C', ';A=B', 'é=1', 'A=B;'.repeat(2000)],
          (args) => JSON.stringify(args.slice(0, 12)),
          async (args) => {
            const env = { CNI_ARGS: args };
            const answer = await harness.call('ADD', { env });
            const isRefused = answer.status !== undefined && answer.json?.['code'] !== undefined;
            expect(answer.status === 0 || isRefused, describeAnswer(answer));
            await harness.succeed('DEL');
          },
        ),
    },
    {
      id: 'environment-8',
      level: 'convention',
      says: 'with IgnoreUnknown, unknown keys of CNI_ARGS are ignored, as Kubernetes sends them',
      source: 'libcni, pkg/types/args.go',
      check: (harness) =>
        checkEach(
          ['1', 'true'],
          (flag) => `IgnoreUnknown=${flag}`,
          async (flag) => {
            const args = [`IgnoreUnknown=${flag}`, 'K8S_POD_NAMESPACE=default', 'K8S_POD_NAME=web'];
            const env = { CNI_ARGS: args.join(';') };
            await harness.add({ env });
            await harness.succeed('DEL', { env });
          },
        ),
    },
    {
      id: 'environment-9',
      level: 'claim',
      says: 'unknown keys of CNI_ARGS are ignored without IgnoreUnknown too',
      source: "the plugin's documentation",
      needs: ['ignoresUnknownArgs'],
      async check(harness) {
        await harness.add({ env: { CNI_ARGS: 'K8S_POD_NAME=web;FOO=BAR' } });
      },
    },
    {
      id: 'environment-10',
      level: 'must',
      says: 'other variables change nothing, and none is needed',
      source: '1.1.0, section 2, Parameters',
      async check(harness) {
        await harness.add({ env: { PATH: undefined, HOME: undefined } });
        const env = { HOME: '/nonexistent', PATH: '', LANG: 'x', TMPDIR: '/nonexistent' };
        await harness.add({ id: 'c2', env });
      },
    },
    {
      id: 'environment-11',
      level: 'convention',
      says: 'without CNI_COMMAND a plugin prints no result, identifies itself on standard error and exits with 0',
      source: 'libcni, pkg/skel; Nomad detects plugins this way',
      check: (harness) =>
        checkEach(
          [undefined, ''],
          (command) => (command === undefined ? 'missing' : 'empty'),
          async (command) => {
            const answer = await harness.call('ADD', { env: { CNI_COMMAND: command } });
            expect(answer.status === 0 && answer.stdout === '', describeAnswer(answer));
          },
        ),
    },
  ],
};
