/** Operations on members and keys. An authority's entries arrive signed, so its key never reaches the agent. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import type {
  AuthoritiesPlan,
  AuthoritiesReport,
  KeyChangeReport,
  MemberReport,
  RevocationPlan,
} from '../contract/members.ts';
import {
  base64,
  emptyInput,
  fromBase64,
  type Handlers,
  type Nothing,
  type Route,
} from './operation.ts';

const memberSchema = z.string().min(1).max(253);

/** The routes for members and keys. */
export interface MemberRoutes {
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

/** The handlers of the routes for members and keys. */
export const memberHandlers: Handlers<MemberRoutes> = {
  'GET /v1/members': {
    id: 'listMembers',
    summary: 'All hosts, with their roles and sponsors',
    input: emptyInput,
    run: (agent) => ok(agent.members()),
  },
  'GET /v1/members/revocation': {
    id: 'getRevocation',
    summary: 'What an authority signs to revoke a host',
    input: z.strictObject({ member: memberSchema }),
    run: (agent, input) => agent.planRevocation(input.member),
  },
  'GET /v1/authorities': {
    id: 'listAuthorities',
    summary: 'The authority keys',
    input: emptyInput,
    run: (agent) => ok(agent.authorities()),
  },
  'GET /v1/authorities/vote': {
    id: 'getVote',
    summary: 'What an authority signs to vote for the next authorities',
    input: z.strictObject({ keys: z.string().max(1024), voter: memberSchema }),
    run: (agent, { keys, voter }) => agent.planAuthorities(keys.split(','), voter),
  },
  'POST /v1/key': {
    id: 'changeKey',
    summary: 'Rotate the pre-shared key, or retire the previous one',
    input: z.strictObject({ end: z.boolean().exactOptional(), force: z.boolean().exactOptional() }),
    run: (agent, { end, force }) => agent.changeKey(end, force),
  },
  'POST /v1/members': {
    id: 'publishMembership',
    summary: 'Publish signed entries about members, pools or disputes',
    input: z.strictObject({ entries: z.array(base64).min(1).max(1000) }),
    run(agent, { entries }) {
      const published = agent.publishMembership(entries.map(fromBase64));
      return published.ok ? ok({}) : published;
    },
  },
};
