/** Decodes a file of durable addresses. It never guesses a legacy encoding, because a wrong guess would change names. */
import { isUtf8 } from 'node:buffer';
import { TextDecoder } from 'node:util';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { ok, type Result, refuse } from '@hedgerow/core';
import {
  isUnmarkedUtf16,
  maxAddressListBytes,
  unmarkedUtf16Text,
} from '../../../support/inputFile.ts';
import { trimBytes } from '../../../support/jsonItems.ts';
import { refuseBadFile } from './rows.ts';

const sliceBytes = 64 * 1024;
const [carriageReturn, lineFeed] = Buffer.from('\r\n');

/**
 * Returns the text in UTF-8, without a byte order mark. Unlike a string, a buffer takes no room on the heap. Codes:
 * `bad-file`, `limit`, and `bad-option` for an unknown encoding.
 */
export function decodeFile(data: string | Uint8Array, encoding?: string): Result<Buffer> {
  if (data.length > maxAddressListBytes)
    return refuse(
      'limit',
      `The file is larger than ${maxAddressListBytes / 2 ** 20} MiB. Nothing was changed. Import one pool at a time.`,
    );
  const decoded = typeof data === 'string' ? ok(Buffer.from(data)) : decodeBytes(data, encoding);
  if (!decoded.ok) return decoded;
  let bytes = decoded.value;
  while (bytes.toString('utf8', 0, 3) === '\ufeff') bytes = bytes.subarray(3);
  if (bytes.toString('latin1', 0, 4) === 'PK\x03\x04')
    return refuseBadFile('it is a workbook or archive. Save it as CSV');
  if (isUnmarkedUtf16(bytes.toString('utf8', 0, 8))) return refuseBadFile(unmarkedUtf16Text);
  if (trimBytes(bytes).length === 0) return refuseBadFile('it is empty');
  // Refuse a literal U+FFFD, which marks bytes that could not be decoded. Exports write that character as an escape.
  const invalidOffset = bytes.indexOf('\ufffd');
  if (invalidOffset < 0) return ok(bytes);
  return refuseBadFile(
    `line ${lineAt(bytes, invalidOffset)} is not valid ${encoding ?? 'UTF-8'}. Save the file as UTF-8, or name its \`encoding\`, such as windows-1252`,
  );
}

function decodeBytes(bytes: Uint8Array, encoding: string = 'utf-8'): Result<Buffer> {
  let decoder: TextDecoder;
  try {
    decoder = new TextDecoder(encoding);
  } catch {
    return refuse(
      'bad-option',
      `There is no \`encoding\` "${encoding}". Use one such as windows-1252.`,
    );
  }
  const markedEncoding = getBOMEncoding(bytes);
  // Copy the bytes, because the caller may reuse its buffer while the import runs.
  if (isUtf8(bytes) && !bytes.includes(0)) return ok(Buffer.from(bytes));
  return ok(toUtf8(bytes, markedEncoding ? new TextDecoder(markedEncoding) : decoder));
}

/** Decodes in slices, because the whole text may not fit into a string. */
function toUtf8(bytes: Uint8Array, decoder: TextDecoder): Buffer {
  const slices: Buffer[] = [];
  for (let at = 0; at < bytes.length; at += sliceBytes)
    slices.push(Buffer.from(decoder.decode(bytes.subarray(at, at + sliceBytes), { stream: true })));
  return Buffer.concat([...slices, Buffer.from(decoder.decode())]);
}

function lineAt(bytes: Buffer, offset: number): number {
  let line = 1;
  for (let at = 0; at < offset; at += 1) {
    const isLoneReturn = bytes[at] === carriageReturn && bytes[at + 1] !== lineFeed;
    if (isLoneReturn || bytes[at] === lineFeed) line += 1;
  }
  return line;
}
