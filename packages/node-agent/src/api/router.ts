/** What the routers of the local API and the live map share. Every error is JSON with a message. */
import { type RequestListener, type ServerResponse, STATUS_CODES } from 'node:http';
import { type ParsedUrlQuery, parse as parseQuery } from 'node:querystring';
import type { Duplex } from 'node:stream';
import type { Refusal } from '@hedgerow/core';
import { RESPONSE_ALREADY_SENT } from '@hono/node-server/utils/response';
import { Hono } from 'hono/tiny';
import { listenerOf, type NodeEnv } from '../support/http.ts';

/** A table of routes. A GET route also answers HEAD. */
export type Router = Hono<NodeEnv>;

/** Creates a router without routes. If a route throws, the client gets status 500. */
export function createRouter(): Router {
  return new Hono<NodeEnv>()
    .notFound(({ req, env }) => {
      const hasBadEscape = /%(?![\da-f]{2})/i.test(new URL(req.url).pathname);
      if (hasBadEscape) return rejectUrl();
      const message = `There is no ${env.incoming.method} ${env.incoming.url}. See /openapi.json.`;
      return errorResponse(404, { code: 'not-found', message });
    })
    .onError(({ code = 'internal', message }: NodeJS.ErrnoException, { env }) => {
      if (!env.outgoing.headersSent) return errorResponse(500, { code, message });
      env.outgoing.destroy();
      return RESPONSE_ALREADY_SENT;
    });
}

/** A router that answers the requests of a server. */
export interface ServedRouter {
  readonly listener: RequestListener;
  /** Ends all streams and refuses new requests. A request in progress is answered, and then its connection is closed. */
  close(): void;
}

/** Creates the request listener for `router`. */
export function serveRouter(router: Router): ServedRouter {
  const answer = listenerOf(router, rejectUrl);
  const openResponses = new Set<ServerResponse>();
  let isClosed = false;
  return {
    listener(request, response) {
      if (isClosed) {
        response.writeHead(503, { 'content-type': jsonType, connection: 'close' });
        response.end(httpError(503, 'Service Unavailable'));
        return;
      }
      openResponses.add(response);
      response.once('close', () => openResponses.delete(response));
      answer(request, response);
    },
    close() {
      isClosed = true;
      for (const response of openResponses) {
        if (!response.headersSent) response.setHeader('connection', 'close');
        else if (response.getHeader('content-type') === streamType) response.end();
      }
    },
  };
}

/** The query parameters of a URL. A repeated one becomes a list. */
export function queryOf(url: string): ParsedUrlQuery {
  return parseQuery(new URL(url).search.slice(1));
}

const jsonType = 'application/json; charset=utf-8';

/** A response whose body is already JSON. */
export function jsonResponse(status: number, json: string | Uint8Array<ArrayBuffer>): Response {
  const headers = { 'content-type': jsonType, 'content-length': `${Buffer.byteLength(json)}` };
  return new Response(json, { status, headers });
}

/** A response with the code and the message of a refusal, and none of its other fields. */
export function errorResponse(status: number, { code, message }: Refusal): Response {
  return jsonResponse(status, JSON.stringify({ code, message }));
}

function rejectUrl(): Response {
  return jsonResponse(400, httpError(400, 'The path is not a valid url', 'FST_ERR_BAD_URL'));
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

// Server-sent events, as browsers read them: https://html.spec.whatwg.org/multipage/server-sent-events.html

/** Sends one server-sent event. `name` and `id` become its fields `event` and `id`. */
type SendEvent = (data: unknown, meta?: { readonly name?: string; readonly id?: number }) => void;

const streamType = 'text/event-stream';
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
  // Write to Node's response, because Hono's `streamSSE` does not tell how far the client is behind.
  router.get(path, ({ req, env: { outgoing: response } }) => {
    response.setHeader('content-type', streamType).setHeader('cache-control', 'no-store');
    // Skip writes to a response that has ended. The router ends it some time before the `close` event.
    const write = (text: string): void => {
      if (!response.writableEnded) response.write(text);
    };
    write(':\n\n');
    let maxBuffered = Number.POSITIVE_INFINITY;
    const stop = subscribe(queryOf(req.url), (data, { name, id } = {}) => {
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
    return RESPONSE_ALREADY_SENT;
  });
}
