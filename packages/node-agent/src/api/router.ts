/** Routes HTTP requests by method and exact path, for the local API and the live map. Every error is JSON with a message. */
import { isUtf8 } from 'node:buffer';
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import { type ParsedUrlQuery, parse as parseQuery } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { Refusal } from '@hedgerow/core';
import { maxAddressListBytes } from '../support/inputFile.ts';
import { splitFileBody } from './fileBody.ts';
import { importPath } from './handle.ts';

/** The size limit of a request body. */
const maxBodyBytes = 64 * 1024;
/** The size limit of an import, which carries a whole file as a JSON string. Escapes can double its size. */
const maxImportBytes = 2 * maxAddressListBytes;
/** The size up to which a body is parsed as a whole. Only an import can be larger. */
const maxParsedBytes = 2 * 1024 * 1024;

/** A parsed body, or the HTTP status and the reason for its rejection. */
type BodyResult = Pick<RequestContext, 'body' | 'file'> | (Refusal & { readonly status: number });

/**
 * Matches the paths that answer all invalid input with status 400. Older paths keep the statuses and codes of earlier
 * releases.
 */
export const strictValidationPaths: RegExp = /^\/v1\/(durable|cluster\/)/;
const invalidJsonRejection = {
  status: 400,
  code: 'input',
  message: 'The body is not valid JSON in UTF-8.',
};

// The responses to invalid request bodies. Their codes must not change, because older clients match them.
const bodyRejections = {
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
function hasUnknownType(request: IncomingMessage): boolean {
  const type = mediaType(request);
  if (type !== undefined) return type !== 'application/json' && type !== 'text/plain';
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  return length !== '0' || encoding !== undefined;
}

/** Reads a request body: JSON as its value, and plain text as a string. Rejects if the client disconnects first. */
async function readBody(
  request: IncomingMessage,
  path: string,
  maxBytes: number,
): Promise<BodyResult> {
  if (hasUnknownType(request)) return bodyRejections.type;
  const type = mediaType(request);
  if (type === undefined) return { body: undefined };
  if (Number(request.headers['content-length']) > maxBytes) return bodyRejections.size;
  const chunks: Buffer[] = [];
  let bytes = 0;
  // Do not destroy the request if its body is rejected, because the connection must still carry the response.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    bytes += chunk.length;
    if (bytes > maxBytes) return bodyRejections.size;
    chunks.push(chunk);
  }
  const body = Buffer.concat(chunks.splice(0));
  if (bytes > maxParsedBytes)
    return type === 'text/plain' ? invalidJsonRejection : parseFileBody(body);
  const text = body.toString();
  const parsed = type === 'text/plain' ? { body: text } : parseJson(text);
  const isInvalid = 'status' in parsed || !isUtf8(body);
  return isInvalid && strictValidationPaths.test(path) ? invalidJsonRejection : parsed;
}

function parseFileBody(body: Buffer): BodyResult {
  if (!isUtf8(body)) return invalidJsonRejection;
  try {
    const split = splitFileBody(body, maxBodyBytes);
    if (split === undefined) return bodyRejections.size;
    return { body: JSON.parse(split.fields, withoutPrototypes), file: split.file };
  } catch {
    return invalidJsonRejection;
  }
}

function parseJson(text: string): BodyResult {
  if (text === '') return bodyRejections.empty;
  try {
    return { body: JSON.parse(text.replace(/^\ufeff/, ''), withoutPrototypes) };
  } catch {
    return bodyRejections.syntax;
  }
}

/** Throws on a key that would change a prototype if the value were merged into another object. */
function withoutPrototypes(key: string, value: unknown): unknown {
  const isConstructor = key === 'constructor' && Object.hasOwn(Object(value), 'prototype');
  if (key === '__proto__' || isConstructor) throw new SyntaxError(`forbidden key ${key}`);
  return value;
}

/** A request that matched a route, and its response. */
export interface RequestContext {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: ParsedUrlQuery;
  /** The parsed request body, or undefined if there is none. */
  readonly body: unknown;
  /** The text of a large body's field `data`, which is then empty in `body`. */
  readonly file?: Buffer | undefined;
}

/** Answers the requests of one route. If it throws, the client gets status 500. */
type Responder = (context: RequestContext) => void | Promise<void>;

/** A table of routes. A GET route also answers HEAD. */
export class Router {
  /** The responder of each route, keyed by `METHOD /path`. */
  readonly routes: Map<string, Responder> = new Map();
  readonly #openResponses = new Set<ServerResponse>();
  #isClosed = false;

