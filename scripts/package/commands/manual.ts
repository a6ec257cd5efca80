// Manual pages, written from the tables of commands and options: one for the program, one for each first word, and one
// for the configuration file. The macros are those of man(7).

import { allOptions, envVariableName } from '../../../packages/node-agent/src/cli/config/index.ts';
import { exitCodes } from '../../../packages/node-agent/src/cli/exitCodes.ts';
import { helpWithDefault } from './helpOf.ts';
import { type CommandText, commonOptions, type OptionText } from './tree.ts';

/** Who made a page, and when: `date` as 2026-01-31. */
export interface ReleaseInfo {
  readonly version: string;
  readonly date: string;
}

/** The pages by their file names, such as `hedgerow-token.1`. */
export function manualPages(
  program: CommandText,
  release: ReleaseInfo,
): ReadonlyMap<string, string> {
  const common = commonOptions(program);
  const pages = program.commands.map((command) => commandPage(command, common, release));
  return new Map([
    ['hedgerow.1', programPage(program, common, release)],
    ['hedgerow-config.5', configurationPage(release)],
    ...pages,
  ]);
}

function programPage(
  program: CommandText,
  common: readonly OptionText[],
  release: ReleaseInfo,
): string {
  const { commands, help } = program;
  return page('HEDGEROW', 1, release, `hedgerow \\- ${escapeRoff(help)}`, [
    '.SH SYNOPSIS',
    '.B hedgerow',
    '.I command',
    '[options]',
    '.SH COMMANDS',
    'Each command has its own page, such as',
    '.BR hedgerow-init (1).',
    ...commands.flatMap((command) => item(command.words.join(' '), command.help)),
    '.SH COMMON OPTIONS',
    ...common.flatMap(optionItem),
    '.SH FILES',
    ...item('/etc/hedgerow/config.yaml', 'options, see hedgerow-config(5)'),
    ...item('/var/lib/hedgerow', 'key and database of this host: never copy or restore them'),
    ...item('/run/hedgerow', 'files shared by the agent and the CNI plugin'),
    '.SH EXIT STATUS',
    ...Object.values(exitCodes).flatMap(({ code, means }) => item(`${code}`, means)),
  ]);
}

function commandPage(
  command: CommandText,
  common: readonly OptionText[],
  release: ReleaseInfo,
): readonly [string, string] {
  const name = `hedgerow-${command.words.join('-')}`;
  const isCommon = ({ flags }: OptionText) => common.some((option) => option.flags === flags);
  const sections = [command, ...command.commands].flatMap(({ usage, help, options }) => [
    `.SS "${escapeRoff(usage)}"`,
    `${sentence(help)}`,
    ...options.filter((option) => !isCommon(option)).flatMap(optionItem),
  ]);
  const body = ['.SH DESCRIPTION', ...sections, '.SH SEE ALSO', 'Options that all commands take:'];
  const text = page(
    name.toUpperCase(),
    1,
    release,
    `${escapeLiteral(name)} \\- ${escapeRoff(command.help)}`,
    [...body, '.BR hedgerow (1)'],
  );
  return [`${name}.1`, text];
}

function configurationPage(release: ReleaseInfo): string {
  const name = 'hedgerow\\-config \\- the configuration file of Hedgerow';
  return page('HEDGEROW-CONFIG', 5, release, name, [
    '.SH DESCRIPTION',
    '.I /etc/hedgerow/config.yaml',
    'has a line',
    '.B key: value',
    'for each option that differs from its default. A flag of the same name overrides the variable in the',
    'environment, which overrides the file. A repeatable option is a list.',
    '.SH KEYS',
    ...allOptions.flatMap((option) =>
      item(
        `${option.key}: ${option.value ?? 'true'}`,
        `${helpWithDefault(option)}; ${envVariableName(option.key)}`,
      ),
    ),
    '.SH SEE ALSO',
    '.BR hedgerow (1)',
  ]);
}

function page(
  title: string,
  section: number,
  { version, date }: ReleaseInfo,
  name: string,
  lines: readonly string[],
): string {
  const head = `.TH ${escapeLiteral(title)} ${section} "${date}" "Hedgerow ${version}" "Hedgerow"`;
  // Options are long words: neither broken nor spread over the line.
  return `${[head, '.nh', '.ad l', '.SH NAME', name, ...lines].join('\n')}\n`;
}

function optionItem({ flags, help }: OptionText): readonly string[] {
  return item(flags, help);
}

function item(term: string, help: string): readonly string[] {
  return ['.TP', `\\fB${escapeLiteral(term)}\\fR`, sentence(help)];
}

function sentence(text: string): string {
  return escapeRoff(/[.!?]$/.test(text) ? text : `${text}.`);
}

/** Text that means itself: no escapes, no request at the beginning of a line. */
function escapeRoff(text: string): string {
  return (
    text
      .replaceAll('\\', '\\e')
      .replaceAll('’', "'")
      .replaceAll('"', '\\(dq')
      .replace(/^(?=['.])/gm, '\\&')
      // The syntax of a pool is longer than a line.
      .replaceAll('][', ']\\:[')
  );
}

/** The same for what people type: a hyphen stays one when it is copied. */
function escapeLiteral(text: string): string {
  return escapeRoff(text).replaceAll('-', '\\-');
}
