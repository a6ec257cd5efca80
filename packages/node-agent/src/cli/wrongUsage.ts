/** What is wrong with a command line, in our words and with what may have been meant. The parser's own stay unsaid. */
import type { Refusal } from '@hedgerow/core';
import type { Command, CommanderError } from 'commander';
import { suggest } from './config/index.ts';

/** Thrown out of the parser, which knows no other way. */
export class WrongUsage extends Error {
  readonly refusal: Refusal;

  constructor(command: Command, problem: string) {
    const message = `${problem} See: ${nameOf(command)} --help`;
    super(message);
    this.refusal = { code: 'usage', message };
  }
}

/** `hedgerow token create` */
export function nameOf(command: Command): string {
  const { parent } = command;
  return parent === null ? command.name() : `${nameOf(parent)} ${command.name()}`;
}

/** The words for an error of the parser about this command. */
export function explain(command: Command, { code, message }: CommanderError): string {
  const [, named = ''] = /'([^']*)'/.exec(message) ?? [];
  switch (code) {
    case 'commander.unknownOption':
      return unknownOption(command, named);
    case 'commander.missingArgument':
      return `${nameOf(command)} needs ${argumentsOf(command)}.`.replace(/\.{4}$/, '...');
    case 'commander.optionMissingArgument':
      return `${named.split(' ')[0]} needs a value: ${named}.`;
    case 'commander.excessArguments':
      return excess(command);
    default:
      return `${message.replace(/^error: /, '')}.`;
  }
}

/** An option that the command does not have. */
export function unknownOption(command: Command, typed: string): string {
  const [flag = typed] = typed.split('=');
  const flags = command.options.flatMap(({ long }) => long ?? []);
  if (flags.includes(flag)) return `${flag} takes no value.`;
  const owners = subcommands(command).filter(({ options }) => options.some((o) => o.long === flag));
  const [owner] = owners;
  if (owner !== undefined) {
    return `${flag} is not an option of ${nameOf(command)}: write it after the command, as in ${nameOf(owner)} ${flag}.`;
  }
  return `There is no option ${flag}.${didYouMean(flag.replace(/^-+/, ''), flags, '--')}`;
}

/** A command that is not there. */
export function unknownCommand(group: Command, typed: string): string {
  const names = group.commands.map((command) => command.name());
  const guess = didYouMean(typed, names);
  const all = guess === '' ? ` Available commands: ${names.join(', ')}.` : guess;
  return `There is no command "${nameOf(group)} ${typed}".${all}`;
}

function didYouMean(typed: string, known: readonly string[], mark = ''): string {
  if (known.length === 0) return '';
  const plain = known.map((each) => each.slice(mark.length));
  const guess = suggest(typed, plain);
  return guess === undefined ? '' : ` Did you mean ${mark}${guess}?`;
}

function excess(command: Command): string {
  const expected = command.registeredArguments.length;
  const extra = command.args.slice(expected).join(' ');
  if (command.commands.length > 0) return unknownCommand(command, extra);
  const takes = expected === 0 ? 'no arguments' : `only ${argumentsOf(command)}`;
  return `${nameOf(command)} takes ${takes}, but also got "${extra}".`;
}

function argumentsOf({ registeredArguments }: Command): string {
  return registeredArguments
    .map((each) => `<${each.name()}>${each.variadic ? '...' : ''}`)
    .join(' ');
}

function subcommands(command: Command): readonly Command[] {
  return command.commands.flatMap((each) => [each, ...subcommands(each)]);
}
