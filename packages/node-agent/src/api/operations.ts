import { type AddressRoutes, addressHandlers } from '../containers/routes.ts';
import { type DnsRoutes, dnsHandlers } from '../dns/routes.ts';
import { type DurableFileRoutes, durableFileHandlers } from '../ipam/files/routes.ts';
import { type DurableRoutes, durableHandlers } from '../ipam/names/routes.ts';
import { type MigrationRoutes, migrationHandlers } from '../migration/routes.ts';
import { type CheckpointRoutes, checkpointHandlers } from './checkpoints.ts';
import { type ClusterViewRoutes, clusterViewHandlers } from './clusterView.ts';
import { type DepartureRoutes, departureHandlers } from './departures.ts';
import { type DiskRoutes, diskHandlers } from './disk.ts';
import { type DisputeRoutes, disputeHandlers } from './disputes.ts';
import { type DrainRoutes, drainHandlers } from './drains.ts';
import { type JournalRoutes, journalHandlers } from './journal.ts';
import { type MemberRoutes, memberHandlers } from './members.ts';
import { type Operation, operationsOf } from './operation.ts';
import { type PoolRoutes, pools } from './pools.ts';
import { type StatusRoutes, statusHandlers } from './status.ts';
import { type TokenRoutes, tokenHandlers } from './tokens.ts';

/** The input and output of every route. `callAgent` takes its types from here. */
export interface Routes
  extends StatusRoutes,
    DnsRoutes,
    AddressRoutes,
    ClusterViewRoutes,
    DurableRoutes,
    DurableFileRoutes,
    JournalRoutes,
    TokenRoutes,
    MemberRoutes,
    PoolRoutes,
    MigrationRoutes,
    DisputeRoutes,
    CheckpointRoutes,
    DiskRoutes,
    DepartureRoutes,
    DrainRoutes {}

/** What each route answers. `npm run api` generates `responses.json` from this type. */
export type Responses = { readonly [Name in keyof Routes]: Routes[Name]['output'] };

/** All operations. */
export const operations: readonly Operation[] = operationsOf({
  ...statusHandlers,
  ...dnsHandlers,
  ...addressHandlers,
  ...clusterViewHandlers,
  ...durableHandlers,
  ...durableFileHandlers,
  ...journalHandlers,
  ...tokenHandlers,
  ...memberHandlers,
  ...pools,
  ...migrationHandlers,
  ...disputeHandlers,
  ...checkpointHandlers,
  ...diskHandlers,
  ...departureHandlers,
  ...drainHandlers,
});
