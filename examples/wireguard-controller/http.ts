// A small JSON server with a bearer token. A web framework could take its place.
import { hash, timingSafeEqual } from 'node:crypto';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { unescape as decode } from 'node:querystring';
import { json } from 'node:stream/consumers';
import { type IpamErrorCode, RefusalError } from 'hedgerow';

type Body = Readonly<Record<string, unknown>>;

/** Handlers by method and path, in which KEY stands for all that follows the first segment. They return text, JSON or nothing. */
export type Routes = Readonly<Record<string, (key: string, body: Body) => Promise<unknown>>>;

/** A request that the controller refuses. */
export class HttpError extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** The codes for which a retry cannot help. All others become 503. */
const statuses: Partial<Record<IpamErrorCode, number>> = {
  ambiguous: 400,
  'bad-file': 400,
  'bad-name': 400,
  'bad-option': 400,
  'bad-pool': 400,
  'bad-request': 400,
  'bad-value': 400,
  'unknown-member': 404,
  'unknown-name': 404,
  'cannot-remove': 409,
  conflict: 409,
  taken: 409,
  held: 409,
  'name-taken': 409,
  'wrong-revision': 409,
  'no-space': 507,
  limit: 507,
};

/** A backup is the largest body. */
const maxBodyBytes = 256 * 1024 * 1024;

/** Creates the server, which does not listen yet. */
export function createApi(routes: Routes, token: string): Server {
  return createServer(async (request, response) => {
    function send(status: number, body: unknown): void {
      const isText = typeof body === 'string';
      response.writeHead(status, { 'content-type': isText ? 'text/plain' : 'application/json' });
      response.end(isText ? body : `${JSON.stringify(body ?? {})}\n`);
    }
    try {
      authenticate(request, token);
      const [, resource, key] = /^(\/\w*)(?:\/(.+))?$/.exec(request.url ?? '') ?? [];
      const route = routes[`${request.method} ${resource}${key ? '/KEY' : ''}`];
      if (route === undefined) throw new HttpError(404, 'There is no such route.');
      send(200, await route(decode(key ?? ''), await readBody(request)));
    } catch (error) {
      send(statusOf(error), { error: (error as Error).message });
    }
  });
}

function authenticate({ headers }: IncomingMessage, token: string): void {
  const digest = (text: string): Buffer => hash('sha256', text, 'buffer');
  if (!timingSafeEqual(digest(headers.authorization ?? ''), digest(`Bearer ${token}`)))
    throw new HttpError(401, 'Send the header "Authorization: Bearer API_TOKEN".');
}

async function readBody(request: IncomingMessage): Promise<Body> {
  if (request.method === 'GET' || request.method === 'DELETE') return {};
  const isSmall = Number(request.headers['content-length']) <= maxBodyBytes;
  const body = isSmall ? await json(request).catch(() => undefined) : undefined;
  if (typeof body === 'object' && body !== null) return body as Body;
  throw new HttpError(400, `Send JSON with a Content-Length of up to ${maxBodyBytes}.`);
}

function statusOf(error: unknown): number {
  if (error instanceof RefusalError) return statuses[error.code as IpamErrorCode] ?? 503;
  return error instanceof HttpError ? error.status : 500;
}
