/** What the local API can do: one table, from which the server and the OpenAPI description are made. */
import { ok, refuse } from '@hedgerow/core';
import * as z from 'zod';
import {
  addressDetailSchema,
  blockSchema,
  gcSchema,
  lossSchema,
  releaseSchema,
} from './addressSchemas.ts';
import { admitting } from './admitting.ts';
import { departures } from './departures.ts';
import { disputes } from './disputes.ts';
import { journal } from './journal.ts';
import { migrations } from './migrations.ts';
import { nodesSchema } from './nodeSchemas.ts';
import { nothing, type Operation, operation } from './operation.ts';
import { pools } from './pools.ts';
import { addressesSchema, mapSchema, statusSchema } from './schemas.ts';

const whichPool = z.strictObject({ pool: z.string().min(1).max(63).optional() });
const whichAddress = z.strictObject({ address: z.string().min(2).max(64) });
const whichBlock = z.strictObject({ block: z.string().min(2).max(64) });
const release = z.strictObject({
  address: z.string().min(2).max(64),
  force: z.boolean().optional(),
});
const collect = z.strictObject({ dryRun: z.boolean().optional() });

/** All operations. */
export const operations: readonly Operation[] = [
  operation({
    id: 'getStatus',
    method: 'GET',
    path: '/v1/status',
    summary: 'This node: its pools, blocks and peers, what it waits for and why',
    input: nothing,
    output: statusSchema,
    run: (agent) => ok(agent.status()),
  }),
  operation({
    id: 'listNodes',
    method: 'GET',
    path: '/v1/nodes',
    summary: 'All members with what they own and use; those that are connected are asked',
    input: nothing,
    output: nodesSchema,
    run: async (agent) => ok(await agent.nodes()),
  }),
  operation({
    id: 'getMap',
    method: 'GET',
    path: '/v1/map',
    summary: 'Who owns what, as far as this node knows',
    input: whichPool,
    output: mapSchema,
    run(agent, { pool }) {
      const report = agent.map(pool);
      if (pool === undefined || report.pools.length > 0) return ok(report);
      const names = agent.map().pools.map(({ name }) => name);
      return refuse('unknown-pool', `No pool is named "${pool}". There are: ${names.join(', ')}.`);
    },
  }),
  operation({
    id: 'listAddresses',
    method: 'GET',
    path: '/v1/addresses',
    summary: 'Addresses that are held on this node',
    input: nothing,
    output: addressesSchema,
    run: (agent) => ok(agent.addresses()),
  }),
  operation({
    id: 'showAddress',
    method: 'GET',
    path: '/v1/address',
    summary: 'All that this node knows about an address',
    input: whichAddress,
    output: addressDetailSchema,
    run: (agent, { address }) => agent.showAddress(address),
  }),
  operation({
    id: 'showBlock',
    method: 'GET',
    path: '/v1/block',
    summary:
      'Which addresses of a block no container can have now, and why, as far as they are on this node',
    input: whichBlock,
    output: blockSchema,
    run: (agent, { block }) => agent.showBlock(block),
  }),
  operation({
    id: 'releaseAddress',
    method: 'POST',
    path: '/v1/address/release',
    summary: 'Free what holds an address on this node; refused while its container may use it',
    input: release,
    output: releaseSchema,
    run: (agent, { address, force }) => agent.releaseAddress(address, force),
  }),
  operation({
    id: 'collectGarbage',
    method: 'POST',
    path: '/v1/gc',
    summary: 'Look now for addresses whose container is gone, and free those that are for sure',
    input: collect,
    output: gcSchema,
    run: async (agent, { dryRun }) => ok(await agent.collectGarbage(dryRun)),
  }),
  operation({
    id: 'getLoss',
    method: 'GET',
    path: '/v1/run-dir/loss',
    summary: 'Blocks that the run directory lost while containers may have lived',
    input: nothing,
    output: lossSchema,
    run: async (agent) => ok(await agent.aboutLoss()),
  }),
  operation({
    id: 'acceptLoss',
    method: 'POST',
    path: '/v1/run-dir/loss',
    summary: 'Use lost blocks again: your word that no container lives which had an address there',
    input: nothing,
    output: lossSchema,
    run: (agent) => agent.acceptLoss(),
  }),
  ...journal,
  ...admitting,
  ...pools,
  ...migrations,
  ...disputes,
  ...departures,
];
