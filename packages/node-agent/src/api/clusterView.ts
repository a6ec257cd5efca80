/** Operations that ask other members about their addresses. */
import * as z from 'zod';
import type {
  AddressPage,
  ClusterAddressDetail,
  DuplicateReport,
  LiveAddressReport,
  PoolTotals,
} from '../contract/clusterView.ts';
import { emptyInput, type Handlers, type Nothing, type Route } from './operation.ts';

/** The routes for cluster-wide address reports. */
export interface ClusterViewRoutes {
  'GET /v1/cluster/address': Route<{ readonly address: string }, ClusterAddressDetail>;
  'GET /v1/cluster/addresses': Route<
    { readonly name?: string | undefined; readonly cursor?: string | undefined },
    AddressPage
  >;
  'GET /v1/cluster/totals': Route<Nothing, readonly PoolTotals[]>;
  'GET /v1/cluster/live': Route<{ readonly prefixes: string }, LiveAddressReport>;
  'POST /v1/cluster/duplicates': Route<Nothing, DuplicateReport>;
}

/** The handlers of the routes for cluster-wide address reports. */
export const clusterViewHandlers: Handlers<ClusterViewRoutes> = {
  'GET /v1/cluster/address': {
    id: 'showClusterAddress',
    summary: 'One address, as its owner reports it',
    input: z.strictObject({ address: z.string().min(2).max(64) }),
    run: (agent, { address }) => agent.showClusterAddress(address),
  },
  'GET /v1/cluster/addresses': {
    id: 'listClusterAddresses',
    summary: 'A page of all allocations; pass its `next` as `cursor`',
    input: z.strictObject({
      name: z.string().max(512).optional(),
      cursor: z.string().max(4096).optional(),
    }),
    run: (agent, options) => agent.listClusterAddresses(options),
  },
  'GET /v1/cluster/totals': {
    id: 'getPoolTotals',
    summary: 'How full each pool is',
    input: emptyInput,
    run: (agent) => agent.poolTotals(),
  },
  'GET /v1/cluster/live': {
    id: 'findLiveAddresses',
    summary: 'The addresses that containers of any allocator have in comma-separated `prefixes`',
    input: z.strictObject({ prefixes: z.string().min(1).max(3000) }),
    run: (agent, { prefixes }) => agent.findLiveAddresses(prefixes.split(',')),
  },
  'POST /v1/cluster/duplicates': {
    id: 'findDuplicates',
    summary: 'Look for addresses that are live on two hosts',
    input: emptyInput,
    run: (agent) => agent.findDuplicates(),
  },
};
