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

/**
 * The context of a function that several commands share. If `command` is absent, flags such as
 * `--ignore-live-addresses` count as unset.
 */
export type CallerContext = Pick<CommandContext, 'config' | 'io'> & { readonly command?: Command };

/** Defines a CLI command. If `run` refuses, the code `usage` means a usage error, and any other code a failure. */
export interface CommandSpec {
  /** The command's group, such as `token` in `hedgerow token create`. */
  readonly group?: string;
  /** The command's name and arguments, in the syntax of the `commander` library. */
  readonly usage: string;
  readonly help: string;
  /** The configuration options that the command takes, in addition to `commonOptions`. */
  readonly options?: readonly OptionSpec[];
  /** Options that only this command has. */
  readonly setUp?: (command: Command) => void;
  run(context: CommandContext): Promise<Result<unknown>>;
}
