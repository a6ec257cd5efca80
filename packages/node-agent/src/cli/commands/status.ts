/** `hedgerow status`, `map` and `events`: reports on this node and the cluster. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ok, type Refusal, type Result, refuse } from '@hedgerow/core';
import { callAgent, followEvents } from '../../api/index.ts';
import type { JournalEntry } from '../../contract/journal.ts';
import type { Status } from '../../contract/status.ts';
import { helmLines } from '../../kubernetes/commands/helmAdvice.ts';
import { knownDuplicates } from '../../member/wording/duplicates.ts';
import { printable, printableJson } from '../../support/text.ts';
import { badTimeout, callWithNodes } from '../agentCalls.ts';
import { parseDuration } from '../config/index.ts';
import { withRunbookPaths } from '../manual.ts';
import { stepsToShow } from '../outageSteps.ts';
import { printResult } from '../output.ts';
import { waitUntilReady } from '../readiness.ts';
import { mapText } from '../text/mapText.ts';
import { statusText } from '../text/statusText.ts';
import { eventLineText } from '../text/terminal.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const watchIntervalMs = 2000;

interface Flags {
  readonly verbose?: boolean;
  readonly watch?: boolean;
  readonly wait?: string;
  readonly timeout: string;
}

/** `hedgerow status` describes this node. It exits with 0 in any state of the node, unless `--wait` is given. */
export const statusCommand: CommandSpec = {
  usage: 'status',
  help: 'show the state of this host, its alarms and pools, and all known hosts',
  setUp: (command) => {
    command
      .option(
        '--verbose',
        'also show blocks, guardians, all recovery steps, and conditions that follow from others',
      )
      .option('-w, --watch', 'refresh every 2 s')
      .option(
        '--wait <state>',
        'wait until the host is "ready", which means that it can allocate addresses',
      )
      .option('--timeout <time>', 'with --wait: how long to wait, such as 30s or 5m', '1m');
  },
  async run(context) {
    const { wait, watch = false, timeout } = context.command.opts<Flags>();
    // Check `--timeout` even without `--wait`, so that a typo fails now instead of in a script that adds that flag
    // later.
    if (parseDuration(timeout) === undefined) return badTimeout(timeout);
    if (wait !== undefined && wait !== 'ready')
      return refuse('usage', `--wait takes "ready", not "${wait}".`);
    const waited =
      wait === undefined ? ok(undefined) : await waitUntilReady(context.config.run, timeout);
    if (!waited.ok) return waited;
    if (watch) return watchStatus(context);
    const report = await callWithNodes(context.config.run, 'GET /v1/status');
    if (!report.ok) return withMissingAgentAdvice(context, report.error);
    const text = context.config.json ? '' : await renderStatus(context, report.value);
    return printResult(context, report.value, () => text);
  },
};

async function withMissingAgentAdvice(
  context: CommandContext,
  error: Refusal,
): Promise<Result<never>> {
  // Imported on demand, so that the command starts fast while the agent answers.
  const { explainMissingAgent } = await import('../missingAgent.ts');
  const { hostToDiagnose } = await import('./up/realHost.ts');
  return { ok: false, error: explainMissingAgent(error, context.config, hostToDiagnose(context)) };
}

async function renderStatus(context: CommandContext, report: Status): Promise<string> {
  const { verbose } = context.command.opts<Flags>();
  const recovery = await stepsToShow(context, report, verbose);
  const text = statusText(
    withRunbookPaths(printable({ ...report, recovery })),
    context.io,
    verbose,
  );
  const { alarms, waiting, notices = [] } = report;
  return [text, ...helmLines(context.io.env, [...alarms, ...waiting, ...notices])].join('\n');
}

/** Redraws the status until the process is interrupted. With `--json`, prints one line per refresh. */
async function watchStatus(context: CommandContext): Promise<Result<unknown>> {
  const { config, io } = context;
  const stopSignal = io.untilStopped();
  const draw = io.redraw ?? io.out;
  for (;;) {
    const report = await callWithNodes(config.run, 'GET /v1/status');
    if (config.json) io.out(printableJson(report.ok ? report.value : report.error));
    else
      draw(
        report.ok ? await renderStatus(context, report.value) : `hedgerow: ${report.error.message}`,
      );
    const ended = await Promise.race([stopSignal, sleep(watchIntervalMs)]);
    if (ended !== undefined) return ok(undefined);
  }
}

/** `hedgerow map` draws which member owns each part of the pools, as wide as the terminal. */
export const mapCommand: CommandSpec = {
  usage: 'map',
  help: 'show which host has each range or part of a pool, and how full it is',
  setUp: (command) => {
    command.option('--pool <name>', 'show only this pool');
  },
  async run(context) {
    const { config, command, io } = context;
    const { pool } = command.opts<{ pool?: string }>();
    const status = await callAgent(config.run, 'GET /v1/status');
    if (!status.ok) return status;
    // Scripts still get the empty map.
    if (!config.json && asksForDurableOnlyPools(status.value, pool))
      return refuse(
        'not-applicable',
        'The map does not apply to durable=only pools, such as those of openIpam, because no host owns a part of them. Run "hedgerow pool ls" to see how full they are.',
      );
    const report = await callWithNodes(config.run, 'GET /v1/map', { pool });
    if (!report.ok) return report;
    const duplicates = knownDuplicates(status.value);
    return printResult(context, report.value, (map) => mapText({ ...map, duplicates }, io));
  },
};

/** True if `pool` has `durable=only`, or all pools do. */
function asksForDurableOnlyPools({ pools, sharedNames }: Status, pool?: string): boolean {
  if (sharedNames === undefined) return false;
  return pools.length === 0 || sharedNames.pools.some(({ name }) => name === pool);
}

/** How many past events `--follow` prints first. */
const pastEventsToPrint = 10;

export const eventsCommand: CommandSpec = {
  usage: 'events',
  help: 'list the events on this host since its agent started, oldest first',
  setUp: (command) => {
    command.option(
      '-f, --follow',
      `print the last ${pastEventsToPrint} events, then follow new ones`,
    );
  },
  run: async (context) => {
    const { config, command } = context;
    const pastEvents = await callAgent(config.run, 'GET /v1/events');
    if (!pastEvents.ok) return pastEvents;
    if (command.opts<{ follow?: boolean }>().follow === true)
      return printAndFollowEvents(context, pastEvents.value);
    for (const entry of pastEvents.value) printEvent(context, entry);
    return ok(undefined);
  },
};

function printAndFollowEvents(
  context: CommandContext,
  pastEvents: readonly JournalEntry[],
): Promise<Result<never>> {
  const first = Math.max(0, (pastEvents.at(-1)?.number ?? 0) - pastEventsToPrint);
  return followEvents(context.config.run, first, (entry) => printEvent(context, entry));
}

/** Prints one event. With `--json` it is one object on one line, so that a pipe can read events one by one. */
function printEvent({ config, io }: CommandContext, entry: JournalEntry): void {
  io.out(config.json ? printableJson(entry) : eventLineText(entry));
}
