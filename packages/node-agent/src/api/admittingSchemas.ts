/** The shapes of answers about tokens and members. */
import type { AdmissionBody, Role } from '@hedgerow/core/entries';
import * as z from 'zod';
import type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
} from '../contract/members.ts';
import type { TokenReport } from '../contract/tokens.ts';
import { rulingSchema } from './disputes.ts';
import { changeSchema } from './poolSchemas.ts';

/** An answer to `POST /v1/tokens`. */
export interface TokenAnswer {
  readonly token: string;
}

/** What a member may do. */
export const role: z.ZodType<Role> = z.enum(['member', 'sponsor', 'operator']);

const named = z.object({ member: z.string(), name: z.string() });
const sequence = z.int().min(1);

const admission: z.ZodType<AdmissionBody> = z.object({
  network: z.string(),
  member: z.string(),
  sequence,
  role,
  salt: z.string(),
  nodeAddresses: z.array(z.string()).exactOptional(),
});

const revocation = z.object({ network: z.string(), member: z.string(), sequence });

/** `POST /v1/tokens` */
export const tokenSchema: z.ZodType<TokenAnswer> = z.object({ token: z.string() });

/** `POST /v1/tokens/revoke` */
export const tokenReportSchema: z.ZodType<TokenReport> = z.object({
  id: z.string(),
  role,
  expiresAt: z.string(),
  state: z.enum(['open', 'expired', 'used', 'revoked', 'void']),
  uses: z.int().min(1).exactOptional(),
  member: z.string().exactOptional(),
  joined: z.array(named),
  acceptedBy: z.array(z.string()),
});

/** `GET /v1/tokens` */
export const tokensSchema: z.ZodType<readonly TokenReport[]> = z.array(tokenReportSchema);

/** `GET /v1/members` */
export const membersSchema: z.ZodType<readonly MemberReport[]> = z.array(
  named.extend({
    role,
    connected: z.boolean(),
    isGone: z.boolean(),
    by: z.string().exactOptional(),
    byName: z.string().exactOptional(),
    guardians: z.object({ members: z.array(z.string()), quorum: z.int().min(1) }).exactOptional(),
  }),
);

/** `POST /v1/key` */
export const keyChangeSchema: z.ZodType<KeyChangeReport> = z.object({
  keys: z.int().min(1),
  lacking: z.array(named),
});

/** `GET /v1/members/revocation` */
export const revocationSchema: z.ZodType<RevocationPlan> = named.extend({
  admitted: z.array(named),
  admissions: z.array(admission),
  revocation,
});

/** `GET /v1/authorities` */
export const authoritiesSchema: z.ZodType<AuthoritiesReport> = z.object({
  sequence,
  authorities: z.array(z.object({ key: z.string(), admitted: z.int().min(0) })),
});

/** `GET /v1/authorities/vote` */
export const authoritiesPlanSchema: z.ZodType<AuthoritiesPlan> = z.object({
  vote: z.object({ network: z.string(), sequence, authorities: z.array(z.string()) }),
  voted: z.array(z.string()),
  needed: z.int().min(1),
  admissions: z.array(admission),
  revocations: z.array(revocation),
  properties: z.array(changeSchema),
  rulings: z.array(rulingSchema),
});
