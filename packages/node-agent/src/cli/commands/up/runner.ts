/** Prints a plan, asks for confirmation, and runs its steps in order up to the first failure. */
import { ok, type Result, refuse } from '@hedgerow/core';
import type { Io } from '../../io.ts';
import { confirm } from '../../output.ts';
import type { Host } from '../../system/host.ts';

/** One step of `up` or `down`. Running it again, even after it was killed, has the same effect as running it once. */
export interface Step {
  /** Announces the step when it starts. */
  readonly title: string;
  /** A consequence that the user reads once, before the step runs. It continues the title, so it begins with a space or punctuation. */
  readonly detail?: string;
  /** Continues the title and the detail in a dry run only. */
  readonly explanation?: string;
  run(host: Host): Promise<Result<unknown>>;
}

/** What `up` or `down` will do. */
export interface Plan {
  /** Warnings and notes, printed before the steps. */
  readonly notices: readonly string[];
  readonly steps: readonly Step[];
}

/** The options for running the steps of `up` or `down`. */
export interface RunOptions {
  readonly io: Io;
  readonly json: boolean;
  readonly dryRun: boolean;
  readonly mustConfirm: boolean;
}

/**
 * Runs the steps until one fails. It lists them beforehand only in a dry run, or to ask for confirmation. With `json`,
 * progress goes to stderr.
 */
export async function runPlan(
  host: Host,
  { notices, steps }: Plan,
  { io, json, dryRun, mustConfirm }: RunOptions,
): Promise<Result<'empty' | 'dry-run' | 'done'>> {
  for (const notice of notices) io.err(notice);
  if (steps.length === 0) return ok('empty');
  const print = json ? io.err : io.out;
  if (dryRun) {
    const plan = steps.map(fullStepText);
    print(planText(plan));
    io.out(json ? JSON.stringify({ plan }, undefined, 2) : 'Nothing was changed.');
    return ok('dry-run');
  }
  if (mustConfirm) {
    print(planText(steps.map(shortStepText)));
    const confirmed = await confirm(io, 'yes');
    if (!confirmed.ok) return confirmed;
  }
  for (const [at, step] of steps.entries()) {
    print(`Step ${at + 1} of ${steps.length}: ${mustConfirm ? step.title : shortStepText(step)}`);
    const done = await runStep(host, step);
    if (!done.ok) return done;
  }
  return ok('done');
}

function planText(lines: readonly string[]): string {
  return ['Plan:', ...lines.map((line, at) => `  ${at + 1}. ${line}`)].join('\n');
}

function shortStepText({ title, detail = '' }: Step): string {
  return `${title}${detail}`;
}

/** Describes a step as a dry run prints it. */
export function fullStepText(step: Step): string {
  return `${shortStepText(step)}${step.explanation ?? ''}`;
}

/** Runs one step, and turns a failed system call into a refusal. Any other exception is a bug. */
async function runStep(host: Host, step: Step): Promise<Result<unknown>> {
  try {
    return await step.run(host);
  } catch (error) {
    const { syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    return refuse('install', `${message}. Fix this, and repeat the command.`);
  }
}
