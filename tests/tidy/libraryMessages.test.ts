// The diagnostics that a replica of `openIpam` can report advise calls, and no commands.
import { alarms, waitingCatalogue } from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import { rewordForLibrary } from '../../packages/node-agent/src/wording/libraryAdvice.ts';
import { alarmExamples, waitingExamples } from '../generators/diagnosticExamples.ts';

function expectCalls(messages: object, examples: Readonly<Record<string, readonly object[]>>) {
  for (const [cause, render] of Object.entries(messages))
    for (const args of examples[cause] ?? [])
      expect(rewordForLibrary(render(args), 'replica')).not.toContain('hedgerow ');
}

it.each([
  'other-cluster',
  'rolled-back',
  'names-forked',
  'clone',
  'frozen',
  'forgotten',
  'revoked',
] as const)("the library's alarm %s advises no CLI command", (code) =>
  expectCalls(alarms[code].messages, alarmExamples[code]),
);

it.each(['start', 'storage', 'quorum', 'names', 'guardians', 'connection', 'forget'] as const)(
  "the library's waiting code %s advises no CLI command",
  (code) => expectCalls(waitingCatalogue[code].messages, waitingExamples[code]),
);

it.each([
  ['Run `hedgerow forget b:4710`.', "Call remove('b:4710')."],
  ['"hedgerow status" shows why.', 'agent.status() shows why.'],
  ['run `hedgerow dispute ls`', 'run `hedgerow dispute ls` (needs `api: true`)'],
])(
  'the library rewrites the CLI advice in %s, and a second rewrite changes nothing',
  (message, expected) => {
    expect(rewordForLibrary(rewordForLibrary(message, 'replica'), 'replica')).toBe(expected);
  },
);
