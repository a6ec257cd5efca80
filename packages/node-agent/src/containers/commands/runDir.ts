// `hedgerow run-dir accept-loss`: the operator confirms that no container still uses an address of a lost run directory.
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import type { CommandContext, CommandSpec } from '../../cli/commands/types.ts';
import { confirm, printResult } from '../../cli/output.ts';
import type { LossReport } from '../../contract/addresses.ts';
import { plural } from '../../support/text.ts';

const confirmationWord = 'accept-loss';

/**
 * Access to the report on blocks that a wipe lost: through the agent or, while that is stopped, its state directory.
 */
interface LostBlocksAccess {
  report(): Promise<Result<LossReport>>;
  accept(ignoreBlind: boolean): Promise<Result<LossReport>>;
  close(): void;
}

/** `hedgerow run-dir accept-loss` lists the lost blocks, asks for confirmation, and makes them usable again. */
export const acceptLoss: CommandSpec = {
  group: 'run-dir',
  usage: 'accept-loss',
  help: 'reuse blocks whose allocation records were lost; confirms that no container still uses them',
  setUp: (command) => {
    command.option('--yes', 'do not ask for confirmation');
    command.option(
      '--ignore-blind',
      'proceed even if some network namespaces cannot be checked for such containers',
    );
  },
  async run(context) {
    const lostBlocksAccess = await openLostBlocksAccess(context);
    if (!lostBlocksAccess.ok) return lostBlocksAccess;
    try {
      return await acceptLostBlocks(context, lostBlocksAccess.value);
    } finally {
      lostBlocksAccess.value.close();
    }
  },
};

async function acceptLostBlocks(
  context: CommandContext,
  source: LostBlocksAccess,
): Promise<Result<unknown>> {
  const { command, io } = context;
  const plan = await source.report();
  if (!plan.ok) return plan;
  const { yes = false, ignoreBlind = false } = command.opts<{
    yes?: boolean;
    ignoreBlind?: boolean;
  }>();
  const { lost, inUse, unseen } = plan.value;
  if (lost.length > 0 && inUse === undefined && (unseen === undefined || ignoreBlind)) {
    io.err(lossPlanText(plan.value));
    const confirmation = yes ? ok(undefined) : await confirm(io, confirmationWord);
    if (!confirmation.ok) return confirmation;
  }
  const accepted = await source.accept(ignoreBlind);
  return accepted.ok ? printResult(context, accepted.value, acceptedLossText) : accepted;
}

async function openLostBlocksAccess({ config }: CommandContext): Promise<Result<LostBlocksAccess>> {
  const agentReport = await callAgent(config.run, 'GET /v1/run-dir/loss');
  if (agentReport.ok || agentReport.error.code !== 'agent-down') {
    return ok({
      report: async () => agentReport,
      accept: (ignoreBlind) =>
        callAgent(config.run, 'POST /v1/run-dir/loss', ignoreBlind ? { ignoreBlind } : {}),
      close: () => undefined,
    });
  }
  const { openLossHandler } = await import('../openLoss.ts');
  const opened = openLossHandler({ stateDir: config.state, runDir: config.run });
  if (!opened.ok) return opened;
  const { loss, close } = opened.value;
  return ok({ report: async () => ok(await loss.report()), accept: loss.accept, close });
}

/** The output lists at most this many blocks. */
const maxRows = 8;

/** Describes what the operator is asked to confirm. */
function lossPlanText({ lost }: LossReport): string {
  const rows = lost.slice(0, maxRows).map(({ pool, prefix, lost: lossKind }) => {
    return `  ${pool}  ${prefix}${lossKind === 'record' ? '  allocated to an unknown container' : ''}`;
  });
  const more = lost.length - rows.length;
  return [
    'The run directory has lost the allocation records of these blocks:',
    ...rows,
    ...(more > 0 ? [`  and ${plural(more, 'more block')}`] : []),
    'To use them again, you confirm that no container on this host still has an address from before the loss. This is true',
    'after you stop all containers, or after a restart of a host that is itself a container. Stop any such container',
    'first, or its address can be allocated twice.',
  ].join('\n');
}

/** Lists the blocks and addresses that are usable again. */
function acceptedLossText({ lost }: LossReport): string {
  if (lost.length === 0) return 'The run directory has lost nothing; nothing was changed.';
  const addresses = lost.filter(({ lost: lossKind }) => lossKind === 'record');
  const blocks = lost.filter(({ lost: lossKind }) => lossKind !== 'record');
  return [...reusableLines(blocks, 'block'), ...reusableLines(addresses, 'address')].join('\n');
}

function reusableLines(lost: LossReport['lost'], noun: string): readonly string[] {
  if (lost.length === 0) return [];
  const names = lost.slice(0, maxRows).map(({ prefix }) => prefix);
  const more = lost.length > maxRows ? ', ...' : '';
  return [`${plural(lost.length, noun)} may be used again: ${names.join(', ')}${more}.`];
}
