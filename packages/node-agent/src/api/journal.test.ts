import { EventEmitter } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { JournalEntry } from '../contract/journal.ts';
import type { AgentEvents } from '../member/index.ts';
import { followEvents } from './client.ts';
import { startApi } from './server.ts';
import { testAgent } from './testAgent.ts';

const dir = mkdtempSync(join(tmpdir(), 'hg-stream-'));
afterEach(() => rmSync(dir, { recursive: true }));

test('the event stream sends past entries and then new ones, until the agent stops', async () => {
  const events = new EventEmitter<AgentEvents>();
  const agent = {
    ...testAgent,
    on: events.on.bind(events) as unknown as typeof testAgent.on,
    off: events.off.bind(events) as unknown as typeof testAgent.off,
  };
  const server = await startApi(dir, agent);
  if (!server.ok) throw new Error(server.error.message);
  const read: JournalEntry[] = [];
  const following = followEvents(dir, 0, (entry) => read.push(entry));
  const [first] = testAgent.journal() as [JournalEntry];
  await expect.poll(() => read, { timeout: 30_000 }).toEqual([first]);
  const next = { ...first, number: 2, message: 'birch joined' };
  events.emit('entry', next);
  await expect.poll(() => read, { timeout: 30_000 }).toEqual([first, next]);
  await server.value.close();
  expect(await following).toMatchObject({ error: { code: 'agent-down' } });
  expect(events.listenerCount('entry')).toBe(0);
});
