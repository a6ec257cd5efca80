// On a host that `hedgerow up` has set up, the status advises `up` and `down`, and not the commands beneath them.
import {
  adviceForUp,
  alarms,
  type Catalogue,
  type RecoveryAction,
  recoveryActions,
  recoveryStep,
  waitingCatalogue,
} from '@hedgerow/core/internal/diagnostics';
import { expect, it } from 'vitest';
import { alarmExamples, type Examples, waitingExamples } from '../generators/diagnosticExamples.ts';

const isForOtherHosts = (text: string): boolean =>
  /hedgerow (init|join|rejoin|agent)\b|state directory away|`(--peer|peers)`/.test(text);

/** The message and the steps of every example, as a host of `up` words them. */
function textsOf<Codes>(catalogue: Catalogue<Codes>, examples: Examples<Codes>): readonly string[] {
  const texts: string[] = [];
  for (const code in examples) {
    const { messages, steps } = catalogue[code];
    for (const cause in messages) {
      for (const args of examples[code][cause as keyof Codes[typeof code]]) {
        const general = messages[cause as keyof Codes[typeof code]](args);
        const forUp = adviceForUp({ code, cause, args: args as Record<string, unknown> });
        texts.push(forUp.message ?? general, ...(forUp.steps ?? steps));
      }
    }
  }
  return texts;
}

it('on a host that `up` set up, no alarm or waiting entry advises low-level commands such as init or join', () => {
  const texts = [...textsOf(alarms, alarmExamples), ...textsOf(waitingCatalogue, waitingExamples)];
  expect(texts.join()).toContain('hedgerow down --force');
  expect(texts.filter(isForOtherHosts)).toEqual([]);
});

it('on a host that `up` set up, no recovery step advises low-level commands such as init or join', () => {
  const context = { nameOf: String, isOperator: true, hasUp: true, holdDownMs: 60_000 };
  const texts = (Object.keys(recoveryActions) as RecoveryAction[])
    .map((action) => recoveryStep({ action, members: ['birch'] }, context))
    .flatMap(({ summary, commands }) => [summary, ...commands]);
  expect(texts.filter(isForOtherHosts)).toEqual([]);
});

it('the `forgotten` alarm still counts the addresses in use when it advises `hedgerow down`', () => {
  const { message } = adviceForUp({ code: 'forgotten', cause: 'forgotten', args: { inUse: 3 } });
  expect(message).toMatch(/hedgerow down.*in use here: 3$/);
});
