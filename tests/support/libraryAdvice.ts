/** Collects the advice that a library member gives, and finds the calls in it that its handle lacks. */
import {
  libraryRemovalRefusal,
  libraryWarning,
  libraryWording,
  recoveryActions,
  recoveryStep,
  refusals,
} from '@hedgerow/core/internal/diagnostics';
import { alarmExamples, waitingExamples } from '../generators/diagnosticExamples.ts';
import { warningExamples } from '../generators/warningExamples.ts';

type Kind = 'replica' | 'peer';
type Examples = Record<string, Record<string, readonly Record<string, unknown>[]>>;

/** The codes that only the parts of a host raise. A new code counts as one that the library can meet. */
const hostsOnly = new Set(
  `duplicate wiped hold-down pieces handover run-directory migration held blind route route-refused forwarding
   overlap stale-routes foreign vm-migration no-pool unisolated forget-paused forgotten-host server-down dns-incomplete dns-conflict dns-copies`.split(
    /\s+/,
  ),
);

const peersOnly = new Set(['names-unverified', 'ranges-unknown']);

function mayRaise(kind: Kind, code: string): boolean {
  if (peersOnly.has(code)) return kind === 'peer';
  return !hostsOnly.has(code) && (kind === 'replica' || !code.startsWith('names'));
}

function diagnosticsOf(kind: Kind, examples: object) {
  return Object.entries(examples as Examples)
    .filter(([code]) => mayRaise(kind, code))
    .flatMap(([code, causes]) =>
      Object.entries(causes).flatMap(([cause, all]) =>
        // The agent adds `removal` only on a host.
        all.map(({ removal, ...args }) => ({ code, cause, args, message: '' })),
      ),
    );
}

/** Every recovery step of this kind. Some appear only after minutes of silence. */
export function recoveryFor(kind: Kind) {
  const context = { nameOf: String, isOperator: true, kind, holdDownMs: 1 };
  return (Object.keys(recoveryActions) as (keyof typeof recoveryActions)[]).map((action) =>
    recoveryStep({ action, members: ['b'] }, context),
  );
}

/** Every text of the catalogues that a member of this kind can report. */
export function catalogueFor(kind: Kind): string[] {
  const entries = [
    ...diagnosticsOf(kind, alarmExamples).map((each) => libraryWording(kind, 'alarm', each)),
    ...diagnosticsOf(kind, waitingExamples).map((each) => libraryWording(kind, 'waiting', each)),
  ];
  const notices = diagnosticsOf(kind, warningExamples).map((each) =>
    libraryWarning(kind, { ...each, severity: 'info', runbook: '' }),
  );
  return [
    ...entries.flatMap(({ message, impact = '', steps = [] }) => [message, impact, ...steps]),
    ...notices.flatMap(({ message, remedy = '' }) => [message, remedy]),
    ...recoveryFor(kind).flatMap(({ summary, commands }) => [summary, ...commands]),
    ...Object.keys(refusals.refused.messages).map(
      (cause) => libraryRemovalRefusal(kind, cause, 'b') ?? '',
    ),
  ];
}

/** The calls that these texts advise, such as `agent.status`. */
export function advisedCalls(texts: unknown): string[] {
  const matches = JSON.stringify(texts).matchAll(/\b((?:agent\.)?[a-z]\w*)\(/g);
  return [...new Set([...matches].map(([, call = '']) => call))];
}

/** The advised calls that this handle does not have. */
export function missingCalls(handle: object, texts: unknown): string[] {
  const find = (call: string) => call.split('.').reduce((at, key) => Reflect.get(at, key), handle);
  return advisedCalls(texts).filter((call) => typeof find(call) !== 'function');
}
