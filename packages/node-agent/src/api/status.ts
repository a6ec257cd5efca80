/** Operations that report on this node and the cluster. */
import { ok, refuse } from '@hedgerow/core';
import * as z from 'zod';
import type {
  MapReport,
  NodeAlarm,
  NodeHealth,
  NodeReport,
  NodeRoutes,
  Status,
} from '../contract/status.ts';
import { emptyInput, type Handlers, type Nothing, type Route } from './operation.ts';

const poolInput = z.strictObject({ pool: z.string().min(1).max(63).optional() });
const memberInput = z.strictObject({ member: z.string().min(1).max(64) });

/** The routes for reports. */
export interface StatusRoutes {
  'GET /v1/status': Route<Nothing, Status>;
  'GET /v1/nodes': Route<Nothing, readonly NodeReport[]>;
  'GET /v1/node/alarms': Route<{ readonly member: string }, readonly NodeAlarm[]>;
  'GET /v1/node/routes': Route<{ readonly member: string }, NodeRoutes>;
  'GET /v1/node/health': Route<{ readonly member: string }, NodeHealth>;
  'GET /v1/map': Route<{ readonly pool?: string | undefined }, MapReport>;
}

/** The handlers of the routes for reports. */
export const statusHandlers: Handlers<StatusRoutes> = {
  'GET /v1/status': {
    id: 'getStatus',
    summary: "This host's pools, blocks, other hosts, alarms and waiting codes",
    input: emptyInput,
    run: (agent) => ok(agent.status()),
  },
  'GET /v1/nodes': {
    id: 'listNodes',
    summary: 'All hosts, with the space that they own and use; queries the connected ones',
    input: emptyInput,
    run: async (agent) => ok(await agent.nodes()),
  },
  'GET /v1/node/alarms': {
    id: 'getNodeAlarms',
    summary: 'The alarms of the host with this id; queries that host',
    input: memberInput,
    async run(agent, { member }) {
      const alarms = await agent.askAlarms(member);
      if (alarms !== undefined) return ok(alarms);
      return refuse(
        'no-answer',
        `No alarm report from ${member}: this is not a member id, the host is unreachable, or its agent is too old. Run "hedgerow status" on that host.`,
      );
    },
  },
  'GET /v1/node/routes': {
    id: 'getNodeRoutes',
    summary: 'How the host with this id routes; queries that host',
    input: memberInput,
    async run(agent, { member }) {
      const routes = await agent.askRoutes(member);
      const message = `${member} is not a connected host's id, or its agent is too old. Run "hedgerow doctor" on that host.`;
      return routes === undefined ? refuse('no-answer', message) : ok(routes);
    },
  },
  'GET /v1/node/health': {
    id: 'getNodeHealth',
    summary: 'Whether containers can start and talk on the host with this id; queries that host',
    input: memberInput,
    async run(agent, { member }) {
      const health = await agent.askHealth(member);
      const message = `${member} is not a reachable host's id, or its agent is too old. Run "hedgerow doctor" on that host.`;
      return health === undefined ? refuse('no-answer', message) : ok(health);
    },
  },
  'GET /v1/map': {
    id: 'getMap',
    summary: "This host's ownership view",
    input: poolInput,
    run(agent, { pool }) {
      const report = agent.map(pool);
      if (pool === undefined || report.pools.length > 0) return ok(report);
      const names = agent.map().pools.map(({ name }) => name);
      return refuse(
        'unknown-pool',
        `No pool is named "${pool}". Available pools: ${names.join(', ')}.`,
      );
    },
  },
};
