/** `hedgerow map`: the address space as a picture. */

import { say } from '../answer.ts';
import { mapText } from '../text/mapText.ts';
import { askWithNodes } from './ask.ts';
import type { CommandSpec } from './types.ts';

/** Drawn as wide as the terminal. */
export const map: CommandSpec = {
  usage: 'map',
  help: 'draw the address space: which member owns each part, and how full it is',
  options: [],
  setUp: (command) => {
    command.option('--pool <name>', 'show only this pool');
  },
  async run(context) {
    const { config, command, io } = context;
    const { pool } = command.opts<{ pool?: string }>();
    const report = await askWithNodes(config.run, 'GET /v1/map', { pool });
    return report.ok ? say(context, report.value, (drawn) => mapText(drawn, io)) : report;
  },
};
