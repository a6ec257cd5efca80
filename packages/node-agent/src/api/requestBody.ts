/** Reads the body of a POST, up to a limit. */
import type { IncomingMessage } from 'node:http';
import type { Refusal } from '@hedgerow/core';

const maxBodyBytes = 64 * 1024;

/** A parsed body, or the HTTP status and the reason for its rejection. */
type Read = { readonly body: unknown } | (Refusal & { readonly status: number });

// Clients of earlier releases match these codes.
const rejections = {
  type: { status: 415, code: 'FST_ERR_CTP_INVALID_MEDIA_TYPE', message: 'Unsupported Media Type' },
  size: { status: 413, code: 'FST_ERR_CTP_BODY_TOO_LARGE', message: 'Request body is too large' },
  empty: {
    status: 400,
    code: 'FST_ERR_CTP_EMPTY_JSON_BODY',
    message: "Body cannot be empty when content-type is set to 'application/json'",
  },
  syntax: {
    status: 400,
    code: 'FST_ERR_CTP_INVALID_JSON_BODY',
    message: "Body is not valid JSON but content-type is set to 'application/json'",
  },
} as const;

function mediaType({ headers }: IncomingMessage): string | undefined {
  return headers['content-type']?.split(';')[0]?.trim().toLowerCase();
}

/** True if the request has a type other than JSON and plain text, or a body without a type. */
export function hasUnknownType(request: IncomingMessage): boolean {
  const type = mediaType(request);
  if (type !== undefined) return type !== 'application/json' && type !== 'text/plain';
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  return length !== '0' || encoding !== undefined;
}

/** JSON is parsed, and plain text is a string. Rejects if the client disconnects first. */
export async function readBody(request: IncomingMessage): Promise<Read> {
  if (hasUnknownType(request)) return rejections.type;
  const type = mediaType(request);
  if (type === undefined) return { body: undefined };
  if (Number(request.headers['content-length']) > maxBodyBytes) return rejections.size;
  const chunks: Buffer[] = [];
  let bytes = 0;
  // The connection must outlive a rejected body, to carry the response.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length;
    if (bytes > maxBodyBytes) return rejections.size;
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString();
  return type === 'text/plain' ? { body: text } : parseJson(text);
}

function parseJson(text: string): Read {
  if (text === '') return rejections.empty;
  try {
    return { body: JSON.parse(text.replace(/^\ufeff/, ''), withoutPrototypes) };
  } catch {
    return rejections.syntax;
  }
}

/** Throws on a key that would change a prototype if the value were merged into another object. */
function withoutPrototypes(key: string, value: unknown): unknown {
  const isConstructor = key === 'constructor' && Object.hasOwn(Object(value), 'prototype');
  if (key === '__proto__' || isConstructor) throw new SyntaxError(`forbidden key ${key}`);
  return value;
}
