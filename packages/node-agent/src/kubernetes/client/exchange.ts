/** One HTTPS request to the Kubernetes API. It always ends: with the whole response, at a deadline, or when its connection fails. */
import { ok, type Result, refuse } from '@hedgerow/core';

/** The API server and the credentials for it. */
export interface ApiAccess {
  readonly host: string;
  readonly port: number;
  readonly ca: string;
  readonly token: string;
}

/** A request and its limits. */
export interface KubernetesRequest {
  readonly method: string;
  readonly path: string;
  readonly body?: unknown;
  /** The timeout for connecting and receiving the response headers, in milliseconds. */
  readonly headersMs: number;
  /** The timeout for the whole response, in milliseconds. */
  readonly totalMs: number;
  readonly signal: AbortSignal;
  /** Receives a 200 response line by line, in place of `Reply.text`. If `onLine` throws, the request fails. */
  readonly stream?: { onOpen(): void; onLine(line: string): void };
}

/** A complete response. */
export interface Reply {
  readonly status: number;
  readonly text: string;
  readonly retryAfter: string | undefined;
}

/**
 * The idle time before TCP keepalive begins. Node then sends ten probes a second apart, so a watch on a dead machine
 * fails after about 25 s.
 */
const keepAliveMs = 15_000;

/**
 * Sends one request to the Kubernetes API. It uses a new connection, so that a retry can reach another API server.
 * Code: `kubernetes-down`.
 */
export function sendKubernetesRequest(
  { host, port, ca, token }: ApiAccess,
  { method, path, body, headersMs, totalMs, signal, stream }: KubernetesRequest,
): Promise<Result<Reply>> {
  // Load the module on demand, because importing TLS would slow the start of every command.
  const { request } = process.getBuiltinModule('node:https');
  // Send every PATCH as a server-side apply. Its JSON body needs no conversion, because JSON is valid YAML.
  const type = method === 'PATCH' ? 'application/apply-patch+yaml' : 'application/json';
  const headers = { authorization: `Bearer ${token}`, 'content-type': type };
  return new Promise((resolve) => {
    const call = request({ host, port, ca, method, path, headers, signal, agent: false });
    const finish = (result: Result<Reply>): void => {
      clearTimeout(headersTimer);
      clearTimeout(totalTimer);
      resolve(result);
      call.destroy();
    };
    const fail = ({ message }: { readonly message: string }): void =>
      finish(
        refuse('kubernetes-down', `Request to the Kubernetes API at ${host} failed: ${message}.`),
      );
    const deadline = (failure: string, ms: number): NodeJS.Timeout =>
      setTimeout(fail, ms, { message: `${failure} within ${ms / 1000} s` });
    const headersTimer = deadline('no answer', headersMs);
    const totalTimer = deadline('the response did not end', totalMs);
    call.on('socket', (socket) => socket.setKeepAlive(true, keepAliveMs));
    call.on('error', fail);
    call.on('response', (response) => {
      clearTimeout(headersTimer);
      const status = response.statusCode ?? 0;
      const streamReader = status === 200 ? stream : undefined;
      let text = '';
      streamReader?.onOpen();
      response.setEncoding('utf8').on('data', (chunk: string) => {
        text += chunk;
        if (streamReader === undefined) return;
        const lines = text.split('\n');
        text = lines.pop() ?? '';
        try {
          for (const line of lines) if (line.trim() !== '') streamReader.onLine(line);
        } catch {
          fail({ message: 'the watch sent a line that is not an event' });
        }
      });
      response.on('error', () => fail({ message: 'the connection closed during the response' }));
      const retryAfter = response.headers['retry-after'];
      response.on('end', () => finish(ok({ status, text, retryAfter })));
    });
    call.end(body === undefined ? undefined : JSON.stringify(body));
  });
}
