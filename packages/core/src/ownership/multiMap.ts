// A multimap that groups waiting records by what they wait for.

/** A map from keys to lists. Reading a list removes it. */
export class MultiMap<K, T> {
  private readonly lists = new Map<K, T[]>();

  add(key: K, item: T): void {
    const list = this.lists.get(key);
    if (list === undefined) this.lists.set(key, [item]);
    else list.push(item);
  }

  get(key: K): readonly T[] {
    return this.lists.get(key) ?? [];
  }

  /** Removes and returns the items under this key. */
  take(key: K): readonly T[] {
    const list = this.lists.get(key) ?? [];
    this.lists.delete(key);
    return list;
  }

  takeAll(): readonly T[] {
    const all = [...this.lists.values()].flat();
    this.lists.clear();
    return all;
  }
}
