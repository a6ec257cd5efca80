/** Follows the events of Docker that may change the names or addresses of a container. */
import { type ClientRequest, request } from 'node:http';
import { engineAgent } from './connection.ts';

const filters = {
  type: ['container', 'network'],
  event: ['create', 'start', 'die', 'destroy', 'rename', 'connect', 'disconnect'],
};
const eventsPath = `/events?filters=${encodeURIComponent(JSON.stringify(filters))}`;

/** The ids of the containers that may have changed. */
export type Changed = readonly string[] | 'all';

/**
 * Subscribes to Docker's events. Calls `onChange` once the stream is open, and after each event. The request is
 * destroyed when the stream ends.
 */
export function subscribe(socketPath: string, onChange: (changed: Changed) => void): ClientRequest {
  const call = request({ socketPath, path: eventsPath, agent: engineAgent }, (response) => {
    let unfinished = '';
    response.setEncoding('utf8').on('data', (chunk: string) => {
      const lines = (unfinished + chunk).split('\n');
      unfinished = lines.pop() ?? '';
      for (const line of lines) onChange(changedBy(line));
    });
    response.on('close', () => call.destroy());
    onChange('all');
  });
  return call.on('error', () => call.destroy()).end();
}

function changedBy(line: string): Changed {
  try {
    const { Type, Action, Actor } = JSON.parse(line);
    if (Type === 'network' && ['create', 'destroy'].includes(Action)) return [];
    const id: unknown = Type === 'network' ? Actor.Attributes.container : Actor.ID;
    return typeof id === 'string' ? [id] : 'all';
  } catch {
    return 'all';
  }
}
