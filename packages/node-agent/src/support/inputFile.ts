/**
 * Reads the files and streams that a user names. Reading stops at a size limit, so a device or an endless pipe is refused at
 * once. Failures are thrown like those of `readFileSync`, for `fileErrorText` to describe.
 */
import { closeSync, openSync, readSync } from 'node:fs';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

/** Size limits in bytes. docs/reference/import-files.md lists them. */
const limits: Readonly<Record<InputKind, number>> = {
  'address list': 128 * mebibyte,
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
  stream: AsyncIterable<Uint8Array>,
  kind: InputKind,
): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of stream) {
    size += chunk.length;
    checkSize(size, kind);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * Decodes UTF-8 or UTF-16 and drops a byte order mark. UTF-16 without a mark is recognized by the zero byte of its first
 * character, which is ASCII in every format that is read here.
 */
export function decodeInput(bytes: Buffer): string {
  const [first, second] = bytes;
  const isLittle = (first === 0xff && second === 0xfe) || (first !== 0 && second === 0);
  const isBig = (first === 0xfe && second === 0xff) || (first === 0 && Boolean(second));
  const isWide = (isLittle || isBig) && bytes.length % 2 === 0;
  const ordered = isWide && isBig ? Buffer.from(bytes).swap16() : bytes;
  return ordered.toString(isWide ? 'utf16le' : 'utf8').replace(/^\uFEFF+/, '');
}

function checkSize(size: number, kind: InputKind): void {
  const limit = limits[kind];
  if (size <= limit) return;
  const text = limit < mebibyte ? `${limit / kibibyte} KiB` : `${limit / mebibyte} MiB`;
  throw new RangeError(`it is too large (${kind}: at most ${text})`);
}
