/**
 * Reads the files and streams that a user names. Reading stops at a size limit, so a device or an endless pipe is refused at
 * once. Failures are thrown like those of `readFileSync`, for `fileErrorText` to describe.
 */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** The export of a full pool fits, even if every character of its names and values needs an escape. */
export const maxAddressListBytes: number = 500 * mebibyte;

/** Size limits in bytes. docs/reference/import-files.md lists them. */
const maxBytesByKind: Readonly<Record<InputKind, number>> = {
  'address list': maxAddressListBytes,
  'authority key': kibibyte,
  'configuration file': mebibyte,
  'network file': 4 * mebibyte,
  'founders file': 16 * mebibyte,
  'IPPool dump': 64 * mebibyte,
  'lease file': 64 * kibibyte,
  'passphrase file': 64 * kibibyte,
  token: mebibyte,
};

/** What is being read, which decides the size limit. */
export type InputKind =
  | 'address list'
  | 'authority key'
  | 'configuration file'
  | 'network file'
  | 'founders file'
  | 'IPPool dump'
  | 'lease file'
  | 'passphrase file'
  | 'token';

/** The bytes of a file, pipe or device. Throws if it cannot be read or exceeds the limit. */
export function readInputBytes(path: string, kind: InputKind): Buffer {
  const file = openSync(path, 'r');
  try {
    checkFileSize(file, kind);
    const buffer = Buffer.allocUnsafe(64 * kibibyte);
    const chunks: Buffer[] = [];
    let size = 0;
    for (let count = readSync(file, buffer); count > 0; count = readSync(file, buffer)) {
      size += count;
      checkSize(size, kind);
      chunks.push(Buffer.from(buffer.subarray(0, count)));
    }
    return Buffer.concat(chunks);
  } finally {
    closeSync(file);
  }
}

/** The text of a file, pipe or device: see `readInputBytes` and `decodeInput`. */
export function readInputText(path: string, kind: InputKind): string {
  return decodeInput(readInputBytes(path, kind));
}

/** The text of a stream such as standard input. Rejects if it exceeds the limit. */
export async function readInputStream(
  stream: AsyncIterable<Uint8Array>,
  kind: InputKind,
): Promise<string> {
  return decodeInput(await readStreamBytes(stream, kind));
}

/** The bytes of a stream such as standard input. Rejects if it exceeds the limit. */
export async function readStreamBytes(
  stream: AsyncIterable<Uint8Array> & { readonly fd?: number },
  kind: InputKind,
): Promise<Buffer> {
  if (stream.fd !== undefined) checkFileSize(stream.fd, kind);
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    checkSize(size, kind);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** Decodes UTF-8, or the encoding that a byte order mark names. Throws for UTF-16 without a mark. */
export function decodeInput(bytes: Uint8Array): string {
  // The decoder drops one mark. A tool that did not expect a mark may have added another.
  const text = legacyHookDecode(bytes).replace(/^\uFEFF+/, '');
  if (isUnmarkedUtf16(text)) throw new TypeError(unmarkedUtf16Text);
  return text;
}

/** True for UTF-16 that was read as UTF-8. Every format here starts with ASCII, so one of two characters is then zero. */
export function isUnmarkedUtf16(text: string): boolean {
  return /^(?:\0[^\0]|[^\0]\0)/.test(text);
}

/** Why such a file is refused, and what to do. */
export const unmarkedUtf16Text =
  'it looks like UTF-16 without a byte order mark. Save the file as UTF-8';

/** Refuses a regular file before any of it is read. Only reading shows the size of a pipe or device. */
function checkFileSize(file: number, kind: InputKind): void {
  const stats = fstatSync(file);
  if (stats.isFile()) checkSize(stats.size, kind);
}

function checkSize(size: number, kind: InputKind): void {
  const limit = maxBytesByKind[kind];
  if (size <= limit) return;
  const text = limit < mebibyte ? `${limit / kibibyte} KiB` : `${limit / mebibyte} MiB`;
  throw new RangeError(`it is too large (${kind}: at most ${text})`);
}
