/** Reads and completes the record of previous addresses, for a driver that learns a container's name only after its ADD. */
import { nameKey, readPreviousAddress, rememberHolder } from '@hedgerow/core/internal/claims';
import { locateRequestedAddress } from './allocations.ts';
import { type AllocatorContext, nodeHost, openRunDir } from './context.ts';

/** The previous addresses of the containers of one network. */
export class NetworkPreviousAddresses {
  readonly #context: AllocatorContext;

  constructor(runDir: string, network: string) {
    this.#context = { host: nodeHost, root: runDir, network };
  }

  /** Returns those of the names that have a previous address in the pool. */
  filterKnown(pool: string, names: readonly string[]): readonly string[] {
    const place = openRunDir(this.#context);
    if (!place.ok) return [];
    return names.filter((name) =>
      readPreviousAddress(nodeHost.files, place.value, pool, this.#keyOf(name)),
    );
  }

  /** Records the names of the container that has this address now. */
  record(address: string, names: readonly string[]): void {
    const found = locateRequestedAddress(this.#context, address);
    if (!found.ok) return;
    const { place, pool } = found.value;
    const keys = names.map((name) => this.#keyOf(name));
    rememberHolder(nodeHost.files, place, pool.name, found.value.address, keys);
  }

  #keyOf(name: string): string {
    return nameKey({ network: this.#context.network, containerId: '', ifname: '' }, name);
  }
}
