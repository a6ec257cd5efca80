/** `hedgerow checkpoint`: the operator's part in checkpoints. */
import { refuse } from '@hedgerow/core';
import { callAgent } from '../../api/index.ts';
import { takenText } from '../text/checkpoint.ts';
import { show } from './ask.ts';
import type { CommandSpec } from './types.ts';

/** `hedgerow checkpoint take` */
export const checkpointTake: CommandSpec = {
  group: 'checkpoint',
  usage: 'take <id>',
  help: 'take a checkpoint that this node cannot confirm; read the id from "hedgerow status" on a member that you trust',
  options: [],
  run: async (context) => {
    const body = { id: context.command.args[0] ?? '' };
    const call = callAgent(context.config.run, 'POST /v1/checkpoint/take', body);
    const shown = await show(context, call, takenText);
    // A malformed id is a wrong command line, which has its own exit code.
    return !shown.ok && shown.error.code === 'bad-option'
      ? refuse('usage', shown.error.message)
      : shown;
  },
};
