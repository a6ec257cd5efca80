/** `hedgerow pool rm`: remove a pool on all nodes while they run. */
import { ok, refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { removeUntilGone } from '../../library/removeUntilGone.ts';
import { badTimeout } from '../agentCalls.ts';
import { addAuthorityOptions, loadAuthority, publishEntries } from '../authority.ts';
import { parseDuration } from '../config/index.ts';
import { confirm, printResult, succeedIfUnchanged } from '../output.ts';
import type { CommandSpec } from './types.ts';

/** `hedgerow pool rm` publishes an authority's request to remove an unused pool, and waits until the pool is gone. */
export const poolRemove: CommandSpec = {
  group: 'pool',
  usage: 'rm <pool>',
  help: 'remove a disabled, unused pool on all hosts, so that its addresses can be added again',
  setUp: (command) => {
    command
      .option('--yes', 'do not ask for confirmation')
      .option('--timeout <time>', 'how long to wait until it is removed, such as 30s or 5m', '2m');
    addAuthorityOptions(command);
  },
  async run(context) {
    const { config, command, io } = context;
    const { timeout, yes = false } = command.opts<{ timeout: string; yes?: boolean }>();
    const timeoutMs = parseDuration(timeout);
    if (timeoutMs === undefined) return badTimeout(timeout);
    const signer = await loadAuthority(context);
    if (!signer.ok) return signer;
    const [pool = ''] = command.args;
    const query = { pool, writer: signer.value.member };
    const plan = () => callAgent(config.run, 'GET /v1/pools/removal', query);
    const preview = await plan();
    if (!preview.ok) return succeedIfUnchanged(context, preview);
    if (!yes && !preview.value.isAsked) io.err('After a removal, no host can go back to 0.8.0.');
    const confirmation = yes || preview.value.isAsked ? ok(undefined) : await confirm(io, pool);
    if (!confirmation.ok) return confirmation;
    const { signAddition } = await import('@hedgerow/core/internal/entries');
    const waits = await removeUntilGone(
      {
        plan,
        prepare: () => callAgent(config.run, 'POST /v1/pools/removal', query),
        publish: (request) => publishEntries(config, [signAddition(signer.value, request)]),
      },
      AbortSignal.timeout(timeoutMs),
    );
    if (!waits.ok) return waits;
    if (waits.value !== undefined)
      return refuse(
        'timeout',
        `Pool ${pool} was not removed within ${timeout}: it waits ${waits.value}. ` +
          `The request stays active until you run "hedgerow pool enable ${pool}". Run the same command again to keep waiting.`,
      );
    return printResult(context, { pool }, () => `Removed pool ${pool}.`);
  },
};
