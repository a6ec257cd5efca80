/** The shapes of answers about members that go, for the OpenAPI description. */
import * as z from 'zod';
import type { ForgetReport, LeaveReport } from '../contract/departures.ts';
import type { NamedMember } from '../contract/members.ts';
import { count, waiting } from './schemas.ts';

/** `GET` and `POST /v1/forget` */
export const forgetSchema: z.ZodType<ForgetReport> = z.object({
  member: z.string(),
  name: z.string(),
  isGone: z.boolean(),
  isConnected: z.boolean(),
  lastHeardMs: z.number().nullable(),
  triedMs: z.exactOptional(z.number()),
  answers: z.string().exactOptional(),
  isRevoked: z.exactOptional(z.boolean()),
  owned: z.array(z.object({ pool: z.string(), prefix: z.string(), size: count })),
  restMs: count,
  state: z.enum(['none', 'running', 'done', 'refused']),
  message: z.string().exactOptional(),
  heir: z.object({ member: z.string(), name: z.string() }).exactOptional(),
});

/** `POST /v1/members/leave` */
export const namedMember: z.ZodType<NamedMember> = z.object({
  member: z.string(),
  name: z.string(),
});

/** `GET` and `POST /v1/leave` */
export const leaveSchema: z.ZodType<LeaveReport> = z.object({
  state: z.enum(['no', 'leaving', 'left', 'quarantined']),
  waiting,
  message: z.string().exactOptional(),
});
