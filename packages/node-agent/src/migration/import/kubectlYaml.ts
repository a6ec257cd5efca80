/**
 * YAML as kubectl reads it. Unlike the specification, kubectl does not care how the lines inside quotes or brackets are indented, and
 * many NetworkAttachmentDefinitions rely on that.
 */
import { CST, type Document, isScalar, Lexer, parseAllDocuments } from 'yaml';

/** The keys and indexes that lead to a value. */
export type KeyPath = readonly (string | number)[];

/** The documents of a file. */
export interface Yaml {
  /** The text that was parsed. It differs from the file only in line ends and indentation. */
  readonly text: string;
  readonly documents: readonly Document[];
}

/** The most characters to scan while correcting indentation. Each corrected line costs one pass over its document. */
const maxScannedChars = 20_000_000;

/** Parses YAML as leniently as kubectl does. Throws at a syntax error, with its line in the message. */
export function parseYaml(source: string): Yaml {
  const strictParse = parseStrict(source.replaceAll(/\r\n?/g, '\n'));
  if (errorOf(strictParse) === undefined) return strictParse;
  const parts = strictParse.text.split(/^(?=---)/m);
  const repaired = parseStrict(parts.map(fixIndentation).join(''));
  const error = errorOf(repaired);
  if (error !== undefined) throw error;
  return repaired;
}

function parseStrict(text: string): Yaml {
  // Skip the check for repeated keys: it takes quadratic time, and an IPPool has a key for each address.
  return { text, documents: parseAllDocuments(text, { uniqueKeys: false, merge: true }) };
}

function errorOf({ documents }: Yaml): Error | undefined {
  // Ignore the error for a comment directly after a closing quote, because kubectl accepts that.
  const isFatal = ({ message }: Error): boolean =>
    !message.startsWith('Comments must be separated');
  return documents.flatMap(({ errors }) => errors).find(isFatal);
}

/** Indents the lines that continue a quoted scalar or a flow collection. Indentation has no meaning there. */
function fixIndentation(document: string): string {
  let text = document;
  for (let [work, last] = [0, -1]; work < maxScannedChars; work += text.length) {
    const earlyEnd = findUnderindentedLine(text);
    if (earlyEnd === undefined || earlyEnd.line <= last) break;
    last = earlyEnd.line;
    text = `${text.slice(0, earlyEnd.line)}${' '.repeat(earlyEnd.column + 1)}${text.slice(earlyEnd.line)}`;
  }
  return text;
}

/**
 * Finds the first line at which the YAML lexer ends a quoted scalar or flow collection too early. Returns the line's
 * offset, and the column at which the scalar or collection began.
 */
function findUnderindentedLine(text: string): { line: number; column: number } | undefined {
  const lineStartOf = (at: number): number => text.lastIndexOf('\n', at) + 1;
  let [at, openColumn, isPlain] = [0, 0, false];
  for (const token of new Lexer().lex(text)) {
    const type: string | null = isPlain ? 'plain' : CST.tokenType(token);
    isPlain = type === 'scalar';
    if (type === 'flow-error-end') return { line: lineStartOf(at - 1), column: openColumn };
    if (type === 'doc-mode' || type === 'scalar') continue;
    const column = at - lineStartOf(at - 1);
    if (type === 'flow-map-start' || type === 'flow-seq-start')
      openColumn = Math.max(openColumn, column);
    at += token.length;
    if (type?.endsWith('quoted-scalar') && !hasClosingQuote(token))
      return text[at] === '\n' ? { line: at + 1, column } : undefined;
  }
  return undefined;
}

function hasClosingQuote(quoted: string): boolean {
  const inner = quoted.slice(1).replaceAll(quoted.startsWith("'") ? /''/g : /\\./gs, '');
  return inner.endsWith(quoted.charAt(0));
}

/**
 * Returns the YAML text with the scalar at `keys` replaced by `replacement`, or undefined if there is no scalar. The new scalar
 * is quoted, so a YAML parser reads its line breaks as spaces.
 */
export function withScalarReplaced(
  { text }: Yaml,
  document: Document,
  keys: KeyPath,
  replacement: string,
): string | undefined {
  const node = document.getIn(keys, true);
  if (!isScalar(node) || !node.range) return undefined;
  const [start, end] = node.range;
  const line = text.slice(text.lastIndexOf('\n', start) + 1, start);
  const indent = `\n${' '.repeat(line.search(/[^ -]|$/) + 2)}`;
  const quoted = `'${replacement.trim().replaceAll("'", "''").replaceAll('\n', indent)}'`;
  return text.slice(0, start) + quoted + text.slice(text[end - 1] === '\n' ? end - 1 : end);
}
