/**
 * Remembers each host's allocations, so that a map that is opened after a host has failed still shows its containers.
 * On its own it lists one page a minute, and only in a small cluster. It stores nothing on disk.
 */
import { ok, type Result } from '@hedgerow/core';
import type { MemberId } from '@hedgerow/core/internal/crypto';
import type { AgentHandle } from '../api/handle.ts';
import type { AddressPage, ClusterAddress } from '../contract/clusterView.ts';
import type { MapAddressPage } from './snapshot.ts';

const refreshMs = 60_000;
/** In a larger cluster, only an open map causes requests. */
const maxHostsToRefresh = 16;
/** Limits the memory that one host's replies can take. */
const maxRowsPerHost = 1000;

type AllocationSource = Pick<AgentHandle, 'listClusterAddresses' | 'members'>;

/** Lists the cluster's allocations, and adds the last known ones of each host that does not reply. */
export class LastKnownAllocations {
  readonly #agent: AllocationSource;
  /** Each host's rows by address, because the listings of several browsers can overlap. */
  readonly #rows = new Map<MemberId, Map<string, ClusterAddress>>();
  readonly #timer = setInterval(() => void this.#refresh(), refreshMs).unref();
  #cursor: string | undefined;

  constructor(agent: AllocationSource) {
    this.#agent = agent;
  }

  /** Like `listClusterAddresses`. `lastKnown` ignores `name`, so that the page can tell a host without a match from an unknown one. */
  async list(
    query: Parameters<AllocationSource['listClusterAddresses']>[0],
  ): Promise<Result<MapAddressPage>> {
    const page = await this.#agent.listClusterAddresses(query);
    if (!page.ok) return page;
    if (!query?.name) this.#remember(page.value);
    const lastKnown = page.value.missing.flatMap(({ member, stale }) =>
      stale ? [] : [...(this.#rows.get(member)?.values() ?? [])],
    );
    return ok({ ...page.value, lastKnown });
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #remember({ addresses, reachability = [] }: AddressPage): void {
    // `reachability` names the hosts whose listing begins on this page.
    for (const { member } of reachability) this.#rows.set(member, new Map());
    for (const row of addresses) {
      const rows = this.#rows.get(row.node.member);
      if (rows !== undefined && rows.size < maxRowsPerHost) rows.set(row.address, row);
    }
  }

  async #refresh(): Promise<void> {
    const current = new Set(
      this.#agent.members().flatMap(({ member, isGone }) => (isGone ? [] : member)),
    );
    for (const member of this.#rows.keys()) if (!current.has(member)) this.#rows.delete(member);
    if (current.size > maxHostsToRefresh) return;
    const page = await this.list({ cursor: this.#cursor });
    this.#cursor = page.ok ? page.value.next : undefined;
  }
}
