/** Reads the body of a POST to the local API. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import type { Refusal } from '@hedgerow/core';
import { readBytes } from '../support/http.ts';
import { maxAddressListBytes } from '../support/inputFile.ts';
import { splitFileBody } from './fileBody.ts';
import { importPath } from './handle.ts';

/** The size limit of a request body. */
const maxBodyBytes = 64 * 1024;
/** The size limit of an import, which carries a whole file as a JSON string. Escapes can double its size. */
const maxImportBytes = 2 * maxAddressListBytes;
/** The size up to which a body is parsed as a whole. Only an import can be larger. */
const maxParsedBytes = 2 * 1024 * 1024;

/** What a request passes to its operation. */
export interface RequestInput {
  readonly fields: unknown;
  /** The text of a large body's field `data`, which is then empty in `fields`. */
  readonly file?: Buffer | undefined;
}

/** Why a body is rejected, and with which HTTP status. */
type Rejection = Refusal & { readonly status: 400 | 413 | 415 };

// These codes must not change, because older clients match them.
const rejections = {
  type: {
    status: 415,
    code: 'FST_ERR_CTP_INVALID_MEDIA_TYPE',
    message: 'The body is not marked as JSON. Add the header "Content-Type: application/json".',
  },
  size: { status: 413, code: 'FST_ERR_CTP_BODY_TOO_LARGE', message: 'Request body is too large' },
  syntax: { status: 400, code: 'input', message: 'The body is not valid JSON in UTF-8.' },
} as const;

/** Parses a JSON body. A request without a body has no fields. Rejects if the client disconnects first. */
export async function readBody(
  request: IncomingMessage,
  path: string,
): Promise<RequestInput | Rejection> {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  const type = request.headers['content-type']?.split(';')[0]?.trim().toLowerCase();
  if (type === undefined && length === '0' && encoding === undefined) return { fields: {} };
  if (type !== 'application/json' && type !== 'text/plain') return rejections.type;
  const body = await readBytes(request, path === importPath ? maxImportBytes : maxBodyBytes);
  if (body === undefined) return rejections.size;
  if (!isUtf8(body)) return rejections.syntax;
  const isLarge = body.length > maxParsedBytes;
  // Plain text becomes a string, which the operation's schema refuses with the reason.
  if (type === 'text/plain') return isLarge ? rejections.syntax : { fields: body.toString() };
  try {
    if (!isLarge) return { fields: parseJson(new TextDecoder().decode(body)) ?? {} };
    const split = splitFileBody(body, maxBodyBytes);
    return split ? { fields: parseJson(split.fields), file: split.file } : rejections.size;
  } catch {
    return rejections.syntax;
  }
}

/** Also throws on a key that would change a prototype if the value were merged into another object. */
function parseJson(text: string): unknown {
  return JSON.parse(text, (key, value) => {
    const isConstructor = key === 'constructor' && Object.hasOwn(Object(value), 'prototype');
    if (key === '__proto__' || isConstructor) throw new SyntaxError(`forbidden key ${key}`);
    return value;
  });
}
