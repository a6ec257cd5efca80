/** Operations on join tokens. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type { ReconnectReport, RosterMember, TokenReport } from '../contract/tokens.ts';
import { maxTokenTtlMs, type TokenOptions } from '../member/identity/token/index.ts';
import {
  base64,
  emptyInput,
  fromBase64,
  type Handlers,
  type Nothing,
  type Route,
} from './operation.ts';

const memberSchema = z.string().min(1).max(253);
const tokenInput = z.strictObject({
  ttlSeconds: z
    .int()
    .min(1)
    .max(maxTokenTtlMs / 1000)
    .exactOptional(),
  uses: z.int().min(1).max(100_000).exactOptional(),
  role: z.enum(['member', 'sponsor', 'operator']).exactOptional(),
  member: memberSchema.exactOptional(),
  /** An invitation that an authority signed. It contains the token's options, so the other fields are not needed. */
  prepared: z.strictObject({ signed: base64, bearer: base64.exactOptional() }).exactOptional(),
});

/** The body of `POST /v1/tokens`. */
export interface TokenRequest extends Omit<TokenOptions, 'ttlMs'> {
  readonly ttlSeconds?: number;
  readonly prepared?: { readonly signed: string; readonly bearer?: string };
}

/** The routes for join tokens. */
export interface TokenRoutes {
  'POST /v1/tokens': Route<TokenRequest, { readonly token: string }>;
  'GET /v1/tokens': Route<Nothing, readonly TokenReport[]>;
  'POST /v1/tokens/revoke': Route<{ readonly id: string }, TokenReport>;
  'POST /v1/reconnect': Route<{ readonly token: string }, ReconnectReport>;
  'POST /v1/roster': Route<{ readonly members: readonly RosterMember[] }, readonly string[]>;
}

/** The handlers of the routes for join tokens. */
export const tokenHandlers: Handlers<TokenRoutes> = {
  'POST /v1/tokens': {
    id: 'createToken',
    summary: 'Create a join token',
    input: tokenInput,
    run(agent, { ttlSeconds, prepared, ...options }) {
      const ttl = ttlSeconds === undefined ? {} : { ttlMs: ttlSeconds * 1000 };
      const token = agent.createToken(
        { ...options, ...ttl },
        prepared === undefined
          ? undefined
          : {
              signed: fromBase64(prepared.signed),
              ...(prepared.bearer === undefined ? {} : { bearer: fromBase64(prepared.bearer) }),
            },
      );
      return token.ok ? ok({ token: token.value }) : token;
    },
  },
  'GET /v1/tokens': {
    id: 'listTokens',
    summary: 'Tokens created or used on this host, and the members that joined with them',
    input: emptyInput,
    run: (agent) => agent.tokens(),
  },
  'POST /v1/tokens/revoke': {
    id: 'revokeToken',
    summary: 'Revoke a token on this host',
    input: z.strictObject({ id: memberSchema }),
    run: (agent, { id }) => agent.revokeToken(id),
  },
  'POST /v1/reconnect': {
    id: 'reconnect',
    summary: "Look for missing hosts at a token's addresses",
    input: z.strictObject({ token: z.string().min(1) }),
    run: (agent, { token }) => agent.reconnect(token),
  },
  'POST /v1/roster': {
    id: 'setRoster',
    summary: 'Name members whose machines exist, and get those that this host does not know',
    input: z.strictObject({
      members: z.array(
        z.strictObject({ member: memberSchema, address: z.string().max(400).exactOptional() }),
      ),
    }),
    run: (agent, { members }) => agent.setRoster(members),
  },
};
