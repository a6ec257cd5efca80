/** The URL of the live map, which the agent logs and `up` prints. */
import { hostname } from 'node:os';
import type { Endpoint } from '../support/listen.ts';

/** The URL to open in a browser. It contains the token. */
export function mapUrl(place: Endpoint, token: string): string {
  return `http://${urlHostOf(place)}:${place.port}/${token}/`;
}

/** The host for the map's URL. A listener on all addresses uses the machine's host name. */
function urlHostOf({ host }: Endpoint): string {
  if (host === '0.0.0.0' || host === '::') return hostname();
  return host.includes(':') ? `[${host}]` : host;
}
