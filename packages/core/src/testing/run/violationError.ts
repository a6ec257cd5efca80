/** The error that `check` throws: the violated invariant, the shortest failing run, and how to reproduce it. */
import { allCheckers } from '../checkers/index.ts';
import type { RunOptions, Script, Violation } from '../contract/index.ts';
import { actionText } from '../events/index.ts';
import { faultEventsOf } from './faultEvents.ts';
import { type ShrinkLimits, type Shrunk, shrink } from './shrink.ts';
import { isExplicitScript } from './shrinkNumbers.ts';
import { type Outcome, simulate } from './simulate.ts';

/** How many events and history lines the report prints. `script` has all events. */
const maxShownLines = 20;

/** Thrown when a run violates an invariant. The message contains the full report. */
export class ViolationError extends Error {
  /** Identifies this class of error. */
  override readonly name = 'ViolationError';
  /** Which invariant was violated, and when. */
  readonly violation: Violation;
  /** The shortest failing script found. To replay it, call `check({ script })` with otherwise the same options. */
  readonly script: Script;

  /** @internal */
  constructor(message: string, violation: Violation, script: Script) {
    super(message);
    this.violation = violation;
    this.script = script;
  }
}

/** Shrinks a failing script and builds its report. `runs`: how many runs `check` had made, including this one. */
export function violationError(
  failingScript: Script,
  { outcome, runs }: { readonly outcome: Outcome; readonly runs: number },
  options: RunOptions,
  limits: ShrinkLimits | false,
): ViolationError {
  const shrunk = limits === false ? undefined : shrink(outcome.listed, options, limits);
  const script = shrunk?.script ?? failingScript;
  const { cluster, violation = notReproducedViolation } = simulate(script, {
    ...options,
    isTraced: true,
  });
  const { invariant, message, atMs, limit } = violation;
  const checker = (options.checkers ?? allCheckers)().find((each) => each.invariant === invariant);
  // A run continues after the excused failure that it reports.
  const { lines } = cluster.history;
  const excuseAt = cluster.violation ? -1 : lines.findIndex((line) => line.endsWith(message));
  const history = excuseAt < 0 ? lines : lines.slice(0, excuseAt + 1);
  const parts = [
    `${invariant} is broken${checker === undefined ? '' : `: ${checker.says}`}`,
    `${message}\n(after ${(atMs / 1_000).toFixed(1)} s of virtual time; seed ${failingScript.seed}, run ${runs})`,
    ...(limit === undefined ? [] : [`To accept this limit, pass tolerated: ["${limit}"]`]),
    ...eventsText(script, shrunk, options),
    `The end of the history:\n${history.slice(-maxShownLines).join('\n')}`,
    `To reproduce, with the same other options: check({ script: ${JSON.stringify(script)} })`,
  ];
  return new ViolationError(parts.join('\n\n'), violation, script);
}

/** Reported when a failing run passes on replay, which means that it is not deterministic. */
const notReproducedViolation: Violation = {
  invariant: 'replay',
  message:
    'the run violated an invariant once, but not when it was repeated: it depends on something other than its script',
  atMs: 0,
};

function eventsText(
  script: Script,
  shrunk: Shrunk | undefined,
  options: RunOptions,
): readonly string[] {
  if (!isExplicitScript(script)) return [];
  const { actions, net, writeErrors } = script.events;
  const lines = [
    ...actions.map((each) => actionText(each, faultEventsOf(options))),
    ...net.map(
      ({ from, to, n, kind, byMs }) => `message ${n} of n${from} to n${to}: ${kind} ${byMs}`,
    ),
    ...(writeErrors === 0 ? [] : [`${writeErrors} of all writes fail`]),
  ];
  const omittedLine =
    lines.length > maxShownLines ? [`and ${lines.length - maxShownLines} more`] : [];
  const headingText = shrunk === undefined ? 'What happens' : `Shortened in ${shrunk.runs} runs to`;
  const shown = [...lines.slice(0, maxShownLines), ...omittedLine].map((line) => `  ${line}`);
  const body = lines.length === 0 ? ' no events after the nodes start' : `\n${shown.join('\n')}`;
  return [`${headingText}, on ${script.nodes} nodes:${body}`];
}
