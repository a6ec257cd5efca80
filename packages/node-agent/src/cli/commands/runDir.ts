/** `hedgerow run-dir accept-loss`: the operator's word that no container lives which had an address before. */
import { ok, type Result } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import type { LossReport } from '../../contract/addresses.ts';
import { say } from '../answer.ts';
import { confirm } from '../confirm.ts';
import { acceptedLossText, lossPlanText } from '../text/lossText.ts';
import type { CommandContext, CommandSpec } from './types.ts';

const word = 'accept-loss';

/** Who answers: the agent, or its state directory while it is stopped. */
interface Source {
  report(): Promise<Result<LossReport>>;
  accept(ignoreBlind: boolean): Promise<Result<LossReport>>;
  close(): void;
}

/** Says what was lost, asks, and has it used again. */
export const acceptLoss: CommandSpec = {
  group: 'run-dir',
  usage: 'accept-loss',
  help: 'reuse blocks whose allocation records were lost; confirms that no container still uses them',
  options: [],
  setUp: (command) => {
    command.option('--yes', 'do not ask for confirmation');
    command.option(
      '--ignore-blind',
      'proceed even if some network namespaces cannot be checked for such containers',
    );
  },
  async run(context) {
    const source = await sourceOf(context);
    if (!source.ok) return source;
    try {
      return await accept(context, source.value);
    } finally {
      source.value.close();
    }
  },
};

async function accept(context: CommandContext, source: Source): Promise<Result<unknown>> {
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
    const meant = yes ? ok(undefined) : await confirm(io, word);
    if (!meant.ok) return meant;
  }
  const accepted = await source.accept(ignoreBlind);
  return accepted.ok ? say(context, accepted.value, acceptedLossText) : accepted;
}

async function sourceOf({ config }: CommandContext): Promise<Result<Source>> {
  const first = await callAgent(config.run, 'GET /v1/run-dir/loss');
  if (first.ok || first.error.code !== 'agent-down') {
    return ok({
      report: async () => first,
      accept: (ignoreBlind) =>
        callAgent(config.run, 'POST /v1/run-dir/loss', ignoreBlind ? { ignoreBlind } : {}),
      close: () => undefined,
    });
  }
  const { openLoss } = await import('../../agent/index.ts');
  const opened = openLoss({ stateDir: config.state, runDir: config.run });
  if (!opened.ok) return opened;
  const { loss, close } = opened.value;
  return ok({ report: async () => ok(await loss.report()), accept: loss.accept, close });
}
