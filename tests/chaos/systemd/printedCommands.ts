// Reads the next command out of a message, as an operator would.

/** What the operator knows about the hosts. Advice states conditions, and these facts decide which of them hold. */
export interface Knowledge {
  /** The names and ids that select a member that runs. */
  readonly running: readonly string[];
  readonly isOnlyHost: boolean;
}

const onItsOwnLine = /(?<=^ +)(?:hedgerow|systemctl) [a-z].*/gm;
const inQuotes = /(?<=["`])(?:hedgerow|systemctl) [^"`]+(?=["`])/g;
/** These change nothing. Advice that never goes beyond them leaves the cluster unhealthy, which fails the run. */
const readOnlyCommand = /^hedgerow (status|doctor|map|\w+ (ls|status))\b/;

/** Returns the first command on a line of its own whose condition holds. */
export function listedCommand(text: string, known: Knowledge): string | undefined {
  return text.match(onItsOwnLine)?.find((command) => applies(command, known));
}

/** Returns the command that an error message advises. It may also be quoted in a sentence. */
export function commandInError(text: string, known: Knowledge): string | undefined {
  return listedCommand(text, known) ?? text.match(inQuotes)?.find((each) => applies(each, known));
}

function applies(command: string, { running, isOnlyHost }: Knowledge): boolean {
  if (readOnlyCommand.test(command)) return false;
  const [, verb, ...args] = command.split(' ');
  if (verb === 'forget') return !args.some((word) => running.includes(word));
  if (verb === 'init') return isOnlyHost;
  return !(args.includes('TOKEN') && isOnlyHost);
}
