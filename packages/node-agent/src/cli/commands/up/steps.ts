/** The plan that `up` and `down` print and carry out, and the ways in which its steps call commands and programs. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ok, type Result, refuse } from '@hedgerow/core';
import { Command } from 'commander';
import { runProgram } from '../../../support/programs.ts';
import { confirm } from '../../answer.ts';
import type { CommandContext, CommandSpec } from '../types.ts';

/** One line of the plan. Running it twice has the same effect as running it once. */
export interface Step {
  readonly text: string;
  run(): Result<unknown> | Promise<Result<unknown>>;
}

/** Prints the plan, and runs it up to the first failure. False after `--dry-run`. */
export async function carryOut(
  { config, command, io }: CommandContext,
  steps: readonly Step[],
  mustAsk: boolean,
): Promise<Result<boolean>> {
  const { yes, dryRun } = command.opts<{ yes?: boolean; dryRun?: boolean }>();
  const tell = config.json ? io.err : io.out;
  const plan = steps.map(({ text }) => text);
  tell(['Plan:', ...plan.map((text, at) => `  ${at + 1}. ${text}`)].join('\n'));
  if (dryRun) {
    io.out(config.json ? JSON.stringify({ plan }, undefined, 2) : 'Nothing was changed.');
    return ok(false);
  }
  const confirmed = mustAsk && !yes ? await confirm(io, 'yes') : ok(undefined);
  if (!confirmed.ok) return confirmed;
  for (const [at, step] of steps.entries()) {
    tell(`Step ${at + 1} of ${steps.length}: ${step.text.split(/, | \(/)[0]}`);
    const done = await Promise.resolve().then(step.run).catch(asRefusal);
    if (!done.ok) return done;
  }
  return ok(true);
}

function asRefusal(error: NodeJS.ErrnoException): Result<never> {
  if (error.syscall === undefined) throw error;
  return refuse('install', `${error.message}. Fix this, and repeat the command.`);
}

/** Runs another command with these flags and arguments. Only its warnings are printed. */
export function call(
  spec: CommandSpec,
  { config, io }: CommandContext,
  flags: Readonly<Record<string, unknown>>,
  ...args: string[]
): Promise<Result<unknown>> {
  const command = Object.assign(new Command(), { args });
  for (const [key, value] of Object.entries(flags)) command.setOptionValue(key, value);
  return spec.run({ config, command, io: { ...io, out: () => undefined } });
}

/** `su` and cron leave these directories out of PATH. */
export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
const path = `${process.env['PATH'] ?? systemPath}:${systemPath}`;

/** True if the host has this program. */
export function isInstalled(program: string): boolean {
  return path.split(':').some((directory) => existsSync(join(directory, program)));
}

/** The output of a program. It gets no variable that could point it at the runtime of another host. Code: `install`. */
export async function exec(program: string, ...args: string[]): Promise<Result<string>> {
  const env = { PATH: path, HOME: process.env['HOME'], DOCKER_CONTEXT: 'default' };
  const { error, stdout, stderr } = await runProgram(program, args, { env, timeout: 120_000 });
  if (error === null) return ok(stdout.trim());
  const why = stderr.trim() || error.message;
  return refuse('install', `"${program} ${args.join(' ')}" failed: ${why}`);
}

/** True if systemd runs and has the agent's unit, which the npm package lacks. */
export function hasService(): boolean {
  const units = ['/etc', '/usr/local/lib', '/usr/lib', '/lib'];
  return (
    existsSync('/run/systemd/system') &&
    units.some((top) => existsSync(`${top}/systemd/system/hedgerow.service`))
  );
}
