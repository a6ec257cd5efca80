/** What the local API can do: one table, from which the server and the OpenAPI description are made. */
import { ok, refuse } from '@hedgerow/core';
import * as z from 'zod';
import type {
  AddressDetail,
  AddressReport,
  BlockReport,
  DroppedName,
  GcReport,
  LossReport,
  ReleaseReport,
} from '../contract/addresses.ts';
import type { MapReport, NodeAlarm, NodeReport, Status } from '../contract/status.ts';
import {
  addressDetailSchema,
  blockSchema,
  droppedNameSchema,
  gcSchema,
  lossSchema,
  releaseSchema,
} from './addressSchemas.ts';
import { type AdmittingRoutes, admitting } from './admitting.ts';
import { type CheckpointRoutes, checkpoints } from './checkpoints.ts';
import { type DepartureRoutes, departures } from './departures.ts';
import { type DisputeRoutes, disputes } from './disputes.ts';
import { type JournalRoutes, journal } from './journal.ts';
import { type MigrationRoutes, migrations } from './migrations.ts';
import { nodeAlarmsSchema, nodesSchema } from './nodeSchemas.ts';
import {
  type Handlers,
  type Nothing,
  nothing,
  type Operation,
  operationsOf,
  type Route,
} from './operation.ts';
import { type PoolRoutes, pools } from './pools.ts';
import { addressesSchema, mapSchema, statusSchema } from './schemas.ts';

const whichPool = z.strictObject({ pool: z.string().min(1).max(63).optional() });
const whichMember = z.strictObject({ member: z.string().min(1).max(64) });
const whichAddress = z.strictObject({ address: z.string().min(2).max(64) });
const whichBlock = z.strictObject({ block: z.string().min(2).max(64) });
const release = z.strictObject({
  address: z.string().min(2).max(64),
  force: z.boolean().optional(),
});
const collect = z.strictObject({ dryRun: z.boolean().optional() });

/** The routes for this node and its addresses. */
interface NodeRoutes {
  'GET /v1/status': Route<Nothing, Status>;
  'GET /v1/nodes': Route<Nothing, readonly NodeReport[]>;
  'GET /v1/node/alarms': Route<{ readonly member: string }, readonly NodeAlarm[]>;
  'GET /v1/map': Route<{ readonly pool?: string | undefined }, MapReport>;
  'GET /v1/addresses': Route<Nothing, readonly AddressReport[]>;
  'GET /v1/address': Route<{ readonly address: string }, AddressDetail>;
  'GET /v1/block': Route<{ readonly block: string }, BlockReport>;
  'POST /v1/address/release': Route<
    { readonly address: string; readonly force?: boolean | undefined },
    ReleaseReport
  >;
  'POST /v1/address/drop-name': Route<{ readonly address: string }, DroppedName>;
  'POST /v1/gc': Route<{ readonly dryRun?: boolean | undefined }, GcReport>;
  'GET /v1/run-dir/loss': Route<Nothing, LossReport>;
  'POST /v1/run-dir/loss': Route<{ readonly ignoreBlind?: boolean | undefined }, LossReport>;
}

const node: Handlers<NodeRoutes> = {
  'GET /v1/status': {
    id: 'getStatus',
    summary: "This node's pools, blocks, peers, alarms and waiting codes",
    input: nothing,
    output: statusSchema,
    run: (agent) => ok(agent.status()),
  },
  'GET /v1/nodes': {
    id: 'listNodes',
    summary: 'All members, with the space that they own and use; queries the connected ones',
    input: nothing,
    output: nodesSchema,
    run: async (agent) => ok(await agent.nodes()),
  },
  'GET /v1/node/alarms': {
    id: 'getNodeAlarms',
    summary: 'The alarms of the member with this id; queries that member',
    input: whichMember,
    output: nodeAlarmsSchema,
    async run(agent, { member }) {
      const alarms = await agent.askAlarms(member);
      if (alarms !== undefined) return ok(alarms);
      return refuse(
        'no-answer',
        `No alarm report from ${member}: this is not a member's id, the member is unreachable, or its agent is too old. Run "hedgerow status" on that node.`,
      );
    },
  },
  'GET /v1/map': {
    id: 'getMap',
    summary: "This node's ownership view",
    input: whichPool,
    output: mapSchema,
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
  'GET /v1/addresses': {
    id: 'listAddresses',
    summary: 'The allocations on this node',
    input: nothing,
    output: addressesSchema,
    run: async (agent) => ok(await agent.listAddresses()),
  },
  'GET /v1/address': {
    id: 'showAddress',
    summary: 'What this node knows about one address',
    input: whichAddress,
    output: addressDetailSchema,
    run: (agent, { address }) => agent.showAddress(address),
  },
  'GET /v1/block': {
    id: 'showBlock',
    summary: 'The addresses of a local block that cannot be allocated now, and why',
    input: whichBlock,
    output: blockSchema,
    run: (agent, { block }) => agent.showBlock(block),
  },
  'POST /v1/address/release': {
    id: 'releaseAddress',
    summary: 'Release an address on this node; refused while its container may use it',
    input: release,
    output: releaseSchema,
    run: (agent, { address, force }) => agent.releaseAddress(address, force),
  },
  'POST /v1/address/drop-name': {
    id: 'dropName',
    summary: 'Stop keeping an address for the name that it follows',
    input: whichAddress,
    output: droppedNameSchema,
    run: (agent, { address }) => agent.dropName(address),
  },
  'POST /v1/gc': {
    id: 'collectGarbage',
    summary: 'Release the addresses of containers that are certainly gone',
    input: collect,
    output: gcSchema,
    run: async (agent, { dryRun }) => ok(await agent.collectGarbage(dryRun)),
  },
  'GET /v1/run-dir/loss': {
    id: 'getLoss',
    summary: 'Blocks that the run directory lost while containers may have been running',
    input: nothing,
    output: lossSchema,
    run: async (agent) => ok(await agent.aboutLoss()),
  },
  'POST /v1/run-dir/loss': {
    id: 'acceptLoss',
    summary: 'Confirm that no container uses the lost blocks, and use them again',
    input: z.strictObject({ ignoreBlind: z.boolean().optional() }),
    output: lossSchema,
    run: (agent, { ignoreBlind }) => agent.acceptLoss(ignoreBlind),
  },
};

/** The input and output of every route. `callAgent` takes its types from here. */
export interface Routes
  extends NodeRoutes,
    JournalRoutes,
    AdmittingRoutes,
    PoolRoutes,
    MigrationRoutes,
    DisputeRoutes,
    CheckpointRoutes,
    DepartureRoutes {}

/** All operations. */
export const operations: readonly Operation[] = operationsOf({
  ...node,
  ...journal,
  ...admitting,
  ...pools,
  ...migrations,
  ...disputes,
  ...checkpoints,
  ...departures,
});
