/** Sends one request to a router, over loopback. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Router, serveRouter } from './router.ts';

/** A test request. Its method is GET by default. */
interface TestRequest {
  readonly method?: string;
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly payload?: string;
}

/** The status and the parsed body, which is undefined if it is empty. */
export async function testRequest(
  router: Router,
  { method = 'GET', url, headers = {}, payload }: TestRequest,
): Promise<{ readonly status: number | undefined; readonly answer: unknown }> {
  const server = createServer(serveRouter(router).listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const { port } = server.address() as AddressInfo;
    const call = request({ host: '127.0.0.1', port, method, path: url, headers, agent: false });
    const [response] = (await once(call.end(payload), 'response')) as [IncomingMessage];
    const body = await text(response);
    return { status: response.statusCode, answer: body === '' ? undefined : JSON.parse(body) };
  } finally {
    server.close();
  }
}
