/** Operations on tokens and members. What an authority signs comes signed: its key never gets to the agent. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { maxTokenTtlMs } from '../token/index.ts';
import {
  authoritiesPlanSchema,
  authoritiesSchema,
  keyChangeSchema,
  membersSchema,
  revocationSchema,
  role,
  tokenReportSchema,
  tokenSchema,
  tokensSchema,
} from './admittingSchemas.ts';
import { base64, bytesOf } from './base64.ts';
import { nothing, type Operation, operation } from './operation.ts';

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

/** See `Operation`. */
export const admitting: readonly Operation[] = [
  operation({
    id: 'createToken',
    method: 'POST',
    path: '/v1/tokens',
    summary: 'Make a join token',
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
  }),
  operation({
    id: 'listTokens',
    method: 'GET',
    path: '/v1/tokens',
    summary: 'Join tokens that were made or used at this node, and who joined by them',
    input: nothing,
    output: tokensSchema,
    run: (agent) => agent.tokens(),
  }),
  operation({
    id: 'revokeToken',
    method: 'POST',
    path: '/v1/tokens/revoke',
    summary: 'Let nobody in by a token at this node any more',
    input: z.strictObject({ id: member }),
    output: tokenReportSchema,
    run: (agent, { id }) => agent.revokeToken(id),
  }),
  operation({
    id: 'listMembers',
    method: 'GET',
    path: '/v1/members',
    summary: 'All members of the cluster, with their roles and who admitted them',
    input: nothing,
    output: membersSchema,
    run: (agent) => ok(agent.members()),
  }),
  operation({
    id: 'getRevocation',
    method: 'GET',
    path: '/v1/members/revocation',
    summary: 'What an authority signs to take a member out',
    input: z.strictObject({ member }),
    output: revocationSchema,
    run: (agent, wish) => agent.planRevocation(wish.member),
  }),
  operation({
    id: 'listAuthorities',
    method: 'GET',
    path: '/v1/authorities',
    summary: 'Whose keys say who is a member',
    input: nothing,
    output: authoritiesSchema,
    run: (agent) => ok(agent.authorities()),
  }),
  operation({
    id: 'getVote',
    method: 'GET',
    path: '/v1/authorities/vote',
    summary: 'What an authority signs to vote for the next authorities',
    input: z.strictObject({ keys: z.string().max(1024), voter: member }),
    output: authoritiesPlanSchema,
    run: (agent, { keys, voter }) => agent.planAuthorities(keys.split(','), voter),
  }),
  operation({
    id: 'changeKey',
    method: 'POST',
    path: '/v1/key',
    summary: 'Give all members a new pre-shared key, or end the one before it',
    input: z.strictObject({ end: z.boolean().exactOptional(), force: z.boolean().exactOptional() }),
    output: keyChangeSchema,
    run: (agent, { end, force }) => agent.changeKey(end, force),
  }),
  operation({
    id: 'publishMembership',
    method: 'POST',
    path: '/v1/members',
    summary: 'Publish what an authority signed about members, pools or disputes',
    input: z.strictObject({ entries: z.array(base64).min(1).max(1000) }),
    output: nothing,
    run(agent, { entries }) {
      const published = agent.publishMembership(entries.map(bytesOf));
      return published.ok ? ok({}) : published;
    },
  }),
];
