/** Operations on checkpoints. */
import * as z from 'zod';
import type { CheckpointReport } from '../contract/checkpoints.ts';
import type { Handlers, Route } from './operation.ts';

/** The routes for checkpoints. */
export interface CheckpointRoutes {
  'POST /v1/checkpoint/take': Route<{ readonly id: string }, CheckpointReport>;
}

/** The handlers of the routes for checkpoints. */
export const checkpointHandlers: Handlers<CheckpointRoutes> = {
  'POST /v1/checkpoint/take': {
    id: 'takeCheckpoint',
    summary: 'Take a checkpoint that other hosts offer and this host cannot confirm',
    input: z.strictObject({ id: z.string().max(256) }),
    run: (agent, { id }) => agent.takeCheckpoint(id),
  },
};
