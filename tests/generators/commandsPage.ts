// docs/reference/cli.md, out of the table of commands: what the help says, in one page.
import { fileURLToPath } from 'node:url';
import {
  allOptions,
  defaultConfigFile,
  envVariableName,
} from '../../packages/node-agent/src/cli/config/index.ts';
import { exitCodes } from '../../packages/node-agent/src/cli/exitCodes.ts';
import { propertiesByCommand } from '../../packages/node-agent/src/cli/helpPage.ts';
import { createProgram, fullCommandName } from '../../packages/node-agent/src/cli/program.ts';

/** As the parser has them. */
export type Command = ReturnType<typeof createProgram>;
type Option = Command['options'][number];
/** An option's line in a list. */
type Row = readonly [flags: string, description: string, standard: string];

/** Where the page lies. */
export const commandsFile: string = fileURLToPath(
  new URL('../../docs/reference/cli.md', import.meta.url),
);

/** The command tree, for inspection only. */
export function program(): Command {
  const silent = { out: () => undefined, err: () => undefined };
  return createProgram(silent, async () => undefined);
}

const head = `<!-- Written by \`npm run api\` from the table of commands. -->
# Commands

\`hedgerow help COMMAND\` describes one command. Options that all commands accept may also precede the command:
\`hedgerow --json status\`.

With \`--json\`, a command prints exactly one JSON document on standard output: its result, or an error as
\`{ "code": "...", "message": "..." }\`. The exit code tells which. \`code\` is stable and meant for programs; \`message\` may
change. Warnings, progress and prompts go to standard error. \`status --watch\` and \`events\` print one document per line.

Identify a member by its name, its id or a prefix of its id, as \`status\`, \`map\` and \`member ls\` show them.
In place of a token or the file of \`--authority-key\`, \`-\` reads standard input. See the [input formats](input-formats.md) for times and addresses.
`;

/** Phrases that the help repeats, and that the head of the page covers. */
const repeatedPhrases = [
  /; - reads the key from standard input/,
  /; pass - to read the token from standard input/,
  / \(name, id or id prefix\)/,
  /, such as \d+[smhd] or \d+[smhd]/,
  /, as HOST:PORT or a multiaddr/,
];

const configuration = `The command line overrides the environment, which overrides the configuration file, which overrides the options that
\`up\` stored in \`/etc/hedgerow/up.yaml\`. The configuration file is
\`--config FILE\`, \`HEDGEROW_CONFIG\`, or \`${defaultConfigFile}\`, which is optional. Its format is YAML:

\`\`\`yaml
state: /srv/hedgerow
routes: host-gw
listen: [/ip4/0.0.0.0/tcp/4710]
\`\`\`

Each key has the meaning and default of the option of that name, and a variable such as \`${envVariableName('log-level')}\` for \`log-level\`.
The keys are ${allOptions.map(({ key }) => code(key)).join(', ')}.

Other options, such as \`--yes\`, \`--adopt\` or \`--alone\`, apply to one invocation and are accepted only on the command line.
`;

/** All of it. */
export function commandsPage(): string {
  const codes = Object.values(exitCodes).map(({ code, means }) => [`${code}`, means]);
  const root = program();
  const shared = sharedRows(leafCommands(root).flatMap((command) => ownRows(command, root)));
  return [
    head,
    `## Exit codes\n\n${markdownTable(['code', 'meaning'], codes)}`,
    `## Configuration\n\n${configuration}`,
    `## Options of all commands\n\n${optionList(root.options.map(rowOf))}`,
    `## Shared options\n\nEach command below names those that it takes.\n\n${optionList(shared)}`,
    ...root.commands.flatMap((group) => {
      const entries = leafCommands(group).map((each) =>
        commandEntry(each, ownRows(each, root), shared),
      );
      return entries.length > 0 ? [`## ${fullCommandName(group)}\n`, ...entries] : [];
    }),
  ].join('\n');
}

/** Commands that do something, with their groups' names. */
function leafCommands(command: Command): readonly Command[] {
  const { commands } = command;
  const own = commands.length === 0 || command.name() === 'key' ? [command] : [];
  return [...own, ...commands.flatMap(leafCommands)].filter((each) => each.name() !== 'help');
}

function commandEntry(command: Command, rows: readonly Row[], shared: readonly Row[]): string {
  const name = fullCommandName(command).replace(/^hedgerow /, '');
  const argumentNames = command.registeredArguments.map((each) => {
    const dots = each.variadic ? '...' : '';
    return each.required ? `<${each.name()}${dots}>` : `[${each.name()}${dots}]`;
  });
  const help = shortenHelp(command.description()).replace(/\.$/, '');
  const isShared = (row: Row): boolean => shared.some((other) => isSame(row, other));
  const agentRows = name === 'up' ? rowsOfAgent(command) : [];
  const isAgentOption = (row: Row): boolean =>
    !isShared(row) && agentRows.some((other) => isSame(row, other));
  const own = rows.filter((row) => !isShared(row) && !isAgentOption(row));
  const usage = code([name, ...argumentNames].join(' '));
  const sharedFlagsText =
    flagSentence('[Takes](#shared-options)', rows.filter(isShared)) +
    flagSentence('[As for `agent`](#hedgerow-agent):', rows.filter(isAgentOption));
  const properties =
    fullCommandName(command) in propertiesByCommand
      ? ' See [pool properties](pools.md#pool-properties).'
      : '';
  return `**${usage}**: ${help}.${properties}${sharedFlagsText}\n${own.length > 0 ? `\n${optionList(own)}` : ''}`;
}

function rowsOfAgent(sibling: Command): readonly Row[] {
  return sibling.parent?.commands.find((each) => each.name() === 'agent')?.options.map(rowOf) ?? [];
}

function flagSentence(start: string, rows: readonly Row[]): string {
  const names = rows.map(([flags]) => flags.replace(/ <.*>/, ''));
  return names.length > 0 ? ` ${start} ${names.join(', ')}.` : '';
}

function ownRows(command: Command, root: Command): readonly Row[] {
  const common = new Set(root.options.map(({ long }) => long));
  return command.options.filter(({ long }) => !common.has(long)).map(rowOf);
}

/** Rows that three commands or more have. Of a flag with several meanings, only the first is shared. */
function sharedRows(rows: readonly Row[]): readonly Row[] {
  return rows
    .filter((row) => rows.filter((other) => isSame(row, other)).length >= 3)
    .filter(([flags], at, frequent) => frequent.findIndex(([other]) => other === flags) === at);
}

function isSame(row: Row, other: Row): boolean {
  return row.every((cell, at) => cell === other[at]);
}

/** The help has the default at its end, in brackets. */
function rowOf({ flags, description, defaultValue }: Option): Row {
  const [, help = description, defaultText = defaultValue] =
    /^(.*) \(default: (.*)\)$/.exec(description) ?? [];
  return [code(flags), shortenHelp(help), formatDefault(defaultText)];
}

function shortenHelp(help: string): string {
  return repeatedPhrases.reduce((text, phrase) => text.replace(phrase, ''), help);
}

function optionList(rows: readonly Row[]): string {
  return rows
    .map(
      ([flags, help, defaultText]) =>
        `- ${flags}: ${help}${defaultText && ` (default: ${defaultText})`}\n`,
    )
    .join('');
}

function code(text: string): string {
  return `\`${text}\``;
}

/** What is said in words stands as it is. */
function formatDefault(text: string | undefined): string {
  if (text === undefined) return '';
  return / /.test(text) && !text.startsWith('/') ? text : code(text);
}

function markdownTable(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
  return [titles, titles.map(() => '---'), ...rows].map(line).join('');
}
