/** Serves a node's event log, as a list or as a stream. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { JournalEntry } from '../contract/journal.ts';
import { type AgentHandle, streamPath } from './handle.ts';
import type { Handlers, Route } from './operation.ts';
import { addStream, type Router } from './router.ts';

// Query parameters are strings, so the number must be coerced.
const eventsQuery = z.strictObject({ after: z.coerce.number().int().min(0).exactOptional() });

/** The routes for the event log; see `addJournalStream` for the stream. */
export interface JournalRoutes {
  'GET /v1/events': Route<{ readonly after?: number }, readonly JournalEntry[]>;
}

/** The handlers of the routes for the event log. */
export const journalHandlers: Handlers<JournalRoutes> = {
  'GET /v1/events': {
    id: 'listEvents',
    summary: 'The last 1,000 events since the agent started; /v1/events/stream follows new ones',
    input: eventsQuery,
    run: (agent, { after }) => ok(agent.journal(after)),
  },
};

/**
 * Serves entries as server-sent events, each with its number as id, until the client disconnects or the server closes.
 */
export function addJournalStream(
  router: Router,
  agent: Pick<AgentHandle, 'journal' | 'on' | 'off'>,
): void {
  addStream(router, streamPath, (query, send) => {
    const parsed = eventsQuery.safeParse(query);
    const sendEntry = (each: JournalEntry): void => send(each, { id: each.number });
    for (const each of agent.journal(parsed.success ? parsed.data.after : undefined))
      sendEntry(each);
    agent.on('entry', sendEntry);
    return () => agent.off('entry', sendEntry);
  });
}
