import { type AddressRoutes, addresses } from './addresses.ts';
import { type CheckpointRoutes, checkpoints } from './checkpoints.ts';
import { type ClusterViewRoutes, clusterView } from './clusterView.ts';
import { type DepartureRoutes, departures } from './departures.ts';
import { type DiskRoutes, disk } from './disk.ts';
import { type DisputeRoutes, disputes } from './disputes.ts';
import { type DrainRoutes, drains } from './drains.ts';
import { type DurableRoutes, durable } from './durable.ts';
import { type DurableFileRoutes, durableFiles } from './durableFiles.ts';
import { type JournalRoutes, journal } from './journal.ts';
import { type MemberRoutes, members } from './members.ts';
import { type MigrationRoutes, migrations } from './migrations.ts';
import { type Operation, operationsOf } from './operation.ts';
import { type PoolRoutes, pools } from './pools.ts';
import { type StatusRoutes, status } from './status.ts';
import { type TokenRoutes, tokens } from './tokens.ts';

/** The input and output of every route. `callAgent` takes its types from here. */
export interface Routes
  extends StatusRoutes,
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
  ...status,
  ...addresses,
  ...clusterView,
  ...durable,
  ...durableFiles,
  ...journal,
  ...tokens,
  ...members,
  ...pools,
  ...migrations,
  ...disputes,
  ...checkpoints,
  ...disk,
  ...departures,
  ...drains,
});
