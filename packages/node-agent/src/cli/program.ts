/** Builds commander's parser from the table of commands. */

import type { Refusal } from '@hedgerow/core';
import { Command, type CommanderError } from 'commander';
import { version } from '../support/version.ts';
import { commands, sections } from './commands/all.ts';
import type { CommandSpec } from './commands/types.ts';
import { allOptions, suggest } from './config/index.ts';
import { helpPage } from './helpPage.ts';
import type { Io } from './io.ts';
import { addCommonOptions, addOptions } from './options.ts';

const helpByCommandGroup: Readonly<Record<string, string>> = {
  token: 'manage join tokens',
  member: 'list and revoke hosts',
  authority: 'manage the keys that admit and revoke hosts',
  pool: 'list, add and change address pools',
  dispute: 'list and resolve disputes over addresses that were granted twice',
  checkpoint: 'confirm a checkpoint on a host that was off for long',
  addr: 'inspect, allocate, release, export and import addresses',
  import: 'take over from another allocator; running containers keep their addresses',
  migration: 'fence the addresses of another allocator while a pool moves to Hedgerow',
  'run-dir': 'recover the run directory, which the agent and the plugin share',
  kubernetes: 'set up and maintain the cluster from a Kubernetes pod',
};

/** The output streams and terminal width with which the parser prints help. */
type HelpOutput = Pick<Io, 'out' | 'err' | 'width'>;

/**
 * Builds the parser for all commands, each of which calls `run`. The parser throws `UsageError` for bad input. Given
 * `firstWord` of the command line, it omits the commands that cannot match.
 */
export function createProgram(
  io: HelpOutput,
  run: (spec: CommandSpec, command: Command) => Promise<void>,
  firstWord?: string,
): Command {
  const neededCommands = commandsStartingWith(firstWord);
  const helpWidth = (): number => io.width ?? 100;
  const program = new Command('hedgerow')
    .description('IP address management for containers on many hosts, with no central store')
    .version(version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    // Apply each option to the command that it follows, because `key` and `key rotate` take the same options.
    .enablePositionalOptions()
    .configureHelp({
      formatHelp: (command, help) => helpPage(fullCommandName(command), command, help),
    })
    .configureOutput({
      writeOut: (text) => io.out(text.trimEnd()),
      writeErr: (text) => io.err(text.trimEnd()),
      // Suppress commander's error messages. `parseErrorText` replaces them.
      outputError: () => undefined,
      getOutHelpWidth: helpWidth,
      getErrHelpWidth: helpWidth,
    });
  addCommonOptions(program);
  for (const [heading, specs] of Object.entries(sections)) {
    program.commandsGroup(heading);
    for (const spec of specs.filter((each) => neededCommands.includes(each))) {
      const parent = spec.group === undefined ? program : ensureGroup(program, spec.group);
      const command = withUsageErrors(parent.command(spec.usage)).description(spec.help);
      addOptions(command, spec.options ?? []);
      spec.setUp?.(command);
      addCommonOptions(command);
      command.action(() => run(spec, command));
    }
  }
  program.commandsGroup('Help');
  const help = withUsageErrors(program.command('help [command...]')).description(
    'show the help of a command',
  );
  help.action((words: readonly string[]) => printHelp(program, words));
  return withSubcommandErrors(program);
}

/**
 * Selects the commands that begin with this word, because defining all takes a tenth of a short run. If none matches,
 * it returns all, which help and suggestions need.
 */
function commandsStartingWith(firstWord: string | undefined): readonly CommandSpec[] {
  if (firstWord === '--version' || firstWord === '-V') return [];
  const matching = commands.filter(
    ({ group, usage }) => (group ?? usage.split(' ')[0]) === firstWord,
  );
  return matching.length > 0 ? matching : commands;
}

/** Makes the command throw `UsageError` for a parse error. Requested help still throws commander's own error. */
function withUsageErrors(command: Command): Command {
  return command.allowExcessArguments(false).exitOverride((error) => {
    throw error.exitCode === 0 ? error : new UsageError(command, parseErrorText(command, error));
  });
}

/** Finds or creates a group of commands. A group may also be a command itself, as `key` is. */
function ensureGroup(program: Command, name: string): Command {
  const found = program.commands.find((command) => command.name() === name);
  if (found !== undefined) return found;
  return withSubcommandErrors(
    addCommonOptions(program.command(name).description(helpByCommandGroup[name] ?? '')),
  );
}

/** Makes a group report a missing or unknown command. By default, commander would complain about the options first. */
function withSubcommandErrors(group: Command): Command {
  return withUsageErrors(group)
    .usage('[options] <command>')
    .allowUnknownOption()
    .allowExcessArguments()
    .addHelpText('before', () => {
      checkCommand(group, group.args[0]);
      return '';
    })
    .action(() => {
      const [typedWord] = group.args;
      checkCommand(group, typedWord);
      if (typedWord !== undefined) throw new UsageError(group, unknownOptionText(group, typedWord));
      group.outputHelp({ error: true });
      const problem =
        group.parent === null
          ? 'No command was given.'
          : `${fullCommandName(group)} needs a command.`;
      throw new UsageError(group, problem);
    });
}

/** Throws `UsageError` if the word is neither a command of the group nor an option. */
function checkCommand(group: Command, typedWord = '-'): void {
  const isKnown = group.commands.some((command) => command.name() === typedWord);
  if (isKnown || typedWord.startsWith('-')) return;
  throw new UsageError(group, unknownCommandText(group, typedWord));
}

function printHelp(program: Command, words: readonly string[]): never {
  let found = program;
  for (const word of words) {
    checkCommand(found, word);
    found = found.commands.find((command) => command.name() === word) ?? found;
  }
  return found.help();
}

// The code below replaces commander's usage errors with messages that include suggestions.

/** A usage error. It is an exception, because commander offers no other way to abort parsing. */
export class UsageError extends Error {
  readonly refusal: Refusal;

  constructor(command: Command, problem: string) {
    const message = `${problem} See: ${fullCommandName(command)} --help`;
    super(message);
    this.refusal = { code: 'usage', message };
  }
}

/** The full name of a command, such as `hedgerow token create`. */
export function fullCommandName(command: Command): string {
  const { parent } = command;
  return parent === null ? command.name() : `${fullCommandName(parent)} ${command.name()}`;
}

/** The message for one of commander's errors. */
function parseErrorText(command: Command, { code, message }: CommanderError): string {
  const [, quoted = ''] = /'([^']*)'/.exec(message) ?? [];
  switch (code) {
    case 'commander.unknownOption':
      return unknownOptionText(command, quoted);
    case 'commander.missingArgument':
      return `${fullCommandName(command)} needs ${argumentsOf(command)}.`.replace(/\.{4}$/, '...');
    case 'commander.optionMissingArgument':
      return `${quoted.split(' ')[0]} needs a value: ${quoted}.`;
    case 'commander.excessArguments':
      return excessArgumentsText(command);
    default:
      return `${message.replace(/^error: /, '')}.`;
  }
}

