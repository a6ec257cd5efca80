/** `hedgerow controller`: follows the Nodes of Kubernetes, in the foreground, until SIGTERM or SIGINT. */
import { ok, refuse } from '@hedgerow/core';
import { parseDuration } from '../../config/index.ts';
import { openKubernetes } from '../../kubernetes/index.ts';
import { withKey } from '../keySecret.ts';
import { orderBy } from '../order.ts';
import type { CommandSpec } from './types.ts';

interface Flags {
  readonly after: string;
  readonly lease: string;
  readonly lookEvery: string;
  readonly authoritySecret: string;
}

/** Logs to stderr, one JSON object a line. */
export const controller: CommandSpec = {
  usage: 'controller',
  help: 'forget members whose Kubernetes Nodes were deleted; runs in a pod, in the foreground',
  options: [],
  setUp: (command) => {
    command
      .option(
        '--after <time>',
        'how long a Node must be absent before its member is forgotten, such as 12h or 2d',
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
        'the Secret whose "authority.key" signs the orders; if it is empty, this node must be an operator',
        'hedgerow-authority',
      );
  },
  async run({ config, command, io }) {
    const { after, lease, lookEvery, authoritySecret } = command.opts<Flags>();
    const [afterMs, lookMs] = [parseDuration(after), parseDuration(lookEvery)];
    if (!afterMs || !lookMs) {
      return refuse(
        'usage',
        '--after and --look-every take a duration of at least 1s, such as 90s or 1h30m.',
      );
    }
    const [{ runController }, { loadAuthorityKey, signerOf }, { createLog }] = await Promise.all([
      import('../../controller/index.ts'),
      import('../../keys/index.ts'),
      import('../createLog.ts'),
    ]);
    const opened = openKubernetes(io.env);
    if (!opened.ok) return opened;
    const client = opened.value;
    return runController(
      {
        client,
        runDir: config.run,
        lease,
        afterMs,
        lookMs,
        order: (member, what) =>
          withKey(client, authoritySecret, async (path) => {
            if (path === undefined) return ok({});
            const key = loadAuthorityKey(path);
            return key.ok ? orderBy(signerOf(key.value), config.run, member, what) : key;
          }),
        log: createLog(config.logLevel),
      },
      io.untilStopped,
    );
  },
};
