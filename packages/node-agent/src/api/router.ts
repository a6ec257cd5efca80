/** Routes HTTP requests by method and exact path, for the local API and the live map. Every error is JSON with a message. */
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import { type ParsedUrlQuery, parse as parseQuery } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { Refusal } from '@hedgerow/core';
import { hasUnknownType, readBody } from './requestBody.ts';

/** A request that matched a route, and its response. */
export interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly query: ParsedUrlQuery;
  /** Undefined if the request has none. */
  readonly body: unknown;
}

/** Answers the requests of one route. If it throws, the client gets status 500. */
type Responder = (exchange: Exchange) => void | Promise<void>;

/** A table of routes. A GET route also answers HEAD. */
export class Router {
  /** By `METHOD /path`. */
  readonly routes: Map<string, Responder> = new Map();
  readonly #open = new Set<ServerResponse>();
  #isClosed = false;

  /** The request listener of a server. */
  readonly listener = (request: IncomingMessage, response: ServerResponse): void => {
    if (this.#isClosed) {
      response.setHeader('connection', 'close');
      send(response, 503, 'application/json', httpError(503, 'Service Unavailable'));
      return;
    }
    this.#open.add(response);
    response.once('close', () => this.#open.delete(response));
    this.#answer(request, response).catch((error: Partial<Refusal> | undefined) => {
      const { code = 'internal', message = 'failed' } = error ?? {};
      if (response.headersSent) response.destroy();
      else sendError(response, 500, { code, message });
    });
  };

  /** Ends all streams and refuses new requests. A request in progress is answered, and then its connection is closed. */
  close(): void {
    this.#isClosed = true;
    for (const response of this.#open) {
      if (response.headersSent) response.end();
      else response.setHeader('connection', 'close');
    }
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method, url = '' } = request;
    // A client that takes the socket for a proxy sends a whole URL.
    const [, written = '', search = ''] = /^(?:https?:\/\/[^/]*)?([^?#]*).?(.*)/.exec(url) ?? [];
    const path = decoded(written);
    if (path === undefined) {
      const message = `'${url}' is not a valid url component`;
      return send(response, 400, 'application/json', httpError(400, message, 'FST_ERR_BAD_URL'));
    }
    const respond = this.routes.get(`${method === 'HEAD' ? 'GET' : method} ${path}`);
    const hasBody = method === 'POST' && (respond !== undefined || !hasUnknownType(request));
    const read = hasBody ? await readBody(request) : { body: undefined };
    if ('status' in read) {
      response.setHeader('connection', 'close');
      return sendError(response, read.status, read);
    }
    if (respond !== undefined)
      return respond({ request, response, query: parseQuery(search), body: read.body });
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

function decoded(path: string): string | undefined {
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
