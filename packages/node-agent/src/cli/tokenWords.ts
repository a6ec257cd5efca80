/** Join tokens on a command line: one that the shell split is put together again, and none appears in an error. */

/** The body of a token has capital letters; a host that is named like the start of one has none. */
const token = /hedgerow\d+-(?=[\w-]*[A-Z])[\w-]{16,}/;
/** Also the further lines of a wrapped token, as they are or escaped as in JSON. */
const wholeToken = new RegExp(
  `${token.source}(?:(?:\\s|\\\\[nr])+(?=[\\w-]*[A-Z])[\\w-]{16,})*`,
  'g',
);

/** The text with a placeholder for each token. */
export function withoutTokens(text: string): string {
  return text.replace(wholeToken, '<token>');
}

/** The arguments, with each wrapped token as one word. No command takes an argument after a token. */
export function withWholeTokens(args: readonly string[]): readonly string[] {
  const words: string[] = [];
  for (const word of args) {
    const last = words.at(-1) ?? '';
    const isFlag = /^(--[a-z-]*|-[a-zV])$/.test(word);
    const isPiece = token.test(last) && /^[\w-]+["']?$/.test(word) && !isFlag && !token.test(word);
    if (isPiece) words[words.length - 1] = `${last}\n${word}`;
    else words.push(word);
  }
  return words;
}
