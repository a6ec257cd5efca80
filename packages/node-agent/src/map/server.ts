/** Serves the live map: the page, its event stream, and a read-only part of the local API. */
import { createServer, type RequestListener, type Server } from 'node:http';
import { hostname } from 'node:os';
import { gunzipSync } from 'node:zlib';
import { ok, type Result, refuse } from '@hedgerow/core';
import type { AgentHandle } from '../api/handle.ts';
import { operations } from '../api/operations.ts';
import { addStream, createRouter, type Router, serveRouter } from '../api/router.ts';
import { type ApiServer, addOperations } from '../api/server.ts';
import type { JournalEntry } from '../contract/journal.ts';
import { listenOn, parseEndpoint } from '../support/listen.ts';
import { checkAccess, securityHeaders } from './guard.ts';
import { LastKnownAllocations } from './lastKnown.ts';
import { HistoryRecorder } from './recorder.ts';
import { heartbeatMs } from './snapshot.ts';
import { mapUrl } from './url.ts';
import { UsagePoller } from './usagePoller.ts';

/** The ids of the operations that the page calls. All are read-only. */
const exposedOperations: ReadonlySet<string> = new Set([
  'getStatus',
  'getMap',
  'listAddresses',
  'showAddress',
  'showBlock',
  'showClusterAddress',
  'listClusterAddresses',
  'getPoolTotals',
  'listEvents',
  'listMembers',
]);

/** The options of the live map's server. */
export interface UiOptions {
  /** The `host:port` to listen on. */
  readonly endpoint: string;
  readonly token: string;
  readonly page: readonly PageFile[];
  /** Tells whether the state directory has the authority key. Default: it does not. */
  readonly isKeyStored?: () => boolean;
}

/** A live map that is served. */
export interface Ui extends ApiServer {
  /** The URL to open in a browser. It contains the token. */
  readonly url: string;
  /** True if only this host can reach the map. */
  readonly isPrivate: boolean;
}

/** Starts serving the live map. Refusal: `http` if it cannot listen on the endpoint. */
export async function startUi(options: UiOptions, agent: AgentHandle): Promise<Result<Ui>> {
  const { endpoint, token, page } = options;
  const listenAt = parseEndpoint(endpoint);
  const hostNames = [listenAt.host.toLowerCase(), hostname().toLowerCase()];
  const app = createRouter();
  for (const file of page) addFile(app, file);
  const lastKnown = new LastKnownAllocations(agent);
  addOperations(
    app,
    { ...agent, listClusterAddresses: (query) => lastKnown.list(query) },
    operations.filter(({ id }) => exposedOperations.has(id)),
  );
  const recorder = new HistoryRecorder(agent, options.isKeyStored);
  const poller = new UsagePoller(agent, () => recorder.reachableMembers);
  addHistory(app, agent, recorder, poller);
  const served = serveRouter(app);
  const server = createGuardedServer(served.listener, token, hostNames);
  const port = await listenOn(server, listenAt, 'the live map');
  async function close(): Promise<void> {
    recorder.stop();
    lastKnown.stop();
    served.close();
    server.close();
    server.closeAllConnections();
  }
  if (port.ok) {
    const url = mapUrl({ ...listenAt, port: port.value }, token);
    return ok({ url, isPrivate: isLoopback(listenAt.host), close });
  }
  await close();
  return port;
}

/** A server that passes only admitted requests to `handler`, with the token removed from the URL. */
function createGuardedServer(
  handler: RequestListener,
  token: string,
  hostNames: readonly string[],
): Server {
  return createServer((request, response) => {
    const { method, url, headers: requestHeaders } = request;
    for (const [name, value] of Object.entries(securityHeaders)) response.setHeader(name, value);
    const access = checkAccess({ method, url, host: requestHeaders.host }, token, hostNames);
    if ('url' in access) {
      request.url = access.url;
      return handler(request, response);
    }
    const { status, message, redirectTo } = access;
    response.writeHead(status, {
      'content-type': 'text/plain; charset=utf-8',
      ...(redirectTo === undefined ? {} : { location: redirectTo }),
    });
    response.end(`${message}\n`);
  });
}

function addFile(app: Router, { path, type, body }: PageFile): void {
  app.get(`/${path}`, ({ req }) => {
    const headers = { 'content-type': type };
    return /\bgzip\b/.test(req.header('accept-encoding') ?? '')
      ? new Response(body, { headers: { ...headers, 'content-encoding': 'gzip' } })
      : new Response(gunzipSync(body), { headers });
  });
}

/**
 * Serves the page's event stream: first `past`, then each `change`, each `entry` of the event log from its start, and
 * each `use` (block usage) that another member reports. A `heartbeat` lets the page tell a quiet cluster from a stalled agent.
 */
function addHistory(
  app: Router,
  agent: Pick<AgentHandle, 'journal' | 'on' | 'off'>,
  recorder: HistoryRecorder,
  poller: UsagePoller,
): void {
  addStream(app, '/v1/history/stream', (_query, send) => {
    const { past, end } = recorder.subscribe((change) => send(change, { name: 'change' }));
    send({ ...past, nowMs: Date.now() }, { name: 'past' });
    const sendEntry = (entry: JournalEntry): void => send(entry, { name: 'entry' });
    for (const entry of agent.journal()) sendEntry(entry);
    agent.on('entry', sendEntry);
    const stopPolling = poller.subscribe((report) => send(report, { name: 'use' }));
    const heartbeat = setInterval(() => send({}, { name: 'heartbeat' }), heartbeatMs).unref();
    return () => {
      clearInterval(heartbeat);
      stopPolling();
      agent.off('entry', sendEntry);
      end();
    };
  });
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || host.startsWith('127.');
}

/**
 * One file of the page, as it is served. `npm run build` builds them from `packages/node-agent/page` and embeds them in
 * the agent.
 */
interface PageFile {
  /** The file's path relative to the page's URL. It is '' for the page itself. */
  readonly path: string;
  readonly type: string;
  /** The file's content, compressed with gzip. */
  readonly body: Buffer<ArrayBuffer>;
}

/** The build replaces this name with a JSON string of the page's files, which is parsed only on demand. */
declare const HEDGEROW_PAGE: string;

/** Decodes the embedded files of the page. Refusal: `ui` if the agent runs from source or as a library, without them. */
export function readPage(): Result<readonly PageFile[]> {
  if (typeof HEDGEROW_PAGE === 'undefined') {
    return refuse(
      'ui',
      'This build does not include the live map. Run "npm run build", then start dist/bin/hedgerow.',
    );
  }
  const files: readonly (Omit<PageFile, 'body'> & { readonly body: string })[] =
    JSON.parse(HEDGEROW_PAGE);
  return ok(files.map(({ body, ...file }) => ({ ...file, body: Buffer.from(body, 'base64') })));
}
