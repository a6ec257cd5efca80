// docs/reference/cli.md, out of the table of commands: what the help says, in one page.
import { fileURLToPath } from 'node:url';
import { exitCodes } from '../../packages/node-agent/src/cli/exitCodes.ts';
import { createProgram } from '../../packages/node-agent/src/cli/program.ts';
import { nameOf } from '../../packages/node-agent/src/cli/wrongUsage.ts';
import {
  allOptions,
  defaultConfigFile,
  defaultOf,
  variableOf,
} from '../../packages/node-agent/src/config/index.ts';

/** As the parser has them. */
export type Command = ReturnType<typeof createProgram>;
type Option = Command['options'][number];

/** Where the page lies. */
export const commandsFile: string = fileURLToPath(
  new URL('../../docs/reference/cli.md', import.meta.url),
);

/** The command line, for who only looks at it. */
export function program(): Command {
  const silent = { out: () => undefined, err: () => undefined };
  return createProgram(silent, async () => undefined);
}

const head = `<!-- Written by \`npm run api\` from the table of commands. -->
# Commands

\`hedgerow help COMMAND\` prints the same text. Options that all commands accept may also precede the command:
\`hedgerow --json status\`.

With \`--json\`, a command prints exactly one JSON document on standard output: its result, or an error as
\`{ "code": "...", "message": "..." }\`. The exit code tells which. \`code\` is stable and meant for programs; \`message\` may
change. Warnings, progress and prompts go to standard error. \`status --watch\` and \`events\` print one document per line.

Identify a member by its name, its id or a prefix of its id, as \`status\`, \`map\` and \`member ls\` show them.
`;

const configuration = `The command line overrides the environment, which overrides the configuration file. That file is
\`--config FILE\`, \`HEDGEROW_CONFIG\`, or \`${defaultConfigFile}\`, which is optional. Its format is YAML:

\`\`\`yaml
state: /srv/hedgerow
routes: host-gw
listen: [/ip4/0.0.0.0/tcp/4710]
\`\`\`

In a variable, separate list entries with commas; \`HEDGEROW_POOL\` uses spaces. Options that are not in this
table, such as \`--yes\` or \`--alone\`, apply to one invocation and are accepted only on the command line.
`;

/** All of it. */
export function commandsPage(): string {
  const codes = Object.values(exitCodes).map(({ code, means }) => [`${code}`, means]);
  const keys = allOptions.map((option) => [
    code(option.key),
    code(variableOf(option.key)),
    codeOf(defaultOf(option)),
  ]);
  const root = program();
  return [
    head,
    `## Exit codes\n\n${markdown(['code', 'meaning'], codes)}`,
    `## Configuration\n\n${configuration}\n${markdown(['key', 'variable', 'default'], keys)}`,
    `## Options of all commands\n\n${optionsOf(root.options)}`,
    ...leaves(root).map((command) => section(command, root)),
  ].join('\n');
}

/** Commands that do something, with their groups' names. */
function leaves(command: Command): readonly Command[] {
  const { commands } = command;
  const own = commands.length === 0 || command.name() === 'key' ? [command] : [];
  return [...own, ...commands.flatMap(leaves)].filter((each) => each.name() !== 'help');
}

function section(command: Command, root: Command): string {
  const name = nameOf(command);
  const words = command.registeredArguments.map((each) => {
    const dots = each.variadic ? '...' : '';
    return each.required ? `<${each.name()}${dots}>` : `[${each.name()}${dots}]`;
  });
  const common = new Set(root.options.map(({ long }) => long));
  const own = command.options.filter(({ long }) => !common.has(long));
  const usage = [name, ...words, ...(own.length > 0 ? ['[options]'] : [])].join(' ');
  const help = command.description();
  const text = `## ${name}\n\n\`${usage}\`\n\n${help.charAt(0).toUpperCase()}${help.slice(1)}.\n`;
  return own.length === 0 ? text : `${text}\n${optionsOf(own)}`;
}

/** The help has the default at its end, in brackets. */
function optionsOf(options: readonly Option[]): string {
  const rows = options.map(({ flags, description, defaultValue }) => {
    const [, what = description, standard = defaultValue] =
      /^(.*) \(default: (.*)\)$/.exec(description) ?? [];
    return [code(flags), what, codeOf(standard)];
  });
  return markdown(['option', 'description', 'default'], rows);
}

function code(text: string): string {
  return `\`${text}\``;
}

/** What is said in words stands as it is. */
function codeOf(text: string | undefined): string {
  if (text === undefined) return '';
  return / /.test(text) && !text.startsWith('/') ? text : code(text);
}

function markdown(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`;
  return [titles, titles.map(() => '---'), ...rows].map(line).join('');
}
