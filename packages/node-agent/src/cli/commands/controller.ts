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
  help: 'in a pod: forget members whose Nodes are gone from Kubernetes, in the foreground',
  options: [],
  setUp: (command) => {
    command
      .option('--after <time>', 'for so long a Node must be gone: 12h, 2d', '1d')
      .option('--lease <name>', 'the Lease by which one of several acts', 'hedgerow-controller')
      .option('--look-every <time>', 'how often it looks', '15s')
      .option(
        '--authority-secret <name>',
        'the Secret with the key that signs its orders, as "authority.key"; where it is empty the agent must be that of an operator',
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
