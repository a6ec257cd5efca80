/** The operation that lists DNS names. */
import { ok } from '@hedgerow/core';
import { emptyInput, type Handlers, type Nothing, type Route } from '../api/operation.ts';
import type { DnsName } from '../contract/status.ts';

/** The routes for DNS names. */
export interface DnsRoutes {
  'GET /v1/names': Route<Nothing, readonly DnsName[]>;
}

/** The handlers of the routes for DNS names. */
export const dnsHandlers: Handlers<DnsRoutes> = {
  'GET /v1/names': {
    id: 'listDnsNames',
    summary: 'The DNS names of containers, with their addresses and hosts',
    input: emptyInput,
    run: (agent) => ok(agent.dnsNames()),
  },
};
