/** Operations on this node's addresses. */
import { ok } from '@hedgerow/core';
import * as z from 'zod';
import { emptyInput, type Handlers, type Nothing, type Route } from '../api/operation.ts';
import type {
  AddressDetail,
  AddressReport,
  BlockReport,
  DroppedName,
  GcReport,
  LossReport,
  ReleaseReport,
} from '../contract/addresses.ts';

const addressInput = z.strictObject({ address: z.string().min(2).max(64) });
const blockInput = z.strictObject({ block: z.string().min(2).max(64) });
const releaseInput = z.strictObject({
  address: z.string().min(2).max(64),
  force: z.boolean().optional(),
});
const gcInput = z.strictObject({ dryRun: z.boolean().optional() });

/** The routes for addresses. */
export interface AddressRoutes {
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

/** The handlers of the routes for addresses. */
export const addressHandlers: Handlers<AddressRoutes> = {
  'GET /v1/addresses': {
    id: 'listAddresses',
    summary: 'The allocations on this host',
    input: emptyInput,
    run: async (agent) => ok(await agent.listAddresses()),
  },
  'GET /v1/address': {
    id: 'showAddress',
    summary: 'What this host knows about one address',
    input: addressInput,
    run: (agent, { address }) => agent.showAddress(address),
  },
  'GET /v1/block': {
    id: 'showBlock',
    summary: 'The addresses of a local block that cannot be allocated now, and why',
    input: blockInput,
    run: (agent, { block }) => agent.showBlock(block),
  },
  'POST /v1/address/release': {
    id: 'releaseAddress',
    summary: 'Release an address on this host; refused while its container may use it',
    input: releaseInput,
    run: (agent, { address, force }) => agent.releaseAddress(address, force),
  },
  'POST /v1/address/drop-name': {
    id: 'dropName',
    summary: 'Stop keeping an address for the name that it follows',
    input: addressInput,
    run: (agent, { address }) => agent.dropName(address),
  },
  'POST /v1/gc': {
    id: 'collectGarbage',
    summary: 'Release the addresses of containers that are certainly gone',
    input: gcInput,
    run: async (agent, { dryRun }) => ok(await agent.collectGarbage(dryRun)),
  },
  'GET /v1/run-dir/loss': {
    id: 'getLoss',
    summary: 'Blocks that the run directory lost while containers may have been running',
    input: emptyInput,
    run: async (agent) => ok(await agent.aboutLoss()),
  },
  'POST /v1/run-dir/loss': {
    id: 'acceptLoss',
    summary: 'Confirm that no container uses the lost blocks, and use them again',
    input: z.strictObject({ ignoreBlind: z.boolean().optional() }),
    run: (agent, { ignoreBlind }) => agent.acceptLoss(ignoreBlind),
  },
};
