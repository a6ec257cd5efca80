/** Server-sent events, as browsers read them: https://html.spec.whatwg.org/multipage/server-sent-events.html */
import type { ParsedUrlQuery } from 'node:querystring';
import type { Router } from './router.ts';

/** Sends one event. `name` and `id` are those of the standard. */
type Send = (data: unknown, about?: { readonly name?: string; readonly id?: number }) => void;

/** Proxies and readers learn that the stream is alive. */
const pulseMs = 15_000;
/** Who reads slower than things happen is cut off, and may ask again. Bytes beside what was sent first. */
const maxUnread = 1024 * 1024;

/** Serves a stream at `path` until its reader or the server goes. `begin` sends what was, then what comes, until its answer is called. */
export function addStream(
  router: Router,
  path: string,
  begin: (query: ParsedUrlQuery, send: Send) => () => void,
): void {
  router.routes.set(`GET ${path}`, ({ response, query }) => {
    response.writeHead(200, { 'content-type': 'text/event-stream', 'cache-control': 'no-store' });
    // The router ends the response some time before it closes.
    const write = (text: string): void => {
      if (!response.writableEnded) response.write(text);
    };
    write(':\n\n');
    let most = Number.POSITIVE_INFINITY;
    const stop = begin(query, (data, { name, id } = {}) => {
      const head = `${id === undefined ? '' : `id: ${id}\n`}${name === undefined ? '' : `event: ${name}\n`}`;
      if (response.writableLength > most) response.destroy();
      else write(`${head}data: ${JSON.stringify(data)}\n\n`);
    });
    most = response.writableLength + maxUnread;
    const pulse = setInterval(write, pulseMs, ':\n\n').unref();
    response.once('close', () => {
      clearInterval(pulse);
      stop();
    });
  });
}
