/** The operator's confirmation of the state directory. */
import { refuse } from '@hedgerow/core';
import * as z from 'zod';
import type { DiskConfirmation } from './handle.ts';
import type { Handlers, Nothing, Route } from './operation.ts';

/** The route that confirms the state directory. */
export interface DiskRoutes {
  'POST /v1/disk/confirm': Route<{ readonly override: DiskConfirmation }, Nothing>;
}

/** The handler of that route. */
export const diskHandlers: Handlers<DiskRoutes> = {
  'POST /v1/disk/confirm': {
    id: 'confirmDisk',
    summary: 'Confirm the state directory, and restart the agent with this override',
    input: z.strictObject({ override: z.enum(['adopt', 'alone']) }),
    run: (agent, { override }) =>
      agent.confirmDisk?.(override) ??
      refuse(
        'unsupported',
        `This agent is part of another program, and cannot restart itself. Start that program once with the option "${override}: true".`,
      ),
  },
};
