/**
 * Divides large JSON into pieces that `JSON.parse` can take one at a time. Parsing all of it at once needs many times its
 * size on the heap, and a full heap aborts the process.
 */

const [quote, backslash, comma, openList, closeList, openObject, closeObject] =
  Buffer.from('"\\,[]{}');
const whitespaceBytes = new Set(Buffer.from(' \t\r\n'));

/** Returns the bytes without the white space at either end. It copies nothing. */
export function trimBytes(bytes: Buffer): Buffer {
  const isNotWhitespace = (byte: number): boolean => !whitespaceBytes.has(byte);
  return bytes.subarray(
    Math.max(0, bytes.findIndex(isNotWhitespace)),
    bytes.findLastIndex(isNotWhitespace) + 1,
  );
}

/**
 * Yields the bytes of each element of a list, or of each `"key": value` of an object. The caller validates those. Throws a
 * `SyntaxError` unless the two `brackets` enclose all of `json`.
 */
export function* jsonItems(json: Buffer, brackets: '[]' | '{}'): Generator<Buffer> {
  const trimmed = trimBytes(json);
  if (trimmed[0] !== brackets.charCodeAt(0))
    throw new SyntaxError(`it does not start with "${brackets[0]}"`);
  if (trimmed.at(-1) !== brackets.charCodeAt(1))
    throw new SyntaxError(`it does not end with "${brackets[1]}"`);
  const inner = trimBytes(trimmed.subarray(1, -1));
  if (inner.length === 0) return;
  for (let start = 0; start <= inner.length;) {
    const end = endOfItem(inner, start);
    yield trimBytes(inner.subarray(start, end));
    start = end + 1;
  }
}

/** Finds the next comma that is outside all strings and brackets, or else the end. */
function endOfItem(bytes: Buffer, start: number): number {
  let depth = 0;
  let isInString = false;
  for (let at = start; at < bytes.length; at += 1) {
    const byte = bytes[at];
    if (byte === backslash) at += 1;
    else if (byte === quote) isInString = !isInString;
    else if (isInString) continue;
    else if (byte === openList || byte === openObject) depth += 1;
    else if (byte === closeList || byte === closeObject) depth -= 1;
    else if (byte === comma && depth <= 0) return at;
  }
  return bytes.length;
}
