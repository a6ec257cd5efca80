/** One command of the command line. */
import type { Result } from '@hedgerow/core';
import type { Command } from 'commander';
import type { Config, OptionSpec } from '../config/index.ts';
import type { Io } from '../io.ts';

/** What a command works with. */
export interface CommandContext {
  readonly config: Config;
  /** The parsed command line, with the command's own options and arguments. */
  readonly command: Command;
  readonly io: Io;
}

/** The context of a function that several commands share. Without `command`, no flag turns off a check. */
export type Caller = Pick<CommandContext, 'config' | 'io'> & { readonly command?: Command };

/** A command. Refusals with code `usage` are wrong usage, all others failures. */
export interface CommandSpec {
  /** The command's group, such as `token` in `hedgerow token create`. */
  readonly group?: string;
  /** Name and arguments, as commander writes them. */
  readonly usage: string;
  readonly help: string;
  /** The configuration options that the command takes, in addition to `commonOptions`. */
  readonly options?: readonly OptionSpec[];
  /** Options that only this command has. */
  readonly setUp?: (command: Command) => void;
  run(context: CommandContext): Promise<Result<unknown>>;
}
