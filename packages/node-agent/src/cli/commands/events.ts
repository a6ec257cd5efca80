/** `hedgerow events`: what happened on this node since its agent started. */
import { ok, type Result } from '@hedgerow/core';
import { callAgent, followEvents } from '../../api/index.ts';
import type { JournalEntry } from '../../contract/journal.ts';
import { entryText } from '../text/entryText.ts';
import type { CommandContext, CommandSpec } from './types.ts';

/** So many old entries stand before the new ones. */
const before = 10;

export const events: CommandSpec = {
  usage: 'events',
  help: 'list the events on this node since its agent started, oldest first',
  options: [],
  setUp: (command) => {
    command.option('-f, --follow', `print the last ${before} events, then follow new ones`);
  },
  run: async (context) => {
    const { config, command } = context;
    const known = await callAgent(config.run, 'GET /v1/events');
    if (!known.ok) return known;
    if (command.opts<{ follow?: boolean }>().follow === true) return follow(context, known.value);
    for (const entry of known.value) print(context, entry);
    return ok(undefined);
  },
};

function follow(context: CommandContext, known: readonly JournalEntry[]): Promise<Result<never>> {
  const first = Math.max(0, (known.at(-1)?.number ?? 0) - before);
  return followEvents(context.config.run, first, (entry) => print(context, entry));
}

/** With --json one object a line, so that a pipe can read them one by one. */
function print({ config, io }: CommandContext, entry: JournalEntry): void {
  io.out(config.json ? JSON.stringify(entry) : entryText(entry));
}