/** The message for an unknown option. */
function unknownOptionText(command: Command, typedWord: string): string {
  const [flag = typedWord] = typedWord.split('=');
  const flags = command.options.flatMap(({ long }) => long ?? []);
  if (flags.includes(flag)) return `${flag} takes no value.`;
  const renamed = allOptions.find(({ formerKey }) => formerKey && flag === `--${formerKey}`);
  if (renamed) return `There is no option ${flag}. Write --${renamed.key}, with the same value.`;
  const commandsWithFlag = subcommands(command).filter(({ options }) =>
    options.some((o) => o.long === flag),
  );
  const commandWithFlag =
    commandsWithFlag.find((each) => command.args.includes(each.name())) ?? commandsWithFlag[0];
  if (commandWithFlag !== undefined) {
    return `${flag} is not an option of ${fullCommandName(command)}: write it after the command, as in ${fullCommandName(commandWithFlag)} ${flag}.`;
  }
  return `There is no option ${flag}.${didYouMean(flag.replace(/^-+/, ''), flags, '--')}`;
}

/** The message for an unknown command. */
function unknownCommandText(group: Command, typedWord: string): string {
  const names = group.commands.map((command) => command.name());
  const guess = didYouMean(typedWord, names);
  const suggestionText = guess === '' ? ` Available commands: ${names.join(', ')}.` : guess;
  return `There is no command "${fullCommandName(group)} ${typedWord}".${suggestionText}`;
}

function didYouMean(typedWord: string, known: readonly string[], prefix = ''): string {
  if (known.length === 0) return '';
  const bareNames = known.map((each) => each.slice(prefix.length));
  const guess = suggest(typedWord, bareNames);
  return guess === undefined ? '' : ` Did you mean ${prefix}${guess}?`;
}

function excessArgumentsText(command: Command): string {
  const expected = command.registeredArguments.length;
  const extra = command.args.slice(expected).join(' ');
  if (command.commands.length > 0) return unknownCommandText(command, extra);
  if (expected === 0) return `${fullCommandName(command)} takes no arguments, but got "${extra}".`;
  return `${fullCommandName(command)} takes only ${argumentsOf(command)}, but also got "${extra}".`;
}

function argumentsOf({ registeredArguments }: Command): string {
  return registeredArguments
    .map((each) => `<${each.name()}>${each.variadic ? '...' : ''}`)
    .join(' ');
}

function subcommands(command: Command): readonly Command[] {
  return command.commands.flatMap((each) => [each, ...subcommands(each)]);
}
