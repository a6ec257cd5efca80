/**
 * Writes and reads a JSON request whose field `data` is the text of a large file. The text stays in buffers, outside the
 * heap, and is converted in slices.
 */
import { StringDecoder } from 'node:string_decoder';
import { jsonItems } from '../support/jsonItems.ts';

const sliceBytes = 64 * 1024;
const [quote, backslash, letterU] = Buffer.from('"\\u');

/** Yields the JSON of `fields`, with the UTF-8 text of `file` as its field `data`. */
export function* joinFileBody(fields: object, file: Buffer): Generator<string> {
  yield JSON.stringify({ ...fields, data: '' }).slice(0, -'"}'.length);
  const decoder = new StringDecoder();
  for (let at = 0; at < file.length; at += sliceBytes)
    yield JSON.stringify(decoder.write(file.subarray(at, at + sliceBytes))).slice(1, -1);
  yield '"}';
}

/**
 * Takes the file out of a request in valid UTF-8, and overwrites `body`. `fields` is the remaining JSON, with an empty `data`.
 * Returns undefined if that exceeds `maxFieldBytes`. Throws a `SyntaxError` for invalid JSON.
 */
export function splitFileBody(
  body: Buffer,
  maxFieldBytes: number,
): { readonly fields: string; readonly file: Buffer | undefined } | undefined {
  const jsonMembers: string[] = [];
  let size = 0;
  let file: Buffer | undefined;
  const hasBom = body.toString('utf8', 0, 3) === '\ufeff';
  for (const item of jsonItems(body.subarray(hasBom ? 3 : 0), '{}')) {
    const [opening] = /^"data"\s*:\s*"/.exec(item.toString('latin1', 0, 256)) ?? [];
    size += (opening ?? item).length + 1;
    if (size > maxFieldBytes) return undefined;
    jsonMembers.push(opening ? `${opening}"` : item.toString());
    if (opening) file = unescapeInPlace(item.subarray(opening.length));
  }
  return { fields: `{${jsonMembers.join(',')}}`, file };
}

/** Decodes a JSON string from after its opening quote. No character is longer than its escape, so the result fits. */
function unescapeInPlace(rest: Buffer): Buffer {
  if (rest.at(-1) !== quote) throw new SyntaxError('the string does not end');
  const bytes = rest.subarray(0, -1);
  const decoder = new StringDecoder();
  let length = 0;
  let highSurrogate = '';
  for (let start = 0; start < bytes.length;) {
    const end = endOfSlice(bytes, start);
    const text = highSurrogate + JSON.parse(`"${decoder.write(bytes.subarray(start, end))}"`);
    // Keep the first half of a surrogate pair for the next slice, because UTF-8 encodes both halves together.
    highSurrogate =
      end < bytes.length && /[\ud800-\udbff]/.test(text.slice(-1)) ? text.slice(-1) : '';
    length += bytes.write(text.slice(0, text.length - highSurrogate.length), length);
    start = end;
  }
  return bytes.subarray(0, length);
}

/** Finds an end for the slice that is not inside an escape. */
function endOfSlice(bytes: Buffer, start: number): number {
  let end = start;
  while (end < Math.min(start + sliceBytes, bytes.length)) {
    if (bytes[end] !== backslash) end += 1;
    else end += bytes[end + 1] === letterU ? '\\u0000'.length : '\\n'.length;
  }
  return end;
}
