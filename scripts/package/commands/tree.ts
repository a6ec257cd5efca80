// The command line as plain data, read from the program itself: manual pages and completion follow from it.

import { createProgram } from '../../../packages/node-agent/src/cli/program.ts';

/** An option of a command. */
export interface OptionText {
  /** `--run <dir>` */
  readonly flags: string;
  /** `--run` */
  readonly long: string;
  /** `dir`; absent for a switch. */
  readonly value: string | undefined;
  readonly help: string;
}

/** A command, or a group of them. */
export interface CommandText {
  /** `['token', 'create']`; none for the program itself. */
  readonly words: readonly string[];
  /** `hedgerow token create [options]` */
  readonly usage: string;
  readonly help: string;
  readonly options: readonly OptionText[];
  readonly commands: readonly CommandText[];
}

type Command = ReturnType<typeof createProgram>;

/** The whole program. */
export function readCommands(): CommandText {
  const silent = { out: () => {}, err: () => {} };
  return describe(
    createProgram(silent, async () => {}),
    [],
  );
}

function describe(command: Command, words: readonly string[]): CommandText {
  const help = command.createHelp();
  return {
    words,
    usage: help.commandUsage(command),
    help: command.description(),
    options: help.visibleOptions(command).map((option) => ({
      flags: option.flags,
      long: option.long ?? option.flags,
      value: /[<[]([^\]>]+)[\]>]/.exec(option.flags)?.[1],
      help: help.optionDescription(option),
    })),
    commands: help
      .visibleCommands(command)
      .filter((each) => each.name() !== 'help')
      .map((each) => describe(each, [...words, each.name()])),
  };
}

/** The command and all below it. */
export function flattenCommands(command: CommandText): readonly CommandText[] {
  return [command, ...command.commands.flatMap(flattenCommands)];
}

/** Options that every command takes which does something itself. */
export function commonOptions(program: CommandText): readonly OptionText[] {
  const [first, ...others] = flattenCommands(program).filter(
    ({ commands }) => commands.length === 0,
  );
  const isCommon = ({ flags }: OptionText) =>
    others.every(({ options }) => options.some((option) => option.flags === flags));
  return first?.options.filter(isCommon) ?? [];
}