  /** The request listener of a server. */
  readonly listener = (request: IncomingMessage, response: ServerResponse): void => {
    if (this.#isClosed) {
      response.setHeader('connection', 'close');
      send(response, 503, 'application/json', httpError(503, 'Service Unavailable'));
      return;
    }
    this.#openResponses.add(response);
    response.once('close', () => this.#openResponses.delete(response));
    this.#answer(request, response).catch((error: Partial<Refusal> | undefined) => {
      const { code = 'internal', message = 'failed' } = error ?? {};
      if (response.headersSent) response.destroy();
      else sendError(response, 500, { code, message });
    });
  };

  /** Ends all streams and refuses new requests. A request in progress is answered, and then its connection is closed. */
  close(): void {
    this.#isClosed = true;
    for (const response of this.#openResponses) {
      if (response.headersSent) response.end();
      else response.setHeader('connection', 'close');
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '' } = request;
    // Skip any scheme and host, because a client that treats the socket as a proxy sends a whole URL.
    const [, rawPath = '', search = ''] = /^(?:https?:\/\/[^/]*)?([^?#]*).?(.*)/.exec(url) ?? [];
    const path = decodePath(rawPath);
    if (path === undefined) {
      const message = `'${url}' is not a valid url component`;
      return send(response, 400, 'application/json', httpError(400, message, 'FST_ERR_BAD_URL'));
    }
    const respond = this.routes.get(`${method === 'HEAD' ? 'GET' : method} ${path}`);
    const hasBody = method === 'POST' && (respond !== undefined || !hasUnknownType(request));
    const maxBytes = respond !== undefined && path === importPath ? maxImportBytes : maxBodyBytes;
    const parsed = hasBody ? await readBody(request, path, maxBytes) : { body: undefined };
    if ('status' in parsed) {
      response.setHeader('connection', 'close');
      return sendError(response, parsed.status, parsed);
    }
    if (respond !== undefined)
      return respond({ request, response, query: parseQuery(search), ...parsed });
    const message = `There is no ${method} ${url}. See /openapi.json.`;
    sendError(response, 404, { code: 'not-found', message });
  }
}

/** The body of an error that occurs before a route is chosen. */
function httpError(statusCode: number, message: string, code?: string): string {
  return JSON.stringify({ error: STATUS_CODES[statusCode], code, message, statusCode });
}

const clientErrors: Readonly<Record<string, readonly [status: number, message: string]>> = {
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'Client Timeout'],
  HPE_HEADER_OVERFLOW: [431, 'Exceeded maximum allowed HTTP header size'],
};

/** For a server's `clientError`: answers a request that is not valid HTTP, and closes its connection. */
export function rejectClient({ code = '' }: NodeJS.ErrnoException, socket: Duplex): void {
  const [status, message] = clientErrors[code] ?? [400, 'Client Error'];
  const body = httpError(status, message);
  const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nContent-Length: ${body.length}\r\nContent-Type: application/json`;
  if (socket.writable) socket.write(`${head}\r\n\r\n${body}`);
  socket.destroy();
}

function decodePath(path: string): string | undefined {
  try {
    return decodeURI(path);
  } catch {
    return undefined;
  }
}

/** Sends a whole response. */
export function send(
  response: ServerResponse,
  status: number,
  type: string,
  body: string | Uint8Array,
): void {
  const headers = { 'content-type': type, 'content-length': Buffer.byteLength(body) };
  response.writeHead(status, headers).end(body);
}

/** The content type of every JSON answer. */
export const jsonType = 'application/json; charset=utf-8';

/** Sends a value as JSON. */
export function sendJson(response: ServerResponse, status: number, value: unknown): void {
  send(response, status, jsonType, JSON.stringify(value) ?? '');
}

/** Sends the code and the message of a refusal, and none of its other fields. */
export function sendError(response: ServerResponse, status: number, error: Refusal): void {
  sendJson(response, status, { code: error.code, message: error.message });
}

// Server-sent events, as browsers read them: https://html.spec.whatwg.org/multipage/server-sent-events.html

/** Sends one server-sent event. `name` and `id` become its fields `event` and `id`. */
type SendEvent = (data: unknown, meta?: { readonly name?: string; readonly id?: number }) => void;

/** The interval of keep-alive comments, which show proxies and clients that the stream is alive. */
const keepAliveIntervalMs = 15_000;
/** A client that falls behind by this many bytes, beyond the initial backlog, is disconnected. It may reconnect. */
const maxUnreadBytes = 1024 * 1024;

/**
 * Serves an event stream at `path` until the client disconnects or the server closes. `subscribe` sends past events,
 * subscribes to new ones, and returns the function that unsubscribes.
 */
export function addStream(
  router: Router,
  path: string,
  subscribe: (query: ParsedUrlQuery, send: SendEvent) => () => void,
): void {
  router.routes.set(`GET ${path}`, ({ response, query }) => {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    // Skip writes to a response that has ended. The router ends it some time before the `close` event.
    const write = (text: string): void => {
      if (!response.writableEnded) response.write(text);
    };
    write(':\n\n');
    let maxBuffered = Number.POSITIVE_INFINITY;
    const stop = subscribe(query, (data, { name, id } = {}) => {
      const head = `${id === undefined ? '' : `id: ${id}\n`}${name === undefined ? '' : `event: ${name}\n`}`;
      if (response.writableLength > maxBuffered) response.destroy();
      else write(`${head}data: ${JSON.stringify(data)}\n\n`);
    });
    maxBuffered = response.writableLength + maxUnreadBytes;
    const keepAlive = setInterval(write, keepAliveIntervalMs, ':\n\n').unref();
    response.once('close', () => {
      clearInterval(keepAlive);
      stop();
    });
  });
}
