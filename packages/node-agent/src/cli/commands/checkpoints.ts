/** `hedgerow checkpoint`: the operator's part in checkpoints. */
import { refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import type { CheckpointReport } from '../../contract/checkpoints.ts';
import { printAnswer } from '../agentCalls.ts';
import type { CommandSpec } from './types.ts';

/** `hedgerow checkpoint take` */
const checkpointTake: CommandSpec = {
  group: 'checkpoint',
  usage: 'take <id>',
  help: 'take a checkpoint that this host cannot confirm; read the id from "hedgerow status" on a host that you trust',
  run: async (context) => {
    const body = { id: context.command.args[0] ?? '' };
    const call = callAgent(context.config.run, 'POST /v1/checkpoint/take', body);
    const shown = await printAnswer(context, call, checkpointTakeText);
    // Report a malformed checkpoint id as a usage error, which has its own exit code.
    return !shown.ok && shown.error.code === 'bad-option'
      ? refuse('usage', shown.error.message)
      : shown;
  },
};

/** Text of `checkpoint take`. */
export function checkpointTakeText({ generation, id, offered }: CheckpointReport): string {
  const currentText = `This host has the checkpoint ${id} (generation ${generation}).`;
  if (offered === undefined) return currentText;
  return `${currentText} Other hosts still offer generation ${offered.generation}. To take that, read its id from "hedgerow status" on a host that you trust.`;
}

/** The commands of this file, in the order of the help. */
export const checkpointCommands: readonly CommandSpec[] = [checkpointTake];
