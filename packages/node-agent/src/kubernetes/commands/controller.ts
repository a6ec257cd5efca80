/** `hedgerow controller`: follows the Nodes of Kubernetes, in the foreground, until SIGTERM or SIGINT. */
import { refuse } from '@hedgerow/core';
import type { CommandSpec } from '../../cli/commands/types.ts';
import { parseDuration } from '../../cli/config/index.ts';
import { parseEndpoint } from '../../support/listen.ts';
import { openKubernetes } from '../client/index.ts';
import { orderSignerFromSecret } from '../manager/secrets.ts';

interface Flags {
  readonly after: string;
  readonly lease: string;
  readonly lookEvery: string;
  readonly authoritySecret: string;
  readonly health?: string;
  readonly events: boolean;
}

/** `hedgerow controller` runs the Kubernetes controller. It logs to stderr, one JSON object per line. */
export const controller: CommandSpec = {
  usage: 'controller',
  help: 'forget hosts whose Kubernetes Nodes were deleted, and report alarms as Events; runs in a pod',
  setUp: (command) => {
    command
      .option(
        '--after <time>',
        'how long a Node must be absent before its host is forgotten, such as 12h or 2d',
        '1d',
      )
      .option(
        '--lease <name>',
        'the Lease that elects the active controller',
        'hedgerow-controller',
      )
      .option('--look-every <time>', 'interval between checks of the Nodes', '15s')
      .option(
        '--authority-secret <name>',
        'the Secret whose "authority.key" signs the orders; if it is empty, this host must be an operator',
        'hedgerow-authority',
      )
      .option(
        '--health <host:port>',
        'serve /healthz and /readyz on this address, such as 127.0.0.1:9471',
      )
      .option('--no-events', 'do not report alarms as Events on the Nodes');
  },
  async run({ config, command, io }) {
    const { after, lease, lookEvery, authoritySecret, health, events } = command.opts<Flags>();
    const [afterMs, checkIntervalMs] = [parseDuration(after), parseDuration(lookEvery)];
    if (!afterMs || !checkIntervalMs) {
      return refuse(
        'usage',
        '--after and --look-every take a duration of at least 1s, such as 90s or 1h30m.',
      );
    }
    const endpoint = health === undefined ? undefined : parseEndpoint(health);
    if (endpoint !== undefined && (!/:\d+$/.test(health ?? '') || endpoint.port > 65_535))
      return refuse('usage', `--health takes HOST:PORT, such as 127.0.0.1:9471, not "${health}".`);
    const [{ runController }, { createLog }] = await Promise.all([
      import('../controller/index.ts'),
      import('../../cli/createLog.ts'),
    ]);
    const shutdown = new AbortController();
    const opened = openKubernetes(io.env, { signal: shutdown.signal });
    if (!opened.ok) return opened;
    const [client, log] = [opened.value, createLog(config.logLevel)];
    void io.untilStopped().then((reason) => {
      log.info({ reason }, 'stopping');
      shutdown.abort();
    });
    return runController({
      client,
      runDir: config.run,
      lease,
      afterMs,
      checkIntervalMs,
      health: endpoint,
      hasEvents: events,
      signal: shutdown.signal,
      order: orderSignerFromSecret(client, authoritySecret, config.run),
      log,
    }).finally(() => shutdown.abort());
  },
};
