// Reads the next command out of a message, as an operator would.

/** What the operator knows about the hosts. Advice states conditions, and these facts decide which of them hold. */
export interface OperatorKnowledge {
  /** The names and ids that select a member that runs. */
  readonly running: readonly string[];
  readonly isOnlyHost: boolean;
}

const commandLinePattern = /(?<=^ +)(?:hedgerow|systemctl) [a-z].*/gm;
const quotedCommandPattern = /(?<=["`])(?:hedgerow|systemctl) [^"`]+(?=["`])/g;
/** These change nothing. Advice that never goes beyond them leaves the cluster unhealthy, which fails the run. */
const readOnlyCommand = /^hedgerow (status|doctor|map|\w+ (ls|status))\b/;

/** Returns the first command on a line of its own whose condition holds. */
export function listedCommand(text: string, knowledge: OperatorKnowledge): string | undefined {
  return text.match(commandLinePattern)?.find((command) => applies(command, knowledge));
}

/** Returns the command that an error message advises. It may also be quoted in a sentence. */
export function commandInError(text: string, knowledge: OperatorKnowledge): string | undefined {
  return (
    listedCommand(text, knowledge) ??
    text.match(quotedCommandPattern)?.find((each) => applies(each, knowledge))
  );
}

function applies(command: string, { running, isOnlyHost }: OperatorKnowledge): boolean {
  if (readOnlyCommand.test(command)) return false;
  const [, verb, ...args] = command.split(' ');
  if (verb === 'forget') return !args.some((word) => running.includes(word));
  if (verb === 'init') return isOnlyHost;
  return !(args.includes('TOKEN') && isOnlyHost);
}
