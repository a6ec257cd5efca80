/** Decodes a file of durable addresses. It never guesses a legacy encoding, because a wrong guess would change names. */
import { isUtf8 } from 'node:buffer';
import { ok, type Result, refuse } from '@hedgerow/core';
import { decodeInput } from '../inputFile.ts';
import { badFile } from './rows.ts';

/** Returns the text without a byte order mark. Codes: `bad-file`, and `bad-option` for an unknown encoding. */
export function decodeFile(data: string | Uint8Array, encoding?: string): Result<string> {
  const decoded = typeof data === 'string' ? ok(data) : decodeBytes(data, encoding);
  if (!decoded.ok) return decoded;
  const text = decoded.value.replace(/^\ufeff+/, '');
  if (text.startsWith('PK\x03\x04')) return badFile('it is a workbook or archive. Save it as CSV');
  if (text.trim() === '') return badFile('it is empty');
  // Refuse a literal U+FFFD, which marks bytes that could not be decoded. Exports write that character as an escape.
  const damage = text.indexOf('\ufffd');
  if (damage < 0) return ok(text);
  const line = text.slice(0, damage).split(/\r\n?|\n/).length;
  return badFile(
    `line ${line} is not valid ${encoding ?? 'UTF-8'}. Save the file as UTF-8, or name its \`encoding\`, such as windows-1252`,
  );
}

function decodeBytes(bytes: Uint8Array, encoding: string = 'utf-8'): Result<string> {
  try {
    const decoder = new TextDecoder(encoding);
    if (isUtf8(bytes) || bytes.includes(0)) return ok(decodeInput(Buffer.from(bytes)));
    // Decode with `stream`, because some versions of Node otherwise decode windows-1252 as Latin-1.
    return ok(decoder.decode(bytes, { stream: true }) + decoder.decode());
  } catch {
    return refuse(
      'bad-option',
      `There is no \`encoding\` "${encoding}". Use one such as windows-1252.`,
    );
  }
}
