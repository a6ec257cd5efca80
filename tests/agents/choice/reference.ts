// The rule for choosing an address (docs/reference/cni.md), as one allocator that sees the whole cluster. It knows nothing of blocks,
// grants or gossip, and imports nothing from the product.

/** A pool of single-address blocks without a cooldown. */
export interface ModelPool {
  /** Addresses that are allocated automatically. */
  automatic: readonly string[];
  /** Addresses that are allocated only on request. */
  readonly onRequest: readonly string[];
  readonly isSticky: boolean;
  /** A node that owns this share of the automatic addresses gets no more of it, 0 to 1. */
  readonly quota: number;
  isDisabled: boolean;
}

/** A pool and its fallbacks. A container gets one address of each chain, or none at all. */
export type Chain = readonly ModelPool[];

/** What a container asks for. */
export interface Request {
  readonly id: string;
  readonly node: number;
  readonly name?: string | undefined;
  /** An address of the first chain. */
  readonly requested?: string | undefined;
}

/** The answers that the rule allows for one chain. */
export interface AllowedAnswers {
  readonly addresses: readonly string[];
  /** True if the answer may be a refusal; `quota` if only one that names the quota. */
  readonly mayRefuse: boolean | 'quota';
  /** The step of the rule that decides. */
  readonly step: 'requested' | 'own' | 'free' | 'fallback' | 'kept' | 'full';
}

/** Follows what the product answered, and says what it may answer next. */
export class ReferenceAllocator {
  /** The running container of each address. */
  readonly #live = new Map<string, Request>();
  /** The name of each address that has one, and the node that had the address last. */
  readonly #names = new Map<string, { readonly name: string; readonly node: number }>();

  allowed(chain: Chain, request: Request): AllowedAnswers {
    const { requested, name, node } = request;
    const enabled = chain.filter(({ isDisabled }) => !isDisabled);
    const allowOnly = (
      pool: ModelPool,
      address: string,
      step: AllowedAnswers['step'],
    ): AllowedAnswers => ({
      addresses: [address],
      // The node's unused addresses count too, and only the product knows those.
      mayRefuse: pool.quota < 1 && 'quota',
      step,
    });
    if (requested !== undefined) {
      const pool = enabled.find((each) => addressesOf(each).includes(requested));
      if (pool !== undefined && !this.#live.has(requested))
        return allowOnly(pool, requested, 'requested');
      return { addresses: [], mayRefuse: true, step: 'requested' };
    }
    for (const pool of enabled) {
      const own = this.#unused(pool).find((address) => name && this.nameOf(address) === name);
      if (own !== undefined) return allowOnly(pool, own, 'own');
    }
    const addresses: string[] = [];
    for (const isBound of [false, true]) {
      for (const pool of enabled) {
        const found = this.#unused(pool).filter((each) => this.#names.has(each) === isBound);
        addresses.push(...found);
        if (found.length === 0 || this.#hasQuota(pool, node)) continue;
        const free = pool === chain[0] ? 'free' : 'fallback';
        return { addresses, mayRefuse: false, step: isBound ? 'kept' : free };
      }
    }
    return { addresses, mayRefuse: true, step: 'full' };
  }

  /** A container has started with this address of the chain. */
  start(chain: Chain, request: Request, address: string): void {
    const { name, node } = request;
    const previousAddresses = chain
      .flatMap(addressesOf)
      .filter((each) => name && this.nameOf(each) === name);
    const isNameInUse = previousAddresses.some((each) => this.#live.has(each));
    const isSticky = chain.some((pool) => pool.isSticky && addressesOf(pool).includes(address));
    this.#live.set(address, request);
    this.#names.delete(address);
    if (name === undefined || isNameInUse || !isSticky) return;
    for (const each of previousAddresses) this.#names.delete(each);
    this.#names.set(address, { name, node });
  }

  /** The container of this address has ended. */
  end(address: string): void {
    this.#live.delete(address);
  }

  /** The name that the address is kept for, or whose container has it. */
  nameOf(address: string): string | undefined {
    return this.#names.get(address)?.name;
  }

  #unused({ automatic }: ModelPool): readonly string[] {
    return automatic.filter((address) => !this.#live.has(address));
  }

  /** True if the addresses that the node uses or keeps reach its quota. */
  #hasQuota(pool: ModelPool, node: number): boolean {
    const all = pool.automatic;
    const own = all.filter(
      (each) => (this.#live.get(each) ?? this.#names.get(each))?.node === node,
    );
    return pool.quota < 1 && own.length >= all.length * pool.quota;
  }
}

/** All addresses that a container can have. */
export function addressesOf({ automatic, onRequest }: ModelPool): readonly string[] {
  return [...automatic, ...onRequest];
}
