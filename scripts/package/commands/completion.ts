// Completion of the command line in bash, written from the table of commands.

import { type CommandText, flattenCommands } from './tree.ts';

/** The script that bash-completion loads when somebody first presses Tab after `hedgerow`. */
export function bashCompletion(program: CommandText): string {
  const all = flattenCommands(program);
  const paths = all.slice(1).map(({ words }) => `' ${words.join(' ')}'`);
  const cases = all.map((command) => {
    const next = [...command.commands.map(({ words }) => words.at(-1)), ...longOptions(command)];
    const path = command.words.map((word) => ` ${word}`).join('');
    return `    '${path}') next='${next.join(' ')}' ;;`;
  });
  return `# Completion of hedgerow(1) for bash. Written from the table of commands.
_hedgerow() {
  local word=\${COMP_WORDS[COMP_CWORD]} path='' next='' at
  for ((at = 1; at < COMP_CWORD; at++)); do
    case "$path \${COMP_WORDS[at]}" in
      ${paths.join(' | \\\n      ')}) path="$path \${COMP_WORDS[at]}" ;;
    esac
  done
  COMPREPLY=()
  case \${COMP_WORDS[COMP_CWORD - 1]} in
    ${optionPattern(all, (value) => value === 'file')})
      compopt -o filenames 2>/dev/null
      mapfile -t COMPREPLY < <(compgen -f -- "$word")
      return ;;
    ${optionPattern(all, (value) => value === 'dir')})
      compopt -o filenames 2>/dev/null
      mapfile -t COMPREPLY < <(compgen -d -- "$word")
      return ;;
    # The values of these options cannot be completed.
    ${optionPattern(all, (value) => value !== 'file' && value !== 'dir')}) return ;;
  esac
  case $path in
${cases.join('\n')}
  esac
  mapfile -t COMPREPLY < <(compgen -W "$next" -- "$word")
}
complete -F _hedgerow hedgerow
`;
}

function longOptions({ options }: CommandText): readonly string[] {
  return options.map(({ long }) => long);
}

/** Options with such a value, as a pattern of `case`. */
function optionPattern(all: readonly CommandText[], matches: (value: string) => boolean): string {
  const options = all.flatMap((command) => command.options);
  const found = options.filter(({ value }) => value !== undefined && matches(value));
  return [...new Set(found.map(({ long }) => long))].sort().join(' | ');
}
