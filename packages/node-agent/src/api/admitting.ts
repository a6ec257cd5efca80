/** Operations on tokens and members. What an authority signs comes signed: its key never gets to the agent. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
} from '../contract/members.ts';
import type { TokenReport } from '../contract/tokens.ts';
import { maxTokenTtlMs, type TokenWish } from '../identity/token/index.ts';
import {
  authoritiesPlanSchema,
  authoritiesSchema,
  keyChangeSchema,
  membersSchema,
  revocationSchema,
  role,
  type TokenAnswer,
  tokenReportSchema,
  tokenSchema,
  tokensSchema,
} from './admittingSchemas.ts';
import { base64, bytesOf } from './base64.ts';
import { type Handlers, type Nothing, nothing, type Route } from './operation.ts';

const member = z.string().min(1).max(253);
const tokenWish = z.strictObject({
  ttlSeconds: z
    .int()
    .min(1)
    .max(maxTokenTtlMs / 1000)
    .exactOptional(),
  uses: z.int().min(1).max(100_000).exactOptional(),
  role: role.exactOptional(),
  member: member.exactOptional(),
  /** What an authority signed; then the rest stands in there. */
  prepared: z.strictObject({ signed: base64, bearer: base64.exactOptional() }).exactOptional(),
});

/** The body of `POST /v1/tokens`. */
export interface TokenRequest extends Omit<TokenWish, 'ttlMs'> {
  readonly ttlSeconds?: number;
  readonly prepared?: { readonly signed: string; readonly bearer?: string };
}

/** The routes for tokens, members and keys. */
export interface AdmittingRoutes {
  'POST /v1/tokens': Route<TokenRequest, TokenAnswer>;
  'GET /v1/tokens': Route<Nothing, readonly TokenReport[]>;
  'POST /v1/tokens/revoke': Route<{ readonly id: string }, TokenReport>;
  'GET /v1/members': Route<Nothing, readonly MemberReport[]>;
  'GET /v1/members/revocation': Route<{ readonly member: string }, RevocationPlan>;
  'GET /v1/authorities': Route<Nothing, AuthoritiesReport>;
  'GET /v1/authorities/vote': Route<
    { readonly keys: string; readonly voter: string },
    AuthoritiesPlan
  >;
  'POST /v1/key': Route<{ readonly end?: boolean; readonly force?: boolean }, KeyChangeReport>;
  'POST /v1/members': Route<{ readonly entries: readonly string[] }, Nothing>;
}

/** Their handlers. */
export const admitting: Handlers<AdmittingRoutes> = {
  'POST /v1/tokens': {
    id: 'createToken',
    summary: 'Create a join token',
    input: tokenWish,
    output: tokenSchema,
    run(agent, { ttlSeconds, prepared, ...wish }) {
      const ttl = ttlSeconds === undefined ? {} : { ttlMs: ttlSeconds * 1000 };
      const token = agent.createToken(
        { ...wish, ...ttl },
        prepared === undefined
          ? undefined
          : {
              signed: bytesOf(prepared.signed),
              ...(prepared.bearer === undefined ? {} : { bearer: bytesOf(prepared.bearer) }),
            },
      );
      return token.ok ? ok({ token: token.value }) : token;
    },
  },
  'GET /v1/tokens': {
    id: 'listTokens',
    summary: 'Tokens created or used on this node, and the members that joined with them',
    input: nothing,
    output: tokensSchema,
    run: (agent) => agent.tokens(),
  },
  'POST /v1/tokens/revoke': {
    id: 'revokeToken',
    summary: 'Revoke a token on this node',
    input: z.strictObject({ id: member }),
    output: tokenReportSchema,
    run: (agent, { id }) => agent.revokeToken(id),
  },
  'GET /v1/members': {
    id: 'listMembers',
    summary: 'All members, with their roles and sponsors',
    input: nothing,
    output: membersSchema,
    run: (agent) => ok(agent.members()),
  },
  'GET /v1/members/revocation': {
    id: 'getRevocation',
    summary: 'What an authority signs to revoke a member',
    input: z.strictObject({ member }),
    output: revocationSchema,
    run: (agent, wish) => agent.planRevocation(wish.member),
  },
  'GET /v1/authorities': {
    id: 'listAuthorities',
    summary: 'The authority keys',
    input: nothing,
    output: authoritiesSchema,
    run: (agent) => ok(agent.authorities()),
  },
  'GET /v1/authorities/vote': {
    id: 'getVote',
    summary: 'What an authority signs to vote for the next authorities',
    input: z.strictObject({ keys: z.string().max(1024), voter: member }),
    output: authoritiesPlanSchema,
    run: (agent, { keys, voter }) => agent.planAuthorities(keys.split(','), voter),
  },
  'POST /v1/key': {
    id: 'changeKey',
    summary: 'Rotate the pre-shared key, or retire the previous one',
    input: z.strictObject({ end: z.boolean().exactOptional(), force: z.boolean().exactOptional() }),
    output: keyChangeSchema,
    run: (agent, { end, force }) => agent.changeKey(end, force),
  },
  'POST /v1/members': {
    id: 'publishMembership',
    summary: 'Publish signed entries about members, pools or disputes',
    input: z.strictObject({ entries: z.array(base64).min(1).max(1000) }),
    output: nothing,
    run(agent, { entries }) {
      const published = agent.publishMembership(entries.map(bytesOf));
      return published.ok ? ok({}) : published;
    },
  },
};
